#!/usr/bin/env python3
"""How soon a changed setting is in force on three nodes. Prints one line of JSON; fails above two seconds.

    bench/settings.py BINARY [--rounds 30]

A round lasts from the start of `mailnode settings set message-size` until all nodes announce the new SIZE.
"""

import argparse
import json
import smtplib
import statistics
import sys
import tempfile
import time
from contextlib import ExitStack

from harness.node import Node
from nodes import new_node

BAR_S = 2
GIVE_UP_S = 30


def announced_size(node: Node) -> int:
    with smtplib.SMTP("127.0.0.1", node.ports["smtp"], "bench.test") as smtp:
        smtp.ehlo()
        return int(smtp.esmtp_features["size"])


def one_round(nodes: list[Node], number: int) -> float:
    size, begun = 1_000_000 + number, time.perf_counter()
    nodes[number % len(nodes)].cli("settings", "set", "message-size", str(size))
    while any(announced_size(node) != size for node in nodes) and time.perf_counter() - begun < GIVE_UP_S:
        time.sleep(0.002)
    return time.perf_counter() - begun


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--rounds", type=int, default=30)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory, ExitStack() as cleanup:
        nodes = [cleanup.enter_context(new_node(given.binary, directory, 1))]
        for number in (2, 3):
            nodes.append(cleanup.enter_context(new_node(given.binary, directory, number, *nodes[0].join_flags())))
        times = [one_round(nodes, number) for number in range(given.rounds)]
    print(json.dumps({"median_ms": round(statistics.median(times) * 1000), "max_ms": round(max(times) * 1000)}))
    return int(max(times) > BAR_S)


if __name__ == "__main__":
    sys.exit(main())
