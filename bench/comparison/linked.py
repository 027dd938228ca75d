"""Clusters with default settings whose nodes reach each other through `links`, and the options that choose them."""

import argparse
import json
import re
import signal
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from clients import Imap, Smtp
from columns import Help, executable, positive
from harness.waiting import wait_for
from links import Links
from mix import Message, address
from servers import SMTP_SESSIONS, Cluster, concurrently

# Longer than the wait before leaders are balanced (BALANCE_STABLE_AFTER).
SETTLED_S = 7


@dataclass(frozen=True)
class Place:
    """The nodes that have an account's shard."""

    leader: int
    followers: list[int]


class LinkedCluster(Cluster):
    def __init__(self, directory: Path, binary: Path, size: int, cleanup: ExitStack) -> None:
        super().__init__(directory, binary, size, has_defaults=True)
        self.links, self.cleanup = Links(size, cleanup), cleanup

    def network_flags(self, node: int) -> list[str]:
        config = self.directory / f"n{node}.toml"
        config.write_text(f'[listeners]\ncluster = ["{self.links.listening[node]}"]\n')
        return ["--config", str(config), "--advertise", self.links.advertised[node]]

    def join_address(self) -> str:
        return self.links.advertised[0]

    def restart(self, node: int) -> None:
        self.start_node(node, self.cleanup)

    def imap_at(self, node: int, user: int) -> Imap:
        return Imap(self.ports["imaps"][node], user)

    def smtp_at(self, node: int) -> Smtp:
        return Smtp(self.ports["smtp"][node])

    def fill(self, node: int, user: int, messages: list[Message]) -> None:
        """Through one node, so that no other has a body except as a replica."""

        def session(number: int) -> None:
            with self.smtp_at(node) as smtp:
                for message in messages[number::SMTP_SESSIONS]:
                    smtp.deliver(Message(user, message.data))

        concurrently(session, range(SMTP_SESSIONS))
        with self.imap_at(node, user) as inbox:
            wait_for("the mail to become visible", lambda: inbox.count() == len(messages))

    def places(self) -> list[Place]:
        """By user. All nodes must be running."""
        shards = {shard["shard"]: shard for shard in json.loads(self.cli("status", "--json"))["shards"]}
        accounts = {row["address"]: row["shard"] for row in json.loads(self.cli("account", "list", "--json"))}
        places: list[Place] = []
        while address(len(places)) in accounts:
            shard = shards[accounts[address(len(places))]]
            followers = [int(one["node"][1:]) for one in shard["replicas"] if one["node"] != shard["leader"]]
            places.append(Place(int(shard["leader"][1:]), sorted(followers)))
        return places

    def terms(self) -> int:
        """The sum of all groups' terms, each from the node that knows the latest. Causes no traffic between nodes."""
        terms: dict[str, int] = {}
        for node in self.living():
            metrics = self.nodes[node].metrics()
            for group, term in re.findall(r"^mailnode_group_term\{(.*)\} (\d+)", metrics, re.MULTILINE):
                terms[group] = max(terms.get(group, 0), int(term))
        if not terms:
            raise RuntimeError(f"{self.name} reports no terms")
        return sum(terms.values())

    def settle(self) -> None:
        """Waits until all replicas are level, and neither they nor leaders have moved for a while."""
        last, since = None, time.monotonic()

        def is_settled() -> bool:
            nonlocal last, since
            shards = json.loads(self.cli("status", "--json"))["shards"]
            layout = [(shard["leader"], shard["term"], [one["node"] for one in shard["replicas"]]) for shard in shards]
            if layout != last:
                last, since = layout, time.monotonic()
            is_level = all(one["reachable"] and one["lag"] == 0 for shard in shards for one in shard["replicas"])
            return is_level and all(shard["leader"] for shard in shards) and time.monotonic() - since > SETTLED_S

        wait_for(f"{self.name} to settle", is_settled, 0.5)


def small(user: int) -> Message:
    return Message(user, f"From: s@outside.test\r\nSubject: {time.time_ns()}\r\n\r\nhello\r\n".encode())


def new_parser(name: str, description: str | None, pairs: int, has_old: bool = False) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(f"bench/run {name}", description=description, formatter_class=Help)
    parser.add_argument("binary", type=executable, help="mailnode")
    parser.add_argument("--pairs", type=positive, default=pairs, help="samples of each figure")
    parser.set_defaults(old=None)
    if has_old:
        parser.add_argument("--old", type=executable, help="another mailnode to compare with")
    return parser


@contextmanager
def running(options: argparse.Namespace, size: int, users: int) -> Iterator[list[LinkedCluster]]:
    """The cluster of `--old`, if there is one, and that of the binary."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="bench") as directory, ExitStack() as cleanup:
        binaries = {f"old{size}": options.old, f"new{size}": options.binary}
        clusters = [
            LinkedCluster(Path(directory, name), binary, size, cleanup) for name, binary in binaries.items() if binary
        ]
        concurrently(lambda cluster: cluster.start(users, cleanup), clusters)
        concurrently(LinkedCluster.settle, clusters)
        yield clusters
