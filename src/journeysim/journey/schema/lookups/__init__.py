"""The methods with which a `Journey` answers questions about its ``queues``, ``days`` and ``parts``."""
