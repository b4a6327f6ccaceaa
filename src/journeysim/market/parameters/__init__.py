"""Parameters of customer behaviour: their schema, the presets and the sampling of uncertain values."""
