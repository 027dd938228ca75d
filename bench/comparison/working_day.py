"""Many users log in over TLS, wait in IDLE, read, search and receive mail of real sizes, at a steady rate. Every server
gets the same schedule. Latency counts from the scheduled time, so a slow server cannot reduce its load.
The column xapian runs only on request, because it needs a far lower load: --users 10 --stored 1 --rate 1."""

import math
import os
import random
import time
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from threading import Lock

import columns
from columns import positive
from mix import Message, Mix
from servers import Server, concurrently
from table import Table, progress

DELIVERY, PUSH = "SMTP delivery", "SMTP connect to EXISTS in IDLE"
# Operations in progress at once. Further ones wait, and that time counts.
WORKERS = 200
IDLE_S = 5


class User:
    """A mail program with one connection for commands and one in IDLE."""

    def __init__(self, server: Server, number: int, cleanup: ExitStack) -> None:
        self.server, self.number, self.lock = server, number, Lock()
        self.imap, self.idle = (cleanup.enter_context(server.imap(number)) for _ in range(2))
        self.stored = self.announced = server.delivered[number]
        if {self.imap.select(), self.idle.select()} != {self.stored}:
            raise RuntimeError(f"{server.name} has not stored all mail of user {number}")
        self.start_idle()

    def start_idle(self) -> None:
        self.idle.send("a IDLE")
        while not self.idle.line().startswith(b"+"):
            pass

    def archive(self, kept: int) -> None:
        """Between two replays: leaves the newest messages in the inbox, and renews IDLE against its timeout."""
        self.idle.send("DONE")
        while not self.idle.line().startswith(b"a "):
            pass
        self.imap.command("NOOP")
        if self.announced > kept:
            self.imap.command(f"MOVE 1:{self.announced - kept} Archive")
            self.idle.command("NOOP")
        self.stored = self.announced = min(self.announced, kept)
        self.start_idle()

    def watch(self, due: list[float]) -> list[float]:
        """Seconds from each delivery's scheduled time to its announcement."""
        latencies: list[float] = []
        while len(latencies) < len(due):
            if (line := self.idle.line()).endswith(b" EXISTS\r\n"):
                self.announced = int(line.split()[1])
                latencies += [time.perf_counter() - each for each in due[len(latencies) : self.announced - self.stored]]
        return latencies

    def receive(self, message: Message) -> None:
        with self.server.smtp(self.number) as smtp:
            smtp.deliver(message)

    def log_in(self) -> None:
        with self.server.imap(self.number) as imap:
            imap.select()

    def command(self, template: str, position: float) -> None:
        """`position`, from 0 to 1, chooses the message for `{}`."""
        with self.lock:
            self.imap.command(template.format(1 + int(position * self.stored)))


@dataclass(frozen=True)
class Operation:
    name: str
    at_s: float
    user: int
    action: Callable[[User], None]

    def run(self, user: User, start: float) -> list[float]:
        self.action(user)
        return [time.perf_counter() - start - self.at_s]


def plan(mix: Mix, seconds: int, rate: int) -> list[Operation]:
    chance, words, operations = random.Random(0), mix.vocabulary(), []
    for message in mix.take(seconds * rate):
        receive = partial(User.receive, message=message)
        operations.append(Operation(DELIVERY, chance.uniform(0, seconds), message.user, receive))
        actions: dict[str, Callable[[User], None]] = {"TLS, LOGIN and SELECT": User.log_in}
        for name, template in (
            ("FETCH of the list", "FETCH 1:* (UID FLAGS ENVELOPE BODYSTRUCTURE)"),
            ("FETCH of a message", "FETCH {} BODY.PEEK[]"),
            ("STORE of a flag", "STORE {} +FLAGS (\\Seen)"),
            ("SEARCH TEXT", f"SEARCH TEXT {chance.choice(chance.choice([words.rare, words.common]))}"),
        ):
            actions[name] = partial(User.command, template=template, position=chance.random())
        for name, action in actions.items():
            operations.append(Operation(name, chance.uniform(0, seconds), chance.randrange(mix.users), action))
    return sorted(operations, key=lambda operation: operation.at_s)


def replay(users: list[User], operations: list[Operation]) -> dict[str, list[float]]:
    """Sorted latencies in seconds, by kind of operation."""
    results: dict[str, list[Future[list[float]]]] = defaultdict(list)
    deliveries = [operation for operation in operations if operation.name == DELIVERY]
    # The watchers start first.
    start = time.perf_counter() + 0.005 * len(users)
    pool = ThreadPoolExecutor(len(users) + WORKERS)
    try:
        for user in users:
            due = [start + delivery.at_s for delivery in deliveries if delivery.user == user.number]
            results[PUSH].append(pool.submit(user.watch, due))
        for operation in operations:
            time.sleep(max(0, start + operation.at_s - time.perf_counter()))
            results[operation.name].append(pool.submit(operation.run, users[operation.user], start))
        # The watchers come last: they would wait in vain for a delivery that failed.
        names = [*sorted(results.keys() - {PUSH}), PUSH]
        return {name: sorted(latency for result in results[name] for latency in result.result()) for name in names}
    finally:
        pool.shutdown(wait=False, cancel_futures=True)


def measure(server: Server, user_count: int, operations: list[Operation], seconds: int) -> dict[str, float]:
    os.sync()
    figures = {}
    with ExitStack() as cleanup:
        users = [User(server, number, cleanup) for number in range(user_count)]
        cpu_s, own_cpu_s = server.cpu_s(), time.process_time()
        for name, latencies in replay(users, operations).items():
            for percent in (50, 99):
                figures[f"{name}, p{percent} ms"] = latencies[math.ceil(len(latencies) * percent / 100) - 1] * 1000
        figures["load generator's CPU, % of a core"] = (time.process_time() - own_cpu_s) / seconds * 100
        server.rest()
        figures["server's CPU until rest, % of a core"] = (server.cpu_s() - cpu_s) / seconds * 100
    return figures


def idle_cpu(server: Server) -> dict[str, float]:
    cpu_s = server.cpu_s()
    time.sleep(IDLE_S)
    return {"server's CPU without clients, % of a core": (server.cpu_s() - cpu_s) / IDLE_S * 100}


def main() -> None:
    parser = columns.new_parser("working-day", __doc__)
    parser.add_argument("--users", type=positive, default=100, help="each with two connections")
    parser.add_argument("--stored", type=positive, default=10, help="messages in each inbox at the start")
    parser.add_argument("--seconds", type=positive, default=30, help="for each server")
    parser.add_argument("--rate", type=positive, default=10, help="operations per second of each of the six kinds")
    options = columns.parse(parser, [name for name in columns.USUAL_COLUMNS if name not in ("xapian", "scan1")])
    watchers_max = int(Path("/proc/sys/fs/inotify/max_user_instances").read_text())
    if options.users > watchers_max and set(options.columns) & set(columns.PEERS):
        parser.error(f"Dovecot's IDLE needs `sysctl fs.inotify.max_user_instances={options.users}`")
    mix, table = Mix(options.corpus, options.users), Table(options.columns)
    stored = mix.take(options.users * options.stored)
    operations = plan(mix, options.seconds, options.rate)
    with columns.running(options, options.users, has_defaults=True) as servers:
        concurrently(lambda server: server.deliver(stored), servers)
        concurrently(Server.rest, servers)
        concurrently(lambda server: table.add(server.name, idle_cpu(server)), servers)
        for server in servers:
            figures = measure(server, options.users, operations, options.seconds)
            progress(server.name, figures)
            table.add(server.name, figures)
        table.print()


if __name__ == "__main__":
    main()
