"""The short answer to a run: a verdict, one table, up to three notes and a footer.

The rows are ranked once, and the verdict quotes the table. The terminal, the report, the workbook, a notebook
and the chain picture all show this answer, and none of them selects or rounds figures of its own.

- ``measures``: what a row can show. ``rows``: each measure at each place, under every option.
- ``ranking``: the options and rows that are shown, and those that the verdict quotes.
- ``accounts``: what each option costs and earns.
- ``table``, ``verdict`` and ``notes``: the parts in words. ``answer``: the whole. ``layout``: its plain text.
- ``variants``: the same for a scenario with variants.
"""
