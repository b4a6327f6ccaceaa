"""The build of the portable Windows zip, and its test under Wine."""
