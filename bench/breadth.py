#!/usr/bin/env python3
"""What grows with the number of accounts and folders, and with mail that is spread over many accounts. One node.

    bench/breadth.py BIN [--dir DIR] [--parts accounts folders mail] [--messages 2000000] [--large 1000000] [--keep]

BIN is the directory with `mailnode` and `bench`. Prints one line of JSON for each step. With MAILNODE_SEARCH_INDEX=false
it need not wait for the index. `growth.sh` measures few accounts with much mail each.
Removing millions of files takes long: give `--keep` and a file system of its own.
"""

import argparse
import base64
import hashlib
import json
import shutil
import smtplib
import statistics
import subprocess
import tempfile
import threading
import time

from harness.clients import Imap
from nodes import PASSWORD, new_node, wait_for_index
from pairs import report

# Checked in microseconds, so that an import of 100,000 does not hash for an hour.
HASH = "{SHA512}" + base64.b64encode(hashlib.sha512(PASSWORD.encode()).digest()).decode()
RECIPIENTS, SENDERS, ROUNDS, REST_S = 100, 4, 5, 25


class Server:
    """A node that can be started again."""

    def __init__(self, options, number, *flags):
        self.bench = f"{options.bin}/bench"
        self.node = new_node(f"{options.bin}/mailnode", options.dir, number).start(*flags)

    def add(self, addresses):
        """Imports accounts; the seconds that it takes."""
        lines = "address,hash\n" + "".join(f"{address},{HASH}\n" for address in addresses)
        return seconds(lambda: self.node.cli("account", "import", "-", text=lines))

    def run(self, *workload):
        ports = [self.node.addresses[service] for service in ("smtp", "imap")]
        command = [self.bench, "--smtp", ports[0], "--imap", ports[1], "--pid", str(self.node.process.pid), "--password", PASSWORD]
        return json.loads(subprocess.run([*command, *map(str, workload)], capture_output=True, text=True, check=True).stdout)

    def accepted_per_s(self):
        return self.run("smtp", "--reuse", "--messages", 3000)["accepted_per_s"]

    def envelopes_per_s(self):
        figures = self.run("mailbox", "--folder", "some", "--runs", 3)
        return figures["folder_messages"] * 1000 / figures["fetch_envelope_ms"]

    def restart(self):
        """Seconds from the launch after a clean stop until `status` answers."""
        self.node.stop()
        began = time.time()
        self.node.start()
        return round(time.time() - began, 2)

    def command_ms(self, *arguments):
        return median_ms(lambda: self.node.cli(*arguments))

    def resident_mb(self):
        return round(self.node.memory_kib() / 1024)


def seconds(work):
    began = time.time()
    work()
    return round(time.time() - began, 4)


def median_ms(work):
    return round(statistics.median(seconds(work) for _ in range(ROUNDS)) * 1000, 1)


def say(**figures):
    print(json.dumps(figures), flush=True)


def users(first, end):
    return (f"u{number}@bench.test" for number in range(first, end))


def against(full, empty, rate):
    """The median ratio of alternating pairs."""
    return round(statistics.median(rate(full) / rate(empty) for _ in range(ROUNDS)), 2)


def accounts(server, empty, options):
    for first, count in [(50, 1_000), (1_000, 10_000), (10_000, 100_000)]:
        imported = (count - first) / server.add(users(first, count))
        say(accounts=count, imported_per_s=round(imported), start_s=server.restart(), resident_mb=server.resident_mb(),
            status_ms=server.command_ms("status"), list_ms=server.command_ms("account", "list"),
            accepted_against_empty=against(server, empty, Server.accepted_per_s))


