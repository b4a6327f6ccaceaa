"""What the commands print: the answer to a run, its tables, and the results of searches and fits."""
