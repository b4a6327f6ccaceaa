"""The journey map format as frozen pydantic models, with patches, error reports and the JSON Schema."""
