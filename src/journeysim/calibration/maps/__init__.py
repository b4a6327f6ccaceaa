"""Writing fitted maps as commented YAML, and merging the user's edits into a new fit."""
