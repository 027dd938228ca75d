"""Measures two full nodes and a witness: the witness's memory with many messages; its disk and CPU time with mail of
real sizes; delivery while it is far away; and failover. Exits with 1 if a figure misses its bar.

memory (5 GB in TMPDIR) and size (15 GB): the witness must run within 512 MB. As root it starts in a cgroup, whose limit
includes the page cache; otherwise the verdict says NOT ENFORCED. Peak memory is the resident size. In size it may take
a third of a full node's CPU time over the whole run, and 3 percent of its disk beyond the log: all allocated blocks,
less the larger of the Raft logs and RocksDB's write-ahead log. That includes the ballast and purged entries that are
not compacted yet, so short runs miss the bar.

distance: delivery must keep 0.9 of its rate. The relay limits each direction of the witness's line, and drops what
would queue for over 100 ms. A far witness takes less of the shared cores and of the relay, which favours it. `status`
is asked every second. It must not report an unreachable node or a blocked shard, nor say that a node may fail while the
witness has applied fewer entries than a full node had 6 s earlier, and it must return to "can lose any 1 node". The
verdict counts the samples with such a lag; if there are none, lower --megabits.

failover: within 3 s of each kill of a full node, every account that it led must accept mail.
"""

import argparse
import json
import os
import shutil
import signal
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from statistics import median

import columns
import linked
import memory_limit
import rest
from bars import Bars
from columns import positive
from distance import RISE_S
from harness.waiting import TIMEOUT_S, wait_for
from linked import LinkedCluster, small
from mix import Message, Mix
from real_mail import wait_until_visible
from servers import Cluster
from table import Table, progress

NODES, WITNESS, USERS = 3, 2, 20
FULL_NODES = (0, 1)
MEMORY_MB_MAX, DISK_SHARE_MAX, CPU_SHARE_MAX = 512, 0.03, 1 / 3
RATE_RATIO_MIN, FAILOVER_MS_MAX = 0.9, 3000
# Generated at once. The nodes rest after every few batches, so that no backlog outlasts a timeout.
BATCH, BATCHES_PER_REST = 2000, 5
# The witness keeps no bodies, so its memory depends on the number of messages rather than their size.
SMALL_TEXT_BYTES = 1000
# Two copies and an index.
DISK_BYTES_PER_MESSAGE, DISK_BYTES_PER_SMALL_MESSAGE = 250_000, 25_000
# Twice REPLICA_LAG_MAX, which leaves time for the nodes' reports.
OVERDUE_S = 6
STATUS_INTERVAL_S = 1
APPLIED = "mailnode_applied_entries_total"
CPU, DISK, MEMORY = "CPU per message, ms", "disk beyond the log, MB", "peak memory, MB"
RATE, OVERDUE, WRONG = "accepted per second", f"samples with a lag of over {OVERDUE_S} s", "wrong answers of status"


