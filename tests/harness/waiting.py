"""Waits for a condition, so that no script sleeps for a guessed time."""

import time
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

# For anything, on a machine that also compiles.
TIMEOUT_S = 300
LOG_TAIL_CHARACTERS = 2000

Found = TypeVar("Found")


def wait_for(
    what: str,
    find: Callable[[], Found | None],
    interval_s: float = 0.2,
    timeout_s: float = TIMEOUT_S,
    log: Path | None = None,
) -> Found:
    """Returns the first true value of `find`. The error after a timeout quotes the end of `log`."""
    deadline = time.monotonic() + timeout_s
    while not (found := find()):
        if time.monotonic() > deadline:
            tail = log.read_text(errors="replace")[-LOG_TAIL_CHARACTERS:] if log else ""
            raise TimeoutError(f"waited {timeout_s} s for {what}\n{tail}")
        time.sleep(interval_s)
    return found
