"""No node has logged a panic, an error, or a warning that neither the joins nor the kill explain."""

import re
from datetime import datetime
from pathlib import Path

EXPECTED = [
    # Of the machine.
    "running as root",
    "open file limit is low",
    # Of the kill, also after it.
    "node is unreachable",
    "connection rejected: aborted by peer",
    "missing body could not be fetched, will retry",
    "proposal rejected: a referenced body is missing on this node",
    "proposal rejected: its bodies could not be fetched",
    "failed to claim queued messages",
    "failed to store delivery results, will retry",
]
joined, killing, whole = (Path(name).stat().st_mtime for name in ("joined", "killing", "whole"))


def is_expected(line):
    """While nodes join or one is away, which warnings come depends on the timing. No step may fail for a message even then."""
    _, stamp, level = line.split()[:3]
    at = datetime.fromisoformat(stamp).timestamp()
    # The restarted node has no quorum until it reaches its peers.
    if "quorum lost" in line:
        return killing <= at <= whole
    if level != "WARN" or "optional step failed" in line:
        return False
    return at < joined or killing <= at <= whole or any(text in line for text in EXPECTED)


logs = list(Path().glob("*.log"))
lines = [f"{path.stem}: {line}" for path in logs for line in path.read_text().splitlines()]
assert len(logs) == 3 and any(re.search(r"\bINFO\b.*message accepted", line) for line in lines), "no logs"
alarming = [line for line in lines if re.search(r"^\S+ \S+ +(WARN|ERROR)\b|panicked at", line)]
unexpected = [line for line in alarming if "panicked at" in line or not is_expected(line)]
assert not unexpected, "\n".join(unexpected[:100])
