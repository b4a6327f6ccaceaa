"""The commands, which parse their arguments, call the library and print. ``runs`` has the shared flags."""
