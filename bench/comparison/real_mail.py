"""Delivers mail of real sizes at full speed, in rounds that alternate between the servers, then searches every account.
Exits with 1 if two columns of the same binary give different answers, or if a search by IMAP takes more than three
times as long as by JMAP."""

import argparse
import os
import sys
import time
from contextlib import ExitStack

import columns
import searches
from clients import Imap
from columns import positive
from harness.waiting import wait_for
from mix import Message, Mix
from servers import Server, concurrently
from table import Table, progress

USERS = 20
# With its header, such a message has 4 KB.
SMALL_TEXT_BYTES = 3700
RATE = "visible per second"
UNTIL_REST = "CPU per message until rest, ms"
WITH_SEARCH = "the same with a search of each account, ms"
WHOLE_RUN = "mean of the whole run with idle time, ms"


def wait_until_visible(inbox: Imap, count: int) -> None:
    wait_for("the mail to become visible", lambda: inbox.count() == count, 0.02)


class Deliveries:
    """The rounds of one server, each of `count` messages."""

    def __init__(self, server: Server, count: int, cleanup: ExitStack, users: int = USERS) -> None:
        self.server, self.count = server, count
        self.inboxes = [cleanup.enter_context(server.imap(user)) for user in range(users)]
        self.rounds: list[dict[str, float]] = []
        self.first_cpu_s = server.cpu_s()

    def round(self, messages: list[Message]) -> None:
        # Otherwise this server's fsync would wait for the previous server's dirty pages.
        os.sync()
        cpu_s, start = self.server.cpu_s(), time.perf_counter()
        self.server.deliver(messages[: self.count])
        for user, inbox in enumerate(self.inboxes):
            wait_until_visible(inbox, self.server.delivered[user])
        figures = {
            RATE: self.count / (time.perf_counter() - start),
            "CPU per message until visible, ms": self.cpu_ms_since(cpu_s),
        }
        self.server.rest()
        figures[UNTIL_REST] = self.cpu_ms_since(cpu_s)
        self.rounds.append(figures)
        progress(self.server.name, figures)

    def finish(self) -> None:
        """Charges a search of each account to the rounds, so that indexing on demand would count as well."""
        cpu_s = self.server.cpu_s()
        for inbox in self.inboxes:
            inbox.select()
            inbox.search("TEXT", "aardvark")
        self.server.rest()
        search_ms, whole_ms = (self.cpu_ms_since(since) / len(self.rounds) for since in (cpu_s, self.first_cpu_s))
        index_kb = self.server.index_bytes() / self.server.delivered.total() / 1000
        for figures in self.rounds:
            figures[WITH_SEARCH] = figures[UNTIL_REST] + search_ms
            figures[WHOLE_RUN] = whole_ms
            figures["index per message and node, kB"] = index_kb

    def cpu_ms_since(self, cpu_s: float) -> float:
        return (self.server.cpu_s() - cpu_s) * 1000 / self.count


def deliver(servers: list[Server], mix: Mix, options: argparse.Namespace, table: Table) -> None:
    warm_up = mix.take(mix.users, text_bytes=100)
    concurrently(lambda server: server.deliver(warm_up), servers)
    concurrently(Server.rest, servers)
    with ExitStack() as cleanup:
        counts = {"xapian": min(options.messages, options.xapian_messages)}
        runs = [Deliveries(server, counts.get(server.name, options.messages), cleanup, mix.users) for server in servers]
        for number in range(options.rounds):
            messages = mix.take(options.messages, SMALL_TEXT_BYTES if options.small else None)
            progress(f"round {number + 1}", {"mean bytes": sum(len(each.data) for each in messages) / len(messages)})
            for run in reversed(runs) if number % 2 else runs:
                run.round(messages)
        concurrently(Deliveries.finish, runs)
    for run in runs:
        for figures in run.rounds:
            table.add(run.server.name, figures)


def main() -> int:
    parser = columns.new_parser("real-mail", __doc__)
    parser.add_argument("--users", type=positive, default=USERS, help="who share the messages")
    parser.add_argument("--rounds", type=positive, default=3, help="for each server")
    parser.add_argument("--messages", type=positive, default=1500, help="in a round")
    parser.add_argument("--xapian-messages", type=positive, default=10, help="in a round of that slow column")
    parser.add_argument("--small", action="store_true", help="messages of 4 KB instead")
    parser.add_argument("--no-searches", action="store_true", help="do not time and compare searches")
    options = columns.parse(parser, columns.USUAL_COLUMNS)
    mix, table = Mix(options.corpus, options.users), Table(options.columns)
    with columns.running(options, options.users) as servers:
        deliver(servers, mix, options, table)
        try:
            return int(not (options.no_searches or searches.measure(servers, mix.users, mix.vocabulary(), table)))
        finally:
            table.print()


if __name__ == "__main__":
    sys.exit(main())
