"""Scripts that maintain, check and package the project."""
