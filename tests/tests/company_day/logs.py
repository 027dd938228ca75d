"""No node has logged a panic, an error, or a warning that the kill does not explain."""

import re
from pathlib import Path

EXPECTED = [
    # Of the machine.
    "the node runs as root",
    "the limit of open files is low",
    # Of the kill.
    "node is unreachable",
    "a connection was not let in: aborted by peer",
    "missing body could not be fetched, will retry",
    "proposal rejected: a body that it names is missing on this node",
    "proposal rejected: its bodies could not be fetched",
    "queue messages could not be claimed",
    "the claim on a queue message was lost",
    "the report of an attempt was not taken",
    "results could not be kept yet, will retry",
]

logs = list(Path().glob("*.log"))
lines = [f"{path.stem}: {line}" for path in logs for line in path.read_text().splitlines()]
assert len(logs) == 3 and any(re.search(r"\bINFO\b.*message accepted", line) for line in lines), "no logs"
alarming = [line for line in lines if re.search(r"^\S+ \S+ +(WARN|ERROR)\b|panicked", line)]
unexpected = [line for line in alarming if not (" WARN " in line and any(text in line for text in EXPECTED))]
assert not unexpected, "\n".join(unexpected[:100])
