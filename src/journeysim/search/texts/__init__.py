"""The text and the rows of each search's result, alike on the command line and in Python."""
