#!/usr/bin/env python3
"""How long deliveries wait beside another user's bulk commands in the same shard, on three nodes. Prints one line of
JSON for each command, and fails if the p99 beside one is more than ten times that without.

    bench/bulk.py BIN [--messages 100000] [--every-ms 20] [--without-imap]

Four SMTP sessions each deliver a message every 20 ms. A delivery counts from when it was due, so a stall also counts
for those that it has held back. They go on for three seconds after each command, since Maildir work follows it.
"""

import argparse
import json
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from itertools import count
from pathlib import Path
from typing import Any

from harness.clients import Imap, Jmap
from harness.node import Node
from harness.waiting import wait_for
from nodes import new_node, wait_for_index

RATIO_MAX = 10
QUIET_S, LEAD_IN_S, AFTER_S = 10, 0.3, 3
PATIENCE_S = 3600
# The first user of `bench`, and its password.
USER, PASSWORD = "u0@bench.test", "benchmark-secret"
# JMAP's maxObjectsInSet.
PAGE = 250

Command = tuple[str, Callable[[], object]]


def add_neighbour(node: Node) -> str:
    """Adds users until one shares the shard of the first."""
    for number in count():
        address = f"u{number}@bench.test"
        node.cli("account", "add", address, "--password-stdin", text=PASSWORD)
        shards = {row["address"]: row["shard"] for row in node.listing("account", "list")}
        if address != USER and shards[address] == shards[USER]:
            break
    return address


def is_whole(node: Node) -> bool:
    shards = node.listing("status")["shards"]
    return all(sum(one["voter"] and one["lag"] == 0 for one in shard["replicas"]) == 3 for shard in shards)


def wait_for_reaping(node: Node) -> None:
    wait_for("reaping", lambda: not any(node.data.glob("mail/*/*/.%removed*")), timeout_s=PATIENCE_S)


def imap_commands(node: Node) -> Iterator[Command]:
    """What lies between the commands is not measured."""
    with Imap(node.ports["imap"], USER, PASSWORD, has_tls=False) as imap:
        imap.socket.settimeout(PATIENCE_S)

        def sent(text: str) -> Callable[[], object]:
            return lambda: imap.command(text)

        def delete() -> None:
            imap.command("DELETE doomed")
            wait_for_reaping(node)

        for text in ("CREATE copied", "CREATE moved", "CREATE doomed", "SELECT INBOX"):
            imap.command(text)
        yield "STORE", sent("STORE 1:* +FLAGS (\\Flagged)")
        yield "COPY", sent("COPY 1:* copied")
        imap.command("SELECT copied")
        yield "MOVE", sent("MOVE 1:* moved")
        imap.command("SELECT moved")
        yield "STORE of Deleted", sent("STORE 1:* +FLAGS.SILENT (\\Deleted)")
        yield "EXPUNGE", sent("EXPUNGE")

        for text in ("SELECT INBOX", "COPY 1:* doomed", "UNSELECT"):
            imap.command(text)
        yield "DELETE", delete
        yield "RENAME of INBOX", sent("RENAME INBOX old")
        yield "RENAME", sent("RENAME old older")


def jmap_commands(node: Node) -> Iterator[Command]:
    jmap = Jmap(node.ports["https"], USER, PASSWORD)
    archive = jmap.call("Mailbox/query", filter={"role": "archive"})["ids"][0]
    ids: list[str] = []
    while found := jmap.call("Email/query", position=len(ids))["ids"]:
        ids += found

    def in_pages(arguments: Callable[[list[str]], dict[str, object]]) -> Callable[[], None]:
        def run() -> None:
            jmap.close()
            for first in range(0, len(ids), PAGE):
                result = jmap.call("Email/set", **arguments(ids[first : first + PAGE]))
                assert not result.get("notUpdated") and not result.get("notDestroyed"), result

        return run

    yield "JMAP keywords", in_pages(lambda page: {"update": {key: {"keywords/$seen": True} for key in page}})
    yield "JMAP move", in_pages(lambda page: {"update": {key: {"mailboxIds": {archive: True}} for key in page}})
    yield "JMAP destroy", in_pages(lambda page: {"destroy": page})


def admin_commands(node: Node) -> Iterator[Command]:
    yield "undelete", lambda: node.cli("undelete", USER, "--folder", "Archive")
    yield "account remove", lambda: node.cli("account", "remove", USER, "--wait")


def beside(probe: list[str], marker: Path, run: Callable[[], object]) -> dict[str, Any]:
    marker.touch()
    with subprocess.Popen([*probe, "--while", str(marker)], stdout=subprocess.PIPE) as probing:
        try:
            time.sleep(LEAD_IN_S)
            begun = time.monotonic()
            run()
            seconds = time.monotonic() - begun
            time.sleep(AFTER_S)
        finally:
            marker.unlink()
        found = json.loads(probing.communicate()[0])
    figures = {"seconds": round(seconds, 1), "p99_from_due_ms": round(found["delivery_from_due_p99_ms"], 1)}
    return figures | {"delivery_ms": found["delivery_ms"], "refused": found["refused"]}


def measure(nodes: list[Node], probe: list[str], marker: Path, has_imap: bool) -> bool:
    """Whether all commands are within the bound."""
    quiet = beside(probe, marker, lambda: time.sleep(QUIET_S))
    print(json.dumps({"command": None, **quiet}), flush=True)

    passes = True
    parts = [imap_commands] if has_imap else []
    for commands in (*parts, jmap_commands, admin_commands):
        for name, run in commands(nodes[0]):
            figures = beside(probe, marker, run)
            ratio = figures["p99_from_due_ms"] / quiet["p99_from_due_ms"]
            print(json.dumps({"command": name, "ratio": round(ratio, 1), **figures}), flush=True)
            passes &= ratio <= RATIO_MAX and not figures["refused"]
    return passes


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bin", type=Path)
    parser.add_argument("--messages", default="100000")
    parser.add_argument("--every-ms", default="20")
    parser.add_argument("--without-imap", action="store_true", help="only JMAP's and the administrator's commands")
    given = parser.parse_args()
    binary = str(given.bin / "mailnode")

    with tempfile.TemporaryDirectory() as directory, ExitStack() as cleanup:
        nodes = [cleanup.enter_context(new_node(binary, directory, 1))]
        neighbour = add_neighbour(nodes[0])
        for number in (2, 3):
            nodes.append(cleanup.enter_context(new_node(binary, directory, number, *nodes[0].join_flags())))
        wait_for("three replicas of each shard", lambda: is_whole(nodes[0]))

        bench = [str(given.bin / "bench")]
        for name in ("smtp", "imap"):
            bench += [f"--{name}", ",".join(node.addresses[name] for node in nodes)]
        fill = [*bench, "fill", "--folder", "INBOX", "--messages", given.messages]
        subprocess.run(fill, check=True, stdout=subprocess.DEVNULL)
        for node in nodes:
            wait_for_index(node)

        probe = [*bench, "probe", "--neighbour", neighbour, "--every-ms", given.every_ms]
        return int(not measure(nodes, probe, Path(directory, "probing"), has_imap=not given.without_imap))


if __name__ == "__main__":
    sys.exit(main())
