#!/usr/bin/env python3
"""Three nodes of a released format as a power cut leaves them, and the check that a later binary finds all their mail.

  cluster.py make BINARY FORMAT    writes cluster-FORMAT.tar.xz beside this file
  cluster.py check BINARY FORMAT   starts all three nodes of that archive with BINARY
  cluster.py recover BINARY FORMAT continues with the first node of that archive alone

The third node is killed first, and lags. The other two are killed while clients send, with entries that they have not
applied and with mail in the queue. An archive of a released format is never replaced.
"""

import imaplib
import itertools
import json
import os
import signal
import smtplib
import subprocess
import sys
import tarfile
import tempfile
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path

from harness.clients import TLS
from harness.node import Node
from harness.resolver import Resolver
from harness.sink import Mail, Sink
from release import PASSWORD, TIMEOUT_SECONDS, message, ok, wait_until

USERS = [f"user{number}@example.org" for number in range(6)]
# Data below this format is served only once all nodes run the new release.
FLOOR = 20
QUEUED = {"queued small": 1, "queued large": 1000}


def place(format: int, at: int) -> list[str]:
    """The ports differ too, because the first release has LMTP on 127.0.0.1 whatever it is bound to."""
    return ["--name", f"n{at}", "--bind", f"127.{format}.0.{at}", "--port-offset", str(19000 + 1000 * at)]


@contextmanager
def three_nodes(binary: str, work: Path, format: int, relayed: list[Mail] | None) -> Iterator[list[Node]]:
    """Not yet started. The directory has their addresses, so each format has its own. Without `relayed`, mail waits."""
    with ExitStack() as stack:
        relay = stack.enter_context(Sink(([] if relayed is None else relayed).append, defers=relayed is None))
        dns = stack.enter_context(Resolver())
        flags = ["--relay", f"127.0.0.1:{relay.server_address[1]}", "--dns", dns.address]
        flags += ["--hostname", "mail.example.org"]
        nodes = [Node(binary, work / f"n{at}", *place(format, at), *flags) for at in (1, 2, 3)]
        for node in nodes:
            stack.callback(node.kill)

        try:
            yield nodes
        except BaseException:
            for node in nodes:
                print(node.log.read_text()[-3000:] if node.log.exists() else "", file=sys.stderr)
            raise


def host(node: Node) -> str:
    return node.addresses["smtp"].rpartition(":")[0]


def numbered(number: int) -> bytes:
    return message(f"number {number}", 1000 if number % 7 == 0 else 1)


def deliver(node: Node, number: int, timeout_s: float = TIMEOUT_SECONDS) -> None:
    with smtplib.SMTP(host(node), node.ports["smtp"], "client.example.net", timeout_s) as smtp:
        smtp.sendmail("bob@example.net", [USERS[number % len(USERS)]], numbered(number))


def send_until_killed(node: Node, numbers: Iterator[int], acknowledged: list[int]) -> None:
    while node.process.poll() is None:
        number = next(numbers)
        with suppress(OSError):
            deliver(node, number)
            acknowledged.append(number)


def stored_numbers(node: Node) -> Counter[int]:
    """Of the messages that this node serves. Each must be whole, and with its recipient."""
    found: Counter[int] = Counter()
    for user in USERS:
        with imaplib.IMAP4_SSL(host(node), node.ports["imaps"], ssl_context=TLS, timeout=TIMEOUT_SECONDS) as imap:
            imap.login(user, PASSWORD)
            ok(imap.select("INBOX", readonly=True))
            for _, text in (part for part in ok(imap.fetch("1:*", "(BODY.PEEK[])")) if isinstance(part, tuple)):
                number = int(text.split()[-1])
                assert text.endswith(numbered(number).partition(b"\r\n\r\n")[2]) and USERS[number % len(USERS)] == user
                found[number] += 1
    return found


def archive_of(format: int) -> Path:
    return Path(__file__).with_name(f"cluster-{format}.tar.xz")


def fill(nodes: list[Node]) -> None:
    first = nodes[0].start("--domain", "example.org")
    for node in nodes[1:]:
        node.start(*first.join_flags())
    wait_until("every shard has three voters", lambda: "can lose any 1 node" in first.run("status").stdout)

    for user in USERS:
        first.cli("account", "add", user, "--password-stdin", text=PASSWORD)
    with smtplib.SMTP_SSL(host(first), first.ports["submissions"], "laptop", context=TLS) as smtp:
        smtp.login(USERS[0], PASSWORD)
        for subject, lines in QUEUED.items():
            smtp.sendmail(USERS[0], ["far@example.net"], message(subject, lines, USERS[0]))


