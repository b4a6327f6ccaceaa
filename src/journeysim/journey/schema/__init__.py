"""The journey map format as frozen pydantic models, with patches, error reports and the JSON Schema.

- ``sections`` has a map's keys. Their models are in ``customers``, ``demand``, ``channels``, ``servers``,
  ``shift_work``, ``touchpoints``, ``queue_rules``, ``distributions`` and ``wording``.
- ``model`` has `Journey`, which adds the ``lookups`` to the keys.
- ``forms`` translates what people write into these keys, and ``hints`` words what is wrong with it.
- ``patches`` and ``signs`` define a change, and ``json_schema`` serves editors.
"""