def folders(server, empty, options):
    session = Imap(server.node.ports["imap"], "u1@bench.test", PASSWORD, has_tls=False)
    # Some exist from the start, and 10,000 is the limit.
    for first, count in [(0, 100), (100, 1_000), (1_000, 9_990)]:
        took = seconds(lambda: [session.command(f"CREATE f{number}") for number in range(first, count)])
        commands = {"list_ms": 'LIST "" *', "list_status_ms": 'LIST "" * RETURN (STATUS (MESSAGES UNSEEN))', "list_one_ms": 'LIST "" f7',
                    "status_ms": "STATUS f7 (MESSAGES)", "append_ms": "APPEND f7 {4+}\r\ntext", "select_ms": "SELECT f8"}
        times = {name: median_ms(lambda: session.command(command)) for name, command in commands.items()}
        say(folders=count, create_ms=round(took * 1000 / (count - first), 2), **times)


def spread(server, numbers, account_count):
    """Sends each message to a hundred accounts, which share its body."""
    def send():
        with smtplib.SMTP("127.0.0.1", server.node.ports["smtp"]) as smtp:
            for number in numbers:
                first = number * RECIPIENTS % account_count
                text = f"From: <s@elsewhere.test>\r\nSubject: news {number}\r\nMessage-ID: <{number}@spread.test>\r\n\r\n{'text ' * 15}\r\n"
                assert not smtp.sendmail("s@elsewhere.test", list(users(first, first + RECIPIENTS)), text)
    senders = [threading.Thread(target=send) for _ in range(SENDERS)]
    [sender.start() for sender in senders]
    [sender.join() for sender in senders]
    while json.loads(server.node.cli("queue", "list", "--json")):
        time.sleep(1)


def join(server, options):
    """Starts a second node, and stops it once it is a voter of every group and lacks nothing."""
    second = Server(options, 3, *server.node.join_flags())
    is_level = lambda shard: sum(replica["voter"] and replica["lag"] == 0 for replica in shard["replicas"]) == 2
    try:
        while not all(map(is_level, json.loads(server.node.cli("status", "--json"))["shards"])):
            time.sleep(1)
    finally:
        second.node.stop()


def mail(server, empty, options):
    account_count, held = options.messages // RECIPIENTS, 0
    server.add(users(50, account_count))
    for one in (server, empty):
        one.run("fill", "--messages", 20_000, "--folder", "some")
    for step in (options.messages // 8, options.messages // 2, options.messages):
        took = seconds(lambda: spread(server, iter(range(held // RECIPIENTS, step // RECIPIENTS)), account_count))
        say(messages=step, accounts=account_count, delivered_per_s=round((step - held) / took),
            resident_mb=server.resident_mb(), status_ms=server.command_ms("status"))
        held = step
    say(indexed_after_s=seconds(lambda: wait_for_index(server.node)), resident_mb=server.resident_mb())
    time.sleep(REST_S)
    report("idle memory, MB", server.resident_mb())
    report("start, s", server.restart())
    empty.restart()
    report("accepted, against an empty node", against(server, empty, Server.accepted_per_s))
    report("FETCH ENVELOPE, against an empty node", against(server, empty, Server.envelopes_per_s))
    if options.large:
        say(**server.run("fill", "--messages", options.large, "--size", 400, "--connections", 2, "--first", 20_000))
        wait_for_index(server.node)
        say(**server.run("mailbox", "--runs", 1), start_s=server.restart())
    say(join_s=seconds(lambda: join(server, options)))


PARTS = {part.__name__: part for part in (accounts, folders, mail)}


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("bin")
    parser.add_argument("--dir")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=list(PARTS))
    parser.add_argument("--messages", type=int, default=2_000_000)
    parser.add_argument("--large", type=int, default=1_000_000)
    parser.add_argument("--keep", action="store_true")
    options = parser.parse_args()
    parent = options.dir
    for part in options.parts:
        options.dir, servers = tempfile.mkdtemp(dir=parent), []
        try:
            for number in (1, 2):
                servers.append(Server(options, number))
                servers[-1].add(users(0, 50))
            PARTS[part](*servers, options)
        finally:
            for server in servers:
                server.node.stop()
            if not options.keep:
                shutil.rmtree(options.dir, ignore_errors=True)


if __name__ == "__main__":
    main()
