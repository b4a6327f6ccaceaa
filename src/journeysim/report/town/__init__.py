"""The same town twice, month by month: stories spread, opinion shifts, and customers leave or join.

- ``story``: the run's own figures, and the people of its most typical replication.
- ``layout``: where people live, which tellings are drawn, and when each figure walks.
- ``wording``: the title, the captions and the text alternative.
- ``picture``: the painting, and the last frame as a figure.
- ``film``: the frames as a GIF.
"""
