#!/usr/bin/env python3
"""What the safeguards cost on one node: a milter, the repair of From, RENAME INBOX in parts, a purge, the check of a
route against the queue, and the history of imports. Prints one line of JSON for each figure.

    bench/safeguards.py BINARY [--messages 150000] [--parts sending inbox routes reruns] [--earlier BINARY]

`sending` times a user's message by SMTP and by JMAP, as the median of alternating rounds. Its milter reads everything
and accepts. `inbox` renames an INBOX of --messages and one of a tenth as many, and then purges one message beside them.
Meanwhile another user gets a message every 20 ms. `routes` adds and removes a rule beside a tenth as many queued
messages, and an archive beside 200 others. `reruns` imports that many messages again, from a Maildir, mbox files
and IMAP, after their folders were renamed or deleted. With --earlier, both binaries import the Maildir twice.
"""

import argparse
import base64
import itertools
import json
import socketserver
import statistics
import struct
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from harness.clients import Imap, Jmap, Smtp
from harness.node import Node
from harness.waiting import wait_for
from nodes import PASSWORD, USER, new_node, wait_for_index

NEIGHBOUR = "bob@bench.test"
ROUNDS, PATIENCE_S, APPENDED_TOGETHER = 9, 3600, 500
CLIENTS, FOLDERS = 8, 40
WORD = "xqzjvkwpbd"


