"""The six laws of changes, one to a module, and the random trials that test them.

What a change should give is worked out by editing the written file and loading it without changes. Nothing
here may import the code that reads signs or patches a map.
"""
