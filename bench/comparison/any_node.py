"""Times reads of one account on five nodes: on the three with its replica, and on one without. Exits with 1 if a read
there takes more than 1.5 times as long as on the fastest replica plus three round trips, or a search copies a body.

Copies are counted as files that appear in staging/ and bodies/. Each read first runs untimed on the replicas, so that
no column fills the caches for another. The run fails if the nodes' answers differ.
"""

import sys
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from statistics import median

import columns
import linked
from bars import Bars
from clients import Jmap
from columns import positive
from linked import LinkedCluster
from mix import Mix
from table import Table, progress

NODES, USER = 5, 0
REPLICAS, WITHOUT = ["leader", "follower 1", "follower 2"], "without"
FACTOR, ROUND_TRIPS = 1.5, 3
LISTED, ENVELOPES = 50, 200
# New mail moves replicas and leaders only once it is measured (USAGE_FRESH_FOR and PLACEMENT_INTERVAL_IDLE).
MEASURED_S = 35
ROW = ["threadId", "mailboxIds", "keywords", "from", "subject", "receivedAt", "size", "preview", "hasAttachment"]
NEWEST_FIRST = [{"property": "receivedAt", "isAscending": False}]


class Reader:
    """The sessions with one node. Each read is one command or request, and `turn` varies what it asks for."""

    def __init__(self, cluster: LinkedCluster, node: int, words: list[str], cleanup: ExitStack) -> None:
        self.node, self.words = node, words
        self.imap = cleanup.enter_context(cluster.imap_at(node, USER))
        self.jmap = cleanup.enter_context(closing(Jmap(cluster.ports["https"][node], USER)))
        self.count = self.imap.select()
        self.ids = self.jmap.call("Email/query", sort=NEWEST_FIRST, limit=LISTED)["ids"]

    def imap_search(self, turn: int) -> object:
        return self.imap.search("TEXT", self.words[2 * turn % len(self.words)])

    def jmap_search(self, turn: int) -> object:
        return sorted(self.jmap.search("text", self.words[(2 * turn + 1) % len(self.words)]))

    def jmap_list(self, turn: int) -> object:
        position = turn * LISTED % max(self.count - LISTED, 1)
        ids = {"resultOf": "0", "name": "Email/query", "path": "/ids"}
        return self.jmap.calls(
            ("Email/query", {"sort": NEWEST_FIRST, "position": position, "limit": LISTED}),
            ("Email/get", {"#ids": ids, "properties": ROW}),
        )["list"]

    def jmap_open(self, turn: int) -> object:
        ids, properties = [self.ids[turn % len(self.ids)]], [*ROW, "to", "textBody", "attachments", "bodyValues"]
        return self.jmap.call("Email/get", ids=ids, properties=properties, fetchTextBodyValues=True)["list"]

    def imap_select(self, _turn: int) -> object:
        return self.imap.select()

    def imap_open(self, turn: int) -> object:
        return self.imap.command(f"FETCH {turn % self.count + 1} BODY.PEEK[]")

    def imap_envelopes(self, turn: int) -> object:
        first = turn * ENVELOPES % max(self.count - ENVELOPES, 1) + 1
        return self.imap.command(f"FETCH {first}:{min(first + ENVELOPES - 1, self.count)} ENVELOPE")


# Searches come first: a body that another read has copied would not be copied again.
READS: dict[str, Callable[[Reader, int], object]] = {
    "IMAP search": Reader.imap_search,
    "JMAP search": Reader.jmap_search,
    f"JMAP list of {LISTED}": Reader.jmap_list,
    "JMAP open": Reader.jmap_open,
    "IMAP SELECT": Reader.imap_select,
    "IMAP open": Reader.imap_open,
    f"IMAP {ENVELOPES} envelopes": Reader.imap_envelopes,
}


def bodies(cluster: LinkedCluster, node: int) -> set[str]:
    data = cluster.directory / f"n{node}"
    return {path.name for pattern in ("staging/*", "bodies/*/*") for path in data.glob(pattern)}


class Measurement:
    def __init__(self, cluster: LinkedCluster, readers: dict[str, Reader]) -> None:
        self.cluster, self.readers = cluster, readers
        self.table, self.bars = Table(list(readers)), Bars()

    def pair(self, name: str, row: str, turn: int) -> None:
        # Whoever asks a replica first fills its caches for the next, and one replica serves two of the columns.
        answers = [READS[name](self.readers[column], turn) for column in REPLICAS]
        for column in reversed(self.readers) if turn % 2 else self.readers:
            reader, links = self.readers[column], self.cluster.links
            received, start = links.received_bytes(reader.node), time.perf_counter()
            answers.append(READS[name](reader, turn))
            self.table.add(column, {f"{row}, ms": (time.perf_counter() - start) * 1000})
            self.table.add(column, {f"{row}, kB from peers": (links.received_bytes(reader.node) - received) / 1000})
        if any(answer != answers[0] for answer in answers):
            raise RuntimeError(f"{row}: the nodes give different answers")

    def read(self, name: str, round_trip_ms: int, turns: range) -> None:
        row, far = f"{round_trip_ms} ms apart: {name}", self.readers[WITHOUT].node
        before = bodies(self.cluster, far)
        for turn in turns:
            self.pair(name, row, turn)
        copied = len(bodies(self.cluster, far) - before)
        self.table.add(WITHOUT, {f"{row}, bodies copied in all": copied})
        times = self.table.rows[f"{row}, ms"]
        progress(row, {column: median(times[column]) for column in self.readers})
        fastest = min((times[column] for column in REPLICAS), key=median)
        excess = median(without - FACTOR * near for without, near in zip(times[WITHOUT], fastest))
        self.bars.at_most(f"{row}, ms beyond {FACTOR} times the fastest replica", excess, ROUND_TRIPS * round_trip_ms)
        if "search" in name:
            self.bars.at_most(f"{row}, bodies copied", copied, 0)


def main() -> int:
    parser = linked.new_parser("any-node", __doc__, pairs=15)
    columns.add_corpus(parser)
    parser.add_argument("--messages", type=positive, default=3000, help="of real sizes, in the account")
    parser.add_argument("--round-trips", type=positive, nargs="+", default=[2, 30], metavar="MS", help="between nodes")
    options = parser.parse_args()
    columns.check_corpus(parser, options.corpus)
    mix = Mix(options.corpus, 1)
    with linked.running(options, NODES, 1) as [cluster], ExitStack() as cleanup:
        cluster.fill(cluster.places()[USER].leader, USER, mix.take(options.messages))
        measured_at = time.monotonic() + MEASURED_S
        cluster.rest()
        time.sleep(max(measured_at - time.monotonic(), 0))
        cluster.settle()
        place, words = cluster.places()[USER], mix.vocabulary().rare
        near = [place.leader, *place.followers]
        far = min(set(range(NODES)) - set(near), key=lambda node: len(bodies(cluster, node)))
        nodes = zip([*REPLICAS, WITHOUT], [*near, far], strict=True)
        measurement = Measurement(cluster, {column: Reader(cluster, node, words, cleanup) for column, node in nodes})
        try:
            for number, round_trip_ms in enumerate(options.round_trips):
                cluster.links.set_round_trip(round_trip_ms)
                for name in READS:
                    measurement.read(name, round_trip_ms, range(number * options.pairs, (number + 1) * options.pairs))
        finally:
            measurement.table.print()
        code = measurement.bars.report()
        if cluster.places()[USER] != place:
            raise RuntimeError("the shard or its leader moved during the measurement")
        return code


if __name__ == "__main__":
    sys.exit(main())
