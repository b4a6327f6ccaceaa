"""Reading and cleaning ticket logs, step logs and roster files."""
