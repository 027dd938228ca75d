"""The working day for an hour on three nodes with default settings, with the same connections throughout. Prints each
period's figures, then the medians of each quarter and the nodes' warnings. Exits with 1 if the memory, open files,
threads or tasks of a node have not levelled off, or if an operation stalls. RocksDB's write buffers fill and empty in
a cycle that is longer than a quarter, and its block cache fills slowly: both have a bound and are shown apart.

Nodes are sampled between periods, and the last two quarters are compared. Users move old mail to Archive, because the
cost of a search grows with its folder, and the load would not be steady.
"""

import argparse
import re
import sys
from contextlib import ExitStack
from pathlib import Path
from statistics import median

import columns
from bars import Bars
from columns import positive
from mix import Mix
from servers import Cluster
from table import Table, progress
from working_day import User, plan, replay

QUARTERS = ("first", "second", "third", "last")
GAUGES = {"open files": "process_open_fds", "threads": "process_threads", "tasks": "mailnode_tasks"}
BOUNDED = {"write buffers, MB": "mailnode_write_buffer_bytes", "block cache, MB": "mailnode_block_cache_bytes"}
# The last quarter against the third.
GROWTH_MAX = 1.1
STALL_MS = 2000
SLOWEST = "slowest operation, ms"


def resources(cluster: Cluster, node: int) -> dict[str, float]:
    """Memory leaves out mapped files, such as the search index, which the kernel takes back at will."""
    status = Path(f"/proc/{cluster.nodes[node].process.pid}/status").read_text()
    metrics = dict(re.findall(r"^(\w+) (\S+)", cluster.nodes[node].metrics(), re.MULTILINE))
    figures = {name: float(metrics[gauge]) / 2**20 for name, gauge in BOUNDED.items()}
    figures["other memory, MB"] = int(re.findall(r"RssAnon:\s*(\d+)", status)[0]) / 1024 - sum(figures.values())
    figures |= {name: float(metrics[gauge]) for name, gauge in GAUGES.items()}
    return {f"n{node} {name}": value for name, value in figures.items()}


def work(cluster: Cluster, mix: Mix, options: argparse.Namespace, table: Table) -> None:
    with ExitStack() as cleanup:
        users = [User(cluster, number, cleanup) for number in range(options.users)]
        for period in range(options.periods):
            latencies = replay(users, plan(mix, options.seconds, options.rate))
            slowest = max(latencies, key=lambda name: latencies[name][-1])
            figures = {SLOWEST: latencies[slowest][-1] * 1000}
            for node in cluster.living():
                figures |= resources(cluster, node)
            progress(f"period {period + 1}, slowest in {slowest}", figures)
            table.add(QUARTERS[period * len(QUARTERS) // options.periods], figures)
            for user in users:
                user.archive(options.kept)


def print_warnings(cluster: Cluster) -> None:
    for log in sorted(cluster.directory.glob("*.log")):
        for line in re.findall(r"^.* (?:WARN|ERROR) .*", log.read_text(), re.MULTILINE):
            print(f"{log.stem}: {line}")


def judge(table: Table) -> int:
    bars = Bars()
    for name, row in table.rows.items():
        if name == SLOWEST:
            bars.at_most(name, max(map(max, row.values())), STALL_MS)
        elif not name.endswith(tuple(BOUNDED)):
            bars.at_most(f"{name}, last quarter by third", median(row["last"]) / median(row["third"]), GROWTH_MAX)
    return bars.report()


def main() -> int:
    parser = argparse.ArgumentParser(
        "bench/run long-day", description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter
    )
    parser.add_argument("binary", type=columns.executable)
    columns.add_corpus(parser)
    parser.add_argument("--users", type=positive, default=100, help="each with two connections")
    parser.add_argument("--stored", type=positive, default=10, help="messages in each inbox at the start")
    parser.add_argument("--kept", type=positive, default=100, help="messages that stay in an inbox after a period")
    parser.add_argument("--periods", type=positive, default=60, help="at least four")
    parser.add_argument("--seconds", type=positive, default=60, help="of a period")
    parser.add_argument("--rate", type=positive, default=10, help="operations per second of each of the six kinds")
    parser.set_defaults(columns=["new3"], old=None)
    options = parser.parse_args()
    columns.check_corpus(parser, options.corpus)
    if options.periods < len(QUARTERS):
        parser.error("--periods must be at least four")
    mix = Mix(options.corpus, options.users)
    table = Table(list(QUARTERS))
    with columns.running(options, options.users, has_defaults=True) as (cluster,):
        assert isinstance(cluster, Cluster)
        cluster.deliver(mix.take(options.users * options.stored))
        cluster.rest()
        try:
            work(cluster, mix, options, table)
        finally:
            table.print()
            print_warnings(cluster)
    return judge(table)


if __name__ == "__main__":
    sys.exit(main())
