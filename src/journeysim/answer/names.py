"""The names that the Python interface accepts, spelt out for editors and type checkers."""

from typing import Literal

EngineName = Literal["auto", "compiled", "simpy"]
PlotKind = Literal[
    "overview", "chain", "differences", "emotions", "waits", "queues", "utilisation", "routes", "npv",
    "retention", "churn", "loyalty", "word_of_mouth", "reputation", "sweep", "by_wait", "town",
]  # fmt: skip
TableName = Literal[
    "summary", "differences", "changes", "contrasts", "observed", "needs", "steps-and-delays", "outcomes",
    "segments", "funnel", "promises", "back-office", "touchpoints", "staff", "hours", "days", "branches",
    "retention", "loyalty", "churn", "states", "newcomers", "word-of-mouth", "sources", "banks", "money",
    "months", "metrics", "roster", "steps", "visits", "cases", "timeline", "stories", "network", "customers",
    "customer-months", "satisfied-so-far",
]  # fmt: skip
