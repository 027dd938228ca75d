"""Raises the round trip between three nodes that were near each other. Times large mail before and after, then counts
term changes under light load with one node far away and with all. Exits with 1 if the binary holds an election later
than 5 s after the rise, or its mail is refused then. A transfer of leadership changes the term too, and is allowed.

With --old, term changes are counted on both binaries at the same time.
"""

import argparse
import base64
import os
import random
import sys
import time
from functools import partial

import linked
from bars import Bars
from columns import positive
from linked import LinkedCluster, small
from mix import Message
from servers import concurrently
from table import Table, progress

# Few accounts, so that most groups are idle.
NODES, USERS = 3, 4
LAYOUTS = {"one node": [NODES - 1], "all nodes": list(range(NODES))}
JITTER = 0.1
# Nodes have measured the new round trip by then.
RISE_S = 5
DELIVERY_INTERVAL_S = 0.5
# A delivery is given up then, and its rate is an upper bound.
DELIVERY_S_MAX = 20
# openraft logs this for each candidate that has won a pre-vote. The target of a transfer needs none.
LOG_FILTER, CANDIDACY = "info,openraft::engine::engine_impl=info", b"starting a real election"


def megabytes_per_s(cluster: LinkedCluster, node: int, megabytes: int) -> float:
    text = base64.encodebytes(random.randbytes(megabytes * 750_000)).replace(b"\n", b"\r\n")
    message = Message(0, b"From: s@outside.test\r\nSubject: large\r\n\r\n" + text)
    with cluster.smtp_at(node) as smtp:
        smtp.socket.settimeout(DELIVERY_S_MAX)
        start = time.perf_counter()
        try:
            smtp.deliver(message)
        except TimeoutError:
            print(f"{cluster.name}: large mail was not accepted within {DELIVERY_S_MAX} s", file=sys.stderr)
        except RuntimeError as refusal:
            print(f"{cluster.name}: {refusal}", file=sys.stderr)
            return 0
        return len(text) / 1e6 / (time.perf_counter() - start)


def bodies(cluster: LinkedCluster, node: int, options: argparse.Namespace) -> dict[str, float]:
    """The first message lets congestion control learn the short round trip."""
    figures = {"large mail without delay, MB/s": megabytes_per_s(cluster, node, options.megabytes)}
    cluster.links.set_round_trip(options.body_round_trip)
    for which in ("first", "second"):
        rate = megabytes_per_s(cluster, node, options.megabytes)
        figures[f"{which} large mail at {options.body_round_trip} ms, MB/s"] = rate
    cluster.links.set_round_trip(0)
    return figures


def load(cluster: LinkedCluster, seconds: int) -> tuple[int, int]:
    """Term changes, and deliveries that failed."""
    terms, end, sent, failed = cluster.terms(), time.monotonic() + seconds, 0, 0
    while time.monotonic() < end:
        try:
            with cluster.smtp_at(sent % NODES) as smtp:
                smtp.socket.settimeout(DELIVERY_S_MAX)
                smtp.deliver(small(sent % USERS))
        except (RuntimeError, OSError):
            failed += 1
        sent += 1
        time.sleep(DELIVERY_INTERVAL_S)
    return cluster.terms() - terms, failed


def candidacies(cluster: LinkedCluster) -> int:
    return sum(log.read_bytes().count(CANDIDACY) for log in cluster.directory.glob("*.log"))


def elections(round_trip_ms: int, layout: str, seconds: int, table: Table, bars: Bars, cluster: LinkedCluster) -> None:
    row = f"{layout} at {round_trip_ms} ms"
    cluster.settle()
    cluster.links.set_round_trip(round_trip_ms, LAYOUTS[layout], JITTER)
    at_rise, _ = load(cluster, RISE_S)
    earlier = candidacies(cluster)
    changes, failed = load(cluster, seconds)
    stood = candidacies(cluster) - earlier
    cluster.links.set_round_trip(0)
    judged = {f"{row}, election candidates in the next {seconds} s": stood, f"{row}, failed deliveries": failed}
    figures: dict[str, float] = {
        f"{row}, term changes in the first {RISE_S} s": at_rise,
        f"{row}, term changes in the next {seconds} s": changes,
        **judged,
    }
    progress(cluster.name, figures)
    table.add(cluster.name, figures)
    for name, figure in judged.items() if cluster.name.startswith("new") else ():
        bars.at_most(name, figure, 0)


def main() -> int:
    parser = linked.new_parser("distance", __doc__, pairs=3, has_old=True)
    parser.add_argument("--megabytes", type=positive, default=4, help="of a large message")
    parser.add_argument("--body-round-trip", type=positive, default=100, metavar="MS", help="for large mail")
    parser.add_argument("--round-trips", type=positive, nargs="*", default=[200, 300], metavar="MS", help="for terms")
    parser.add_argument("--seconds", type=positive, default=20, help="of counting term changes, once for each case")
    options, bars = parser.parse_args(), Bars()
    if CANDIDACY not in options.binary.read_bytes():
        parser.error(f"the binary never logs {CANDIDACY.decode()!r}, so its elections cannot be counted")
    os.environ["MAILNODE_LOG"] = LOG_FILTER
    with linked.running(options, NODES, USERS) as clusters:
        table = Table([cluster.name for cluster in clusters])
        for pair in range(options.pairs):
            for cluster in clusters[::-1] if pair % 2 else clusters:
                figures = bodies(cluster, pair % NODES, options)
                progress(cluster.name, figures)
                table.add(cluster.name, figures)
        for round_trip_ms in options.round_trips:
            for layout in LAYOUTS:
                concurrently(partial(elections, round_trip_ms, layout, options.seconds, table, bars), clusters)
    table.print()
    return bars.report()


if __name__ == "__main__":
    sys.exit(main())
