"""Times searches in every account, alternating between the servers, and compares their answers.

No account is searched twice for a term, so a cache of results cannot help.
"""

import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import dataclass
from itertools import cycle

from clients import Imap, Jmap
from mix import TOPICS, Vocabulary, ticket, tickets_in
from servers import Cluster, Server
from table import Table

EMAILS_PER_GET = 100


@dataclass(frozen=True)
class Search:
    name: str
    key: str
    terms: Iterator[str]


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


def compare(search: Search, inboxes: list[Inbox], is_reversed: bool, table: Table) -> list[str]:
    """The servers whose answer differs from that of the last. One that has fewer messages is checked, but not timed."""
    term, reference, answers = next(search.terms), inboxes[-1], {}
    for inbox in reversed(inboxes) if is_reversed else inboxes:
        start = time.perf_counter()
        found = inbox.client.search(search.key, term)
        if len(inbox.tickets) == len(reference.tickets):
            table.add(inbox.server.name, {f"{search.name}, ms": (time.perf_counter() - start) * 1000})
        answers[inbox.server] = {inbox.tickets[each] for each in found}
    differing = []
    for inbox in inboxes:
        shared = set(inbox.tickets.values()) & set(reference.tickets.values())
        answer, expected = answers[inbox.server] & shared, answers[reference.server] & shared
        if answer != expected:
            counts = f"{len(answer - expected)} more and {len(expected - answer)} fewer than {reference.server.name}"
            print(f"{search.name}, {term}: {inbox.server.name} finds {counts}", file=sys.stderr)
            differing.append(inbox.server.name)
    return differing


def measure(servers: list[Server], users: int, words: Vocabulary, table: Table) -> bool:
    """Whether the last column agrees with the others of its binary."""
    rare, common = cycle(words.rare), cycle(words.common)
    by_imap = [
        Search("IMAP TEXT, rare word", "TEXT", rare),
        Search("IMAP TEXT, common word", "TEXT", common),
        Search("IMAP BODY, rare word", "BODY", rare),
        Search("IMAP BODY, common word", "BODY", common),
        Search("IMAP BODY, inside a word", "BODY", (word[1:-1] for word in rare)),
        Search("IMAP BODY, two words", "BODY", cycle(words.phrases[1::2])),
        Search("IMAP SUBJECT, rare word", "SUBJECT", map(ticket, range(users))),
        Search("IMAP SUBJECT, common word", "SUBJECT", cycle(TOPICS)),
    ]
    by_jmap = [
        Search("JMAP, rare word", "text", rare),
        Search("JMAP, common word", "text", common),
        Search("JMAP, prefix", "text", (word[:3] for word in common)),
        Search("JMAP, phrase", "text", (f'"{phrase}"' for phrase in cycle(words.phrases[::2]))),
    ]
    clusters = [server for server in servers if isinstance(server, Cluster)]
    differences: Counter[str] = Counter()
    for user in range(users):
        for searches, capable, open_inbox in ((by_imap, servers, open_imap), (by_jmap, clusters, open_jmap)):
            with ExitStack() as cleanup:
                if inboxes := [open_inbox(server, user, cleanup) for server in capable]:
                    for search in searches:
                        differences.update(compare(search, inboxes, user % 2 == 1, table))
    for server in servers[:-1]:
        print(f"{server.name}: {differences[server.name]} answers differ from {servers[-1].name}")
    return not any(differences[cluster.name] for cluster in clusters if cluster.binary == clusters[-1].binary)