class Milter(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        while length := self.rfile.read(4):
            command = self.rfile.read(int.from_bytes(length))[:1]
            if command == b"O":
                self.wfile.write(struct.pack(">IcIII", 13, b"O", 6, 0, 0))
            elif command not in b"DAQK":
                self.wfile.write(struct.pack(">Ic", 1, b"c"))


def message(author: str, size: int, word: str = "s") -> str:
    return f"From: {author}\r\nTo: {NEIGHBOUR}\r\nSubject: {word}\r\n\r\n" + f"{'a line ' * 10}\r\n" * (size // 72)


def seconds(run: Callable[[], object]) -> float:
    begun = time.monotonic()
    run()
    return time.monotonic() - begun


def compare(what: str, usual: Callable[[], object], other: Callable[[], object]) -> None:
    rounds = [(seconds(usual), seconds(other)) for _ in range(ROUNDS)]
    usual_ms = 1000 * statistics.median(first for first, _ in rounds)
    ratio = statistics.median(second / first for first, second in rounds)
    print(json.dumps({"what": what, "without_ms": round(usual_ms, 1), "ratio": round(ratio, 2)}), flush=True)


def logged_in(node: Node) -> Smtp:
    smtp = Smtp(node.ports["submission"])
    smtp.send("AUTH PLAIN " + base64.b64encode(f"\0{USER}\0{PASSWORD}".encode()).decode())
    smtp.expect(235)
    return smtp


def by_smtp(node: Node, text: str) -> Callable[[], None]:
    return partial(logged_in(node).send_mail, USER, NEIGHBOUR, text.encode())


def by_jmap(node: Node, text: str) -> Callable[[], None]:
    with Imap(node.ports["imap"], USER, PASSWORD, has_tls=False) as imap:
        imap.append([text])
    jmap = Jmap(node.ports["https"], USER, PASSWORD, ("core", "mail", "submission"))
    found = jmap.call("Email/get", ids=jmap.call("Email/query")["ids"], properties=["size"])["list"]
    email = next(each["id"] for each in found if each["size"] == len(text))

    def send() -> None:
        result = jmap.call("EmailSubmission/set", create={"s": {"emailId": email, "identityId": "own"}})
        assert result.get("created"), result

    return send


def add_users(node: Node, *users: str) -> None:
    for user in users:
        node.cli("account", "add", user, "--password-stdin", text=PASSWORD)


def sending(binary: str, directory: str) -> None:
    milter = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Milter)
    milter.daemon_threads = True
    threading.Thread(target=milter.serve_forever, daemon=True).start()
    address = f"127.0.0.1:{milter.server_address[1]}"

    with new_node(binary, directory, 1) as plain, new_node(binary, directory, 2, "--milter", address) as filtered:
        for node in (plain, filtered):
            add_users(node, USER, NEIGHBOUR)
        for name, door in (("SMTP", by_smtp), ("JMAP", by_jmap)):
            for size in (2_000, 10_000_000):
                text = message(USER, size)
                compare(f"a milter, {name}, {size} bytes", door(plain, text), door(filtered, text))
            for kind, author in (("broken", f"Ann [Sales] <{USER}>"), ("500 authors", ",\r\n ".join([USER] * 500))):
                compare(f"From, {kind}, {name}", door(plain, message(USER, 2_000)), door(plain, message(author, 2_000)))


def beside(what: str, node: Node, run: Callable[[], object]) -> None:
    """Also prints the neighbour's longest delivery, and how much the node's anonymous memory has grown."""
    memory, waits = [node.memory_kib("RssAnon")], []
    with ThreadPoolExecutor(1) as pool, Smtp(node.ports["smtp"]) as smtp:
        running = pool.submit(seconds, run)
        while not running.done():
            waits.append(seconds(partial(smtp.send_mail, "", NEIGHBOUR, message(USER, 2_000).encode())))
            memory.append(node.memory_kib("RssAnon"))
            time.sleep(0.02)

    figures = {"seconds": round(running.result(), 1), "longest_delivery_ms": round(1000 * max(waits))}
    print(json.dumps({"what": what, **figures, "grown_mb": (max(memory) - memory[0]) // 1024}), flush=True)


def purge(node: Node) -> None:
    def is_erased() -> bool:
        search = ["grep", "-rqsF", WORD, str(node.data / "search"), str(node.data / "rows")]
        return subprocess.run(search, check=False).returncode != 0

    with Imap(node.ports["imap"], USER, PASSWORD, has_tls=False) as imap:
        imap.append([message(USER, 2_000, WORD)])
        wait_for_index(node)
        for command in ("SELECT INBOX", "STORE 1 +FLAGS (\\Deleted)", "CLOSE"):
            imap.command(command)
    assert not is_erased()

    def run() -> None:
        node.cli("undelete", USER, "--purge", "--yes")
        wait_for("the erasure", is_erased, interval_s=2, timeout_s=PATIENCE_S)

    beside("a purge", node, run)


def inbox(binary: str, directory: str, messages: int) -> None:
    with new_node(binary, directory, 3) as node:
        add_users(node, USER, NEIGHBOUR)
        for count in (messages // 10, messages):
            with Imap(node.ports["imap"], USER, PASSWORD, has_tls=False) as imap:
                imap.socket.settimeout(PATIENCE_S)
                for first in range(0, count, APPENDED_TOGETHER):
                    imap.append(message(USER, 200, f"{count} {first + at}") for at in range(APPENDED_TOGETHER))
                wait_for_index(node)
                beside(f"RENAME INBOX of {count}", node, partial(imap.command, f"RENAME INBOX old{count}"))
        purge(node)


def routes(binary: str, directory: str, messages: int) -> None:
    with new_node(binary, directory, 4, "--recipients-per-hour", "0") as node:
        add_users(node, USER)

        def fill(count: int) -> None:
            smtp = logged_in(node)
            for at in range(count):
                smtp.send_mail(USER, f"{at}@far.test", message(USER, 200).encode())

        def change(*flags: str) -> None:
            node.cli("route", "add", "other.test=discard", *flags)
            node.cli("route", "remove", "other.test", *flags)

        compare("two changes of routes, empty queue", partial(change, "--yes"), change)
        with ThreadPoolExecutor(CLIENTS) as pool:
            list(pool.map(fill, [messages // CLIENTS] * CLIENTS))
        compare(f"two changes of routes, {messages} queued", partial(change, "--yes"), change)


def archives(binary: str, directory: str) -> None:
    with new_node(binary, directory, 7) as node:
        add_users(node, USER, NEIGHBOUR, "vault@bench.test")
        rule = f"archive-to:{USER}={NEIGHBOUR}"

        def change(*flags: str) -> None:
            node.cli("route", "add", rule, *flags)
            node.cli("route", "remove", rule, "--yes")

        def forward(user: str) -> None:
            node.cli("account", "forward", user, "eve@far.test")
            node.cli("account", "forward", user, "--off")

        for count in (0, 200):
            if count:
                node.cli("route", "add", *(f"archive-to:a{at}@bench.test=vault@bench.test" for at in range(count)))
            compare(f"a new archive, {count} others", partial(change, "--yes"), change)
            node.cli("route", "add", rule)
            compare(f"forwarding an archive, {count} others", partial(forward, USER), partial(forward, NEIGHBOUR))
            node.cli("route", "remove", rule, "--yes")


def write_maildir(directory: str, messages: int) -> Path:
    """Half of the mail is in folders with odd numbers as names."""
    maildir = Path(directory, "Maildir")
    for at in range(messages):
        folder = maildir / (f".{at % FOLDERS}" if at % 2 else "") / "cur"
        folder.mkdir(parents=True, exist_ok=True)
        (folder / f"{at}.host:2,S").write_text(message(USER, 2_000, str(at)))
    return maildir


def reruns(binary: str, directory: str, messages: int) -> None:
    maildir, mbox = write_maildir(directory, messages), Path(directory, "mbox")
    with new_node(binary, directory, 8) as node:
        add_users(node, USER)
        node.cli("import", "maildir", USER, str(maildir))
        node.cli("export", USER, str(mbox), "--format", "mbox")
        sources = {
            "maildir": [str(maildir)],
            "mbox": [str(mbox)],
            "imap": [f"127.0.0.1:{node.ports['imap']}", "--user", USER, "--tls", "none"],
        }

        def imported(kind: str, name: str, command: str) -> Callable[[], object]:
            user = f"{kind}-{name}@bench.test"
            add_users(node, user)
            run = partial(node.cli, "import", kind, user, *sources[kind], text=PASSWORD)
            run()
            with Imap(node.ports["imap"], user, PASSWORD, has_tls=False) as imap:
                for folder in range(1, FOLDERS, 2):
                    imap.command(command.format(folder))
            wait_for_index(node)
            return run

        for kind in sources:
            usual = imported(kind, "kept", "NOOP")
            for name, command in (("renamed", "RENAME {0} new{0}"), ("deleted", "DELETE {0}")):
                compare(f"rerun of {messages}, {kind}, folders {name}", usual, imported(kind, name, command))


def imports(earlier: str, binary: str, directory: str, messages: int) -> None:
    maildir = write_maildir(directory, messages)

    def into_each(node: Node) -> Callable[[], object]:
        users = [f"{number}{USER}" for number in range(ROUNDS)]
        add_users(node, *users)
        turns = itertools.cycle(users)
        return lambda: node.cli("import", "maildir", next(turns), str(maildir))

    with new_node(earlier, directory, 5) as before, new_node(binary, directory, 6) as now:
        usual, other = into_each(before), into_each(now)
        for run in ("first run", "rerun"):
            compare(f"import of {messages}, {run}", usual, other)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--messages", type=int, default=150_000)
    parts = ["sending", "inbox", "routes", "reruns"]
    parser.add_argument("--parts", nargs="*", choices=parts, default=parts)
    parser.add_argument("--earlier", type=Path)
    given = parser.parse_args()

    with tempfile.TemporaryDirectory() as directory:
        if "sending" in given.parts:
            sending(str(given.binary), directory)
        if "inbox" in given.parts:
            inbox(str(given.binary), directory, given.messages)
        if "routes" in given.parts:
            routes(str(given.binary), directory, given.messages // 10)
            archives(str(given.binary), directory)
        if "reruns" in given.parts:
            reruns(str(given.binary), directory, given.messages // 10)
        if given.earlier:
            imports(str(given.earlier), str(given.binary), directory, given.messages // 10)


if __name__ == "__main__":
    main()