def kill_under_load(nodes: list[Node]) -> list[int]:
    """Returns the numbers of the messages that were acknowledged."""
    numbers, acknowledged = itertools.count(), list[int]()
    with ThreadPoolExecutor() as pool:
        try:
            for node in nodes * 2:
                pool.submit(send_until_killed, node, numbers, acknowledged)
            wait_until("all three have mail", lambda: len(acknowledged) >= 40)
            nodes[2].kill()
            wait_until("the third lags", lambda: len(acknowledged) >= 100)

            # What the first still writes into its logs cannot be committed.
            nodes[1].process.send_signal(signal.SIGSTOP)
            for number in itertools.islice(numbers, len(USERS)):
                with suppress(OSError):
                    deliver(nodes[0], number, 0.05)
                    acknowledged.append(number)
        finally:
            for node in nodes:
                node.kill()
    return sorted(acknowledged)


def make(binary: str, format: int, work: Path) -> None:
    with three_nodes(binary, work, format, relayed=None) as nodes:
        fill(nodes)
        (work / "acknowledged.json").write_text(json.dumps(kill_under_load(nodes)))

    with tarfile.open(archive_of(format), "w:xz") as archive:
        archive.add(work / "acknowledged.json", "acknowledged.json")
        for node in nodes:
            # Opened months later, the node would doubt its clock.
            (node.data / "cluster/clock").unlink(missing_ok=True)
            archive.add(node.data, node.data.name)


def unpack(format: int, work: Path) -> list[int]:
    """Returns the numbers of the messages that were acknowledged."""
    subprocess.run(["tar", "--no-same-owner", "-xf", archive_of(format), "-C", work], check=True)
    return [int(number) for number in json.loads((work / "acknowledged.json").read_text())]


def check_mail(node: Node, acknowledged: list[int], relayed: list[Mail]) -> None:
    """The node has each acknowledged message once, sends the queued ones, and takes more."""
    wait_until("all mail is delivered", lambda: set(acknowledged) <= set(stored_numbers(node)))
    assert set(stored_numbers(node).values()) == {1}

    for item in node.listing("queue", "list"):
        # It may have left since it was listed.
        node.run("queue", "retry", item["id"])
    bodies = [message(subject, lines).partition(b"\r\n\r\n")[2] for subject, lines in QUEUED.items()]
    wait_until("the queue is sent", lambda: all(any(body in mail.data for mail in relayed) for body in bodies))

    acknowledged.append(max(acknowledged) + 1000)
    deliver(node, acknowledged[-1])
    wait_until("new mail arrives", lambda: acknowledged[-1] in stored_numbers(node))


def names_the_third(node: Node) -> bool:
    return "not yet: n3." in node.run("status").stderr


def check_held_back(nodes: list[Node]) -> None:
    """A majority serves nobody, and names the node that it waits for."""
    for node in nodes[:2]:
        node.spawn()
    for node in nodes[:2]:
        wait_until("n3 is named", partial(names_the_third, node))
    for node in nodes[:2]:
        assert not (node.data / "listeners.json").exists()
        node.kill()


def recover(binary: str, format: int, work: Path) -> None:
    acknowledged, relayed = unpack(format, work), list[Mail]()
    with three_nodes(binary, work, format, relayed) as (first, *_):
        first.cli("cluster", "recover", "--yes")
        check_mail(first.start(), acknowledged, relayed)


def check(binary: str, format: int, work: Path) -> None:
    acknowledged, relayed = unpack(format, work), list[Mail]()
    with three_nodes(binary, work, format, relayed) as nodes:
        if format < FLOOR:
            check_held_back(nodes)
        with ThreadPoolExecutor() as pool:
            list(pool.map(Node.start, nodes))

        wait_until("the third has caught up", lambda: "can lose any 1 node" in nodes[0].run("status").stdout)
        for node in nodes:
            check_mail(node, acknowledged, relayed)
        nodes[0].cli("verify")


if __name__ == "__main__":
    commands = {"make": make, "check": check, "recover": recover}
    if len(sys.argv) != 4 or sys.argv[1] not in commands:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as directory:
        commands[sys.argv[1]](os.path.abspath(sys.argv[2]), int(sys.argv[3]), Path(directory))