class Pair(Cluster):
    """Its last node is a witness."""

    def network_flags(self, node: int) -> list[str]:
        return [*super().network_flags(node), *(["--witness"] if node == WITNESS else [])]

    def is_even(self, leaders: Counter[str]) -> bool:
        return all(leaders[f"n{node}"] >= leaders.total() // len(FULL_NODES) for node in FULL_NODES)

    def metric(self, node: int, name: str) -> float:
        return float(self.nodes[node].metrics().split(f"\n{name} ")[1].split()[0])

    def release(self) -> None:
        wait_for("the witness to release its bodies", lambda: not self.metric(WITNESS, "mailnode_witness_held_bodies"))

    def check_inboxes(self) -> None:
        for user in range(USERS):
            with self.imap(user) as inbox:
                wait_until_visible(inbox, self.delivered[user])


class LinkedPair(Pair, LinkedCluster):
    pass


def disk_bytes(directory: Path) -> int:
    """Allocated blocks, with each hard-linked file once."""
    blocks = {}
    for path in directory.rglob("*"):
        try:
            status = path.lstat()
        except FileNotFoundError:
            continue
        blocks[status.st_ino] = status.st_blocks
    return sum(blocks.values()) * 512


def footprint(pair: Pair, node: int) -> dict[str, float]:
    data, pid = pair.directory / f"n{node}", pair.nodes[node].process.pid
    # The two logs may have the same entries, so only the larger is taken off.
    write_ahead = sum(file.stat().st_blocks * 512 for file in data.glob("rows/*.log"))
    log = max(write_ahead, pair.metric(node, "mailnode_log_bytes"))
    whole, ballast = disk_bytes(data), sum(file.stat().st_blocks * 512 for file in data.rglob("ballast"))
    peak_kb = pair.nodes[node].memory_kib("VmHWM")
    return {
        MEMORY: peak_kb * 1024 / 1e6,
        "disk, MB": whole / 1e6,
        DISK: (whole - log) / 1e6,
        "the same without the ballast, MB": (whole - log - ballast) / 1e6,
        CPU: pair.cpu_s([pid]) * 1000 / pair.delivered.total(),
    }


def fill(
    directory: Path, options: argparse.Namespace, bars: Bars, cleanup: ExitStack, count: int, text_bytes: int | None
) -> Table:
    """Under the memory limit, and without the relay, which would take most of the time."""
    pair, mix = Pair(directory, options.binary, NODES, has_defaults=True), Mix(options.corpus, USERS)
    try:
        pair.launchers[WITNESS], limit = memory_limit.limited(MEMORY_MB_MAX * 10**6, cleanup), "enforced"
    except OSError as error:
        limit = "NOT ENFORCED"
        print(f"the memory limit is {limit}; it needs root and a writable cgroup: {error}", file=sys.stderr)
    pair.start(USERS, cleanup)
    start = time.monotonic()
    for number, first in enumerate(range(0, count, BATCH), 1):
        pair.deliver(mix.take(min(BATCH, count - first), text_bytes))
        if (code := pair.nodes[WITNESS].process.poll()) is not None:
            raise RuntimeError(f"the witness ended with {code} (-9 at its memory limit) after {mix.count} messages")
        if number % BATCHES_PER_REST == 0:
            pair.rest()
            progress(f"witness at {mix.count} messages, {time.monotonic() - start:.0f} s", footprint(pair, WITNESS))
    pair.check_inboxes()
    wait_for("the witness to catch up", pair.is_balanced, 0.5)
    pair.release()
    pair.rest()
    table, full = Table(["full", "witness"]), [footprint(pair, node) for node in FULL_NODES]
    table.add("full", {row: sum(figures[row] for figures in full) / len(full) for row in full[0]})
    table.add("witness", footprint(pair, WITNESS))
    bars.at_most(f"witness, {MEMORY} (limit {limit})", table.rows[MEMORY]["witness"][0], MEMORY_MB_MAX)
    return table


def memory(directory: Path, options: argparse.Namespace, bars: Bars, cleanup: ExitStack) -> Table:
    return fill(directory, options, bars, cleanup, options.small_messages, SMALL_TEXT_BYTES)


def size(directory: Path, options: argparse.Namespace, bars: Bars, cleanup: ExitStack) -> Table:
    table = fill(directory, options, bars, cleanup, options.messages, None)
    for row, bar in ((DISK, DISK_SHARE_MAX), (CPU, CPU_SHARE_MAX)):
        bars.at_most(f"witness/full, {row}", table.ratios(row, "witness", "full")[0], bar)
    return table


def watch_status(pair: Pair, is_delivered: Callable[[], bool]) -> dict[str, float]:
    """Compares `status` with the nodes' own counts of applied entries, until the witness has caught up."""
    before = {node: pair.metric(node, APPLIED) for node in (0, WITNESS)}
    history: list[tuple[float, float]] = []
    overdue, wrong, deadline = 0, 0, time.monotonic() + TIMEOUT_S
    while True:
        applied, asked, has_ended = pair.metric(0, APPLIED) - before[0], time.monotonic(), is_delivered()
        history.append((asked, applied))
        status = json.loads(pair.cli("status", "--json"))
        health, witness = status["health"], next(node for node in status["nodes"] if node["name"] == f"n{WITNESS}")
        due = max((count for at, count in history if at < asked - OVERDUE_S), default=0)
        is_overdue = pair.metric(WITNESS, APPLIED) - before[WITNESS] < due
        overdue += is_overdue
        if (is_overdue and health["can_lose"]) or health["unreachable"] or health["blocked_shards"]:
            wrong += 1
            print(f"wrong status (witness overdue: {is_overdue}): {health}", file=sys.stderr)
        if has_ended and witness["lag"] == 0 and health["can_lose"]:
            return {OVERDUE: overdue, WRONG: wrong}
        if not has_ended:
            deadline = asked + TIMEOUT_S
        elif asked > deadline:
            raise TimeoutError(f"the witness has not caught up within {TIMEOUT_S} s: {health}")
        time.sleep(STATUS_INTERVAL_S)


def timed_round(pair: LinkedPair, messages: list[Message]) -> dict[str, float]:
    os.sync()
    received, ends = pair.links.received_bytes(WITNESS), list[float]()
    with ThreadPoolExecutor(1) as pool:
        watch = pool.submit(watch_status, pair, lambda: bool(ends))
        # The watcher reads its first counts while the replicas are level.
        time.sleep(STATUS_INTERVAL_S)
        start = time.monotonic()
        try:
            pair.deliver(messages)
        finally:
            ends.append(time.monotonic())
        figures = {RATE: len(messages) / (ends[0] - start), **watch.result()}
    figures["from the last delivery until the witness has caught up, s"] = time.monotonic() - ends[0]
    figures["received by the witness, MB"] = (pair.links.received_bytes(WITNESS) - received) / 1e6
    return figures


def start_linked(directory: Path, binary: Path, cleanup: ExitStack) -> LinkedPair:
    pair = LinkedPair(directory, binary, NODES, cleanup)
    pair.start(USERS, cleanup)
    pair.settle()
    pair.deliver([small(user) for user in range(USERS)])
    pair.rest()
    return pair


def distance(directory: Path, options: argparse.Namespace, bars: Bars, cleanup: ExitStack) -> Table:
    pair, mix = start_linked(directory, options.binary, cleanup), Mix(options.corpus, USERS)
    table = Table(["near", "far"])
    for number in range(options.pairs):
        # The same sizes for both, since a few attachments make most of the bytes. No body may be stored already.
        messages = mix.take(options.round_messages)
        for column in table.columns[::-1] if number % 2 else table.columns:
            pair.links.set_round_trip(options.round_trip if column == "far" else 0, [WITNESS])
            pair.links.set_bandwidth(WITNESS, options.megabits if column == "far" else 0)
            time.sleep(RISE_S)
            pair.settle()
            header = f"X-Round: {column}\r\n".encode()
            figures = timed_round(pair, [Message(each.user, header + each.data) for each in messages])
            progress(column, figures)
            table.add(column, figures)
            pair.release()
            pair.rest()
    pair.check_inboxes()
    bars.at_least(f"far/near, {RATE}", median(table.ratios(RATE, "far", "near")), RATE_RATIO_MIN)
    lagged = sum(map(sum, table.rows[OVERDUE].values()))
    bars.at_most(f"{WRONG} ({lagged:.0f} {OVERDUE})", sum(map(sum, table.rows[WRONG].values())), 0)
    return table


def failover(directory: Path, options: argparse.Namespace, bars: Bars, cleanup: ExitStack) -> Table:
    pair = start_linked(directory, options.binary, cleanup)
    table = Table([pair.name])
    for _ in range(options.pairs):
        pair.restart(rest.fail_over(pair, table))
        wait_for("the full nodes to share the leaders", pair.is_balanced, 0.5)
        pair.settle()
    bars.at_most(f"{rest.SLOWEST}, worst kill", max(table.rows[rest.SLOWEST][pair.name]), FAILOVER_MS_MAX)
    return table


PARTS = {part.__name__: part for part in (memory, size, distance, failover)}


def main() -> int:
    parser = linked.new_parser("witness", __doc__, pairs=5)
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=list(PARTS), help="what to measure")
    parser.add_argument("--small-messages", type=positive, default=200_000, metavar="N", help="for memory")
    parser.add_argument("--messages", type=positive, default=60_000, metavar="N", help="for size")
    parser.add_argument("--round-messages", type=positive, default=1000, metavar="N", help="in a round of distance")
    parser.add_argument("--round-trip", type=positive, default=80, metavar="MS", help="to the far witness")
    parser.add_argument("--megabits", type=positive, default=20, help="per second, to and from the far witness")
    columns.add_corpus(parser)
    options, code = parser.parse_args(), 0
    if set(options.parts) != {"failover"}:
        columns.check_corpus(parser, options.corpus)
    for name, needed in (
        ("memory", options.small_messages * DISK_BYTES_PER_SMALL_MESSAGE),
        ("size", options.messages * DISK_BYTES_PER_MESSAGE),
    ):
        if name in options.parts and shutil.disk_usage(tempfile.gettempdir()).free < needed:
            parser.error(f"{name} needs {needed / 1e9:.0f} GB in {tempfile.gettempdir()}: set TMPDIR, or send less")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    for name in options.parts:
        with tempfile.TemporaryDirectory(prefix="bench") as directory, ExitStack() as cleanup:
            bars = Bars()
            table = PARTS[name](Path(directory, name), options, bars, cleanup)
            print(f"\n{name}:")
            table.print()
            code |= bars.report()
            sys.stdout.flush()
    return code


if __name__ == "__main__":
    sys.exit(main())
