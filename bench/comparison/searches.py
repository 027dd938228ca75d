"""Times searches in every account, alternating between the servers, and compares their answers.

Each search asks IMAP for all results, and JMAP for their number and the first page. Only common words of subjects repeat.
"""

import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import dataclass
from itertools import count, cycle
from math import ceil
from statistics import median

from clients import Imap, Jmap
from mix import TOPICS, Vocabulary, ticket, tickets_in
from servers import Cluster, Server
from table import Table

EMAILS_PER_GET = 100
RESULTS_PER_PAGE = 1000
# With fewer accounts, servers with an index are searched in several passes.
SAMPLES_MIN = 9
IMAP_TO_JMAP_MAX = 3


@dataclass(frozen=True)
class Search:
    """`imap` is a search key and `jmap` a filter, for the same terms."""

    name: str
    terms: Iterator[str]
    imap: str = ""
    jmap: str = ""

    @property
    def ratio(self) -> str:
        return f"IMAP {self.imap}, {self.name}, relative to JMAP"


@dataclass(frozen=True)
class Inbox:
    """`tickets` translates sequence numbers or Email ids, which differ between servers."""

    server: Server
    client: Imap | Jmap
    tickets: dict[str, str]


def open_imap(server: Server, user: int, cleanup: ExitStack) -> Inbox:
    imap = cleanup.enter_context(server.imap(user))
    imap.select()
    tickets = tickets_in(b"".join(imap.command("FETCH 1:* ENVELOPE")).decode())
    return Inbox(server, imap, {str(number): name for number, name in enumerate(tickets, 1)})


def open_jmap(server: Server, user: int, cleanup: ExitStack) -> Inbox:
    jmap = cleanup.enter_context(closing(Jmap(server.port("https", user), user)))
    tickets = {}
    for position in range(0, server.delivered[user], EMAILS_PER_GET):
        ids = jmap.call("Email/query", position=position, limit=EMAILS_PER_GET)["ids"]
        for email in jmap.call("Email/get", ids=ids, properties=["subject"])["list"]:
            tickets[email["id"]] = tickets_in(email["subject"])[0]
    return Inbox(server, jmap, tickets)


def is_asked_by_jmap(server: Server, user: int) -> bool:
    """Without an index, each page of results would read all mail again."""
    return isinstance(server, Cluster) and (server.name != "scan1" or server.delivered[user] <= RESULTS_PER_PAGE)


def ask(inbox: Inbox, key: str, term: str) -> tuple[float, set[str]]:
    """Milliseconds, and the tickets of the results."""
    client = inbox.client
    if isinstance(client, Jmap) and " " in term:
        term = f'"{term}"'
    start = time.perf_counter()
    found = client.search(key, term)
    took_ms = (time.perf_counter() - start) * 1000

    while isinstance(client, Jmap) and len(found) < client.total:
        found += client.search(key, term, len(found))
    return took_ms, {inbox.tickets[each] for each in found}


def compare(
    row: str, key: str, term: str, inboxes: list[Inbox], is_reversed: bool
) -> tuple[dict[str, float], list[str]]:
    """The times by server, and the servers whose answer differs from that of the last.

    One that has fewer messages is checked, but not timed.
    """
    answers = {inbox.server: ask(inbox, key, term) for inbox in (reversed(inboxes) if is_reversed else inboxes)}
    times_ms, differing = {}, []
    for inbox in inboxes:
        reference = inboxes[-1]
        if len(inbox.tickets) == len(reference.tickets):
            times_ms[inbox.server.name] = answers[inbox.server][0]
        shared = set(inbox.tickets.values()) & set(reference.tickets.values())
        answer, expected = answers[inbox.server][1] & shared, answers[reference.server][1] & shared
        if answer != expected:
            counts = f"{len(answer - expected)} more and {len(expected - answer)} fewer than {reference.server.name}"
            print(f"{row}, {term}: {inbox.server.name} finds {counts}", file=sys.stderr)
            differing.append(inbox.server.name)
    return times_ms, differing


def search_account(
    servers: list[Server], user: int, searches: list[Search], is_reversed: bool, table: Table
) -> list[str]:
    """Returns a server's name for each of its answers that differs."""
    differences = []
    with ExitStack() as cleanup:
        by_imap = [open_imap(server, user, cleanup) for server in servers]
        by_jmap = [open_jmap(server, user, cleanup) for server in servers if is_asked_by_jmap(server, user)]
        for search in searches:
            term, times_ms = next(search.terms), {}
            asked = [("IMAP", search.imap, by_imap), ("JMAP", search.jmap, by_jmap)]
            for protocol, key, inboxes in reversed(asked) if is_reversed else asked:
                row = f"{protocol} {key}, {search.name}"
                times_ms[protocol], differing = compare(row, key, term, inboxes if key else [], is_reversed)
                differences += differing
                for name, took_ms in times_ms[protocol].items():
                    table.add(name, {f"{row}, ms": took_ms})
            for name in times_ms["IMAP"].keys() & times_ms["JMAP"].keys():
                table.add(name, {search.ratio: times_ms["IMAP"][name] / times_ms["JMAP"][name]})
    return differences


def measure(servers: list[Server], users: int, words: Vocabulary, table: Table) -> bool:
    """Whether the last column agrees with the others of its binary, and IMAP is fast enough in the `new` columns."""
    rare, common = cycle(words.rare), cycle(words.common)
    searches = [
        Search("rare word", rare, "TEXT", "text"),
        Search("common word", common, "TEXT", "text"),
        Search("rare word", rare, "BODY", "body"),
        Search("common word", common, "BODY", "body"),
        Search("inside a word", (word[1:-1] for word in rare), imap="BODY"),
        Search("two words", cycle(words.phrases), "BODY", "body"),
        Search("rare word", map(ticket, count()), "SUBJECT", "subject"),
        Search("common word", cycle(TOPICS), "SUBJECT", "subject"),
        Search("address", (f"s{number}@outside.test" for number in count()), "FROM", "from"),
        Search("prefix", (word[:3] for word in common), jmap="text"),
    ]
    indexed = [server for server in servers if server.name not in ("dovecot", "scan1")]
    differences: Counter[str] = Counter()
    for number in range(users * ceil(SAMPLES_MIN / users)):
        searched = servers if number < users else indexed
        differences.update(search_account(searched, number % users, searches, number % 2 == 1, table))
    for server in servers[:-1]:
        print(f"{server.name}: {differences[server.name]} answers differ from {servers[-1].name}")

    clusters = [server for server in servers if isinstance(server, Cluster)]
    are_equal = not any(differences[cluster.name] for cluster in clusters if cluster.binary == clusters[-1].binary)
    judged = [cluster.name for cluster in clusters if cluster.name.startswith("new")]
    ratios = [table.rows[search.ratio][name] for search in searches if search.imap and search.jmap for name in judged]
    return are_equal and all(median(samples) <= IMAP_TO_JMAP_MAX for samples in ratios)
