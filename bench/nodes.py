"""What the benchmarks outside `comparison/` share: nodes for the domain bench.test, and one user's login."""

import time
from pathlib import Path

from harness.node import Node

USER, PASSWORD = "ann@bench.test", "wind over water"


def new_node(binary: str, directory: str | Path, number: int, *flags: str) -> Node:
    """Not started yet."""
    return Node(binary, Path(directory, f"n{number}"), "--name", f"n{number}", "--domain", "bench.test", *flags)


def wait_for_index(node: Node) -> None:
    """`status` mentions the index while it is more than a few messages behind; those take it some seconds."""
    while "search index" in node.cli("status"):
        time.sleep(1)
    time.sleep(10)
