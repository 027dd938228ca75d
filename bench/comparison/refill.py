"""The time to replace a dead node of three, and that of a full restore, against `rsync -aH` of the Maildir and a sync.
A replacement lasts from the new node's start until it votes in every shard. The part `loaded` runs it and rsync beside
deliveries at full speed. Exits with 1 if it takes more than twice as long as rsync, or deliveries lose over half their
rate. All copies are read from the page cache, as far as it holds them. Needs three times the mail's size on disk,
including all that `loaded` delivers."""

import argparse
import os
import secrets
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from functools import partial
from itertools import count
from pathlib import Path
from threading import Event

import columns
from bars import Bars
from clients import Smtp
from columns import executable, positive
from harness.waiting import wait_for
from mix import Message, Mix
from servers import REPLICAS, SMTP_SESSIONS, Cluster

PARTS = ("idle", "loaded", "restore")
# Enough to pass the limit of a log, so that a small run sends snapshots too.
MESSAGES_PER_USER = 1_000
MESSAGES_AT_ONCE = 2_000
# A node postpones indexing for up to 30 s of a burst, and is faster meanwhile.
BURST_S, BASELINE_S = 30, 20
# ext4 creates files slowly among inodes that it has freed within this time.
FREED_INODES_S = 6
LONG_S = 3_600
RSYNC_RATIO_MAX = 2
RATE_RATIO_MIN = 0.5


def remove(path: Path) -> None:
    shutil.rmtree(path)
    os.sync()
    time.sleep(FREED_INODES_S)


def read_all(directory: Path) -> int:
    """Fills the page cache, and returns the bytes."""
    return sum(len(path.read_bytes()) for path in directory.rglob("*") if path.is_file())


class Deliveries:
    """Sessions that deliver at full speed to the two nodes that stay."""

    def __init__(self, cluster: Cluster, messages: list[Message]) -> None:
        self.ports, self.messages = cluster.ports["smtp"][:2], messages
        self.numbers = count()
        self.rate = 0.0

    def session(self, number: int, is_over: Event) -> int:
        accepted = 0
        with Smtp(self.ports[number % len(self.ports)]) as smtp:
            while not is_over.is_set():
                serial = next(self.numbers)
                message = self.messages[serial % len(self.messages)]
                smtp.deliver(Message(message.user, b"X-Serial: %d\r\n" % serial + message.data))
                accepted += 1
        return accepted

    @contextmanager
    def running(self) -> Iterator[None]:
        """Sets `rate` at the end."""
        is_over, began = Event(), time.monotonic()
        with ThreadPoolExecutor(SMTP_SESSIONS) as pool:
            accepted = pool.map(partial(self.session, is_over=is_over), range(SMTP_SESSIONS))
            try:
                yield
            finally:
                is_over.set()
            self.rate = sum(accepted) / (time.monotonic() - began)


class Site(Cluster):
    """Nodes 0 and 1 stay, and the third is replaced."""

    def __init__(self, directory: Path, binary: Path, cleanup: ExitStack) -> None:
        super().__init__(directory, binary, 1, has_defaults=True)
        self.cleanup, self.maildir = cleanup, directory / "n0/mail"

    def fill(self, mix: Mix, messages: int) -> None:
        """To save time and disk, one node takes the mail, and the next two start with links to its bodies."""
        self.start(mix.users, self.cleanup)
        for first in range(0, messages, MESSAGES_AT_ONCE):
            self.deliver(mix.take(min(MESSAGES_AT_ONCE, messages - first)))

        self.size = REPLICAS
        for node in range(1, REPLICAS):
            (data := self.directory / f"n{node}").mkdir()
            shutil.copytree(self.directory / "n0/bodies", data / "bodies", copy_function=os.link)
            self.start_node(node, self.cleanup)
        self.settle()

    def settle(self) -> None:
        def is_settled() -> bool:
            has_three = len(self.nodes[0].listing("node", "list")) == REPLICAS
            return has_three and self.is_balanced() and not self.has_backlog()

        wait_for("three balanced nodes with their indexes", is_settled, 1, LONG_S)
        self.rest()

    def lose_third(self) -> None:
        third = max(self.nodes)
        self.kill(third)
        remove(self.nodes[third].data)

    def prepare(self) -> int:
        """Returns the bytes of the Maildir."""
        size = read_all(self.maildir)
        print(f"the Maildir has {size / 1e9:.2f} GB", flush=True)
        os.sync()
        return size

    def rsync(self) -> float:
        began = time.monotonic()
        subprocess.run(["rsync", "-aH", self.maildir, self.directory / "rsync"], check=True)
        os.sync()
        return time.monotonic() - began

    def replace(self) -> float:
        new, began = len(self.nodes), time.monotonic()
        self.start_node(new, self.cleanup)
        self.cli("node", "replace", f"n{new - 1}", f"n{new}", "--yes")

        # The kernel records only the peak of all resident memory, which includes the mapped files of the index.
        anonymous_kib = dict.fromkeys((new, 0, 1), 0)

        def is_replaced() -> bool:
            for node, peak in anonymous_kib.items():
                anonymous_kib[node] = max(peak, self.nodes[node].memory_kib("RssAnon"))
            return self.votes_everywhere(f"n{new}")

        wait_for("the new node to vote", is_replaced, 0.25, LONG_S)
        seconds = time.monotonic() - began

        for node, peak in anonymous_kib.items():
            resident = self.nodes[node].memory_kib("VmHWM")
            print(f"peaks of n{node}, MiB: {peak // 1024} anonymous meanwhile, {resident // 1024} resident", flush=True)
        return seconds

    def votes_everywhere(self, name: str) -> bool:
        shards = self.nodes[0].listing("shard", "list")
        return all(any(at["node"] == name and at["voter"] for at in shard["replicas"]) for shard in shards)

    def restore(self) -> float:
        """Ends the cluster, to make room."""
        key, target = self.directory / "key", self.directory / "backup"
        key.write_text(secrets.token_hex(32))
        self.cli("backup", "set", str(target), "--key-file", str(key))
        self.cli("backup", "now")
        for node in self.living():
            self.kill(node)
            shutil.rmtree(self.nodes[node].data)
        read_all(target)
        os.sync()
        time.sleep(FREED_INODES_S)

        began = time.monotonic()
        command: list[str | Path] = [self.binary, "restore", target, "--key-file", key]
        subprocess.run([*command, "--data", self.directory / "restored"], check=True, stdout=subprocess.DEVNULL)
        return time.monotonic() - began


def compare(what: str, seconds: float, rsync_s: float) -> float:
    print(f"{what}: {seconds:.1f} s, rsync {rsync_s:.1f} s, ratio {seconds / rsync_s:.2f}", flush=True)
    return seconds / rsync_s


def idle(site: Site, bars: Bars) -> None:
    site.lose_third()
    site.prepare()
    rsync_s = site.rsync()
    remove(site.directory / "rsync")

    bars.at_most("replacement/rsync", compare("replacement", site.replace(), rsync_s), RSYNC_RATIO_MAX)


def loaded(site: Site, bars: Bars, deliveries: Deliveries) -> None:
    for period_s in (BURST_S, BASELINE_S):
        with deliveries.running():
            time.sleep(period_s)
    baseline = deliveries.rate

    site.lose_third()
    rsync_bytes = site.prepare()
    with deliveries.running():
        rsync_s = site.rsync()
    beside_rsync = deliveries.rate
    remove(site.directory / "rsync")

    # The deliveries beside rsync have added to what is copied.
    rsync_s *= site.prepare() / rsync_bytes
    with deliveries.running():
        seconds = site.replace()
    bars.at_most("loaded replacement/rsync", compare("loaded replacement", seconds, rsync_s), RSYNC_RATIO_MAX)
    rates = f"{baseline:.0f} before, {beside_rsync:.0f} beside rsync, {deliveries.rate:.0f} meanwhile"
    print(f"deliveries per second: {rates}", flush=True)
    bars.at_least("delivery rate, meanwhile/before", deliveries.rate / baseline, RATE_RATIO_MIN)


def restore(site: Site) -> None:
    site.prepare()
    rsync_s = site.rsync()
    shutil.rmtree(site.directory / "rsync")

    compare("restore", site.restore(), rsync_s)


def main() -> int:
    parser = argparse.ArgumentParser("bench/run refill", description=__doc__, formatter_class=columns.Help)
    parser.add_argument("binary", type=executable)
    parser.add_argument("--messages", type=positive, default=100_000, help="of 100 KB on average")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS)
    columns.add_corpus(parser)
    options = parser.parse_args()
    columns.check_corpus(parser, options.corpus)

    mix, bars = Mix(options.corpus, max(options.messages // MESSAGES_PER_USER, 1)), Bars()
    with tempfile.TemporaryDirectory() as directory, ExitStack() as cleanup:
        site = Site(Path(directory, "site"), options.binary, cleanup)
        site.fill(mix, options.messages)
        parts = {
            "idle": partial(idle, site, bars),
            "loaded": partial(loaded, site, bars, Deliveries(site, mix.take(MESSAGES_AT_ONCE))),
            "restore": partial(restore, site),
        }
        for number, name in enumerate(name for name in PARTS if name in options.parts):
            if number:
                site.settle()
            parts[name]()
    return bars.report()


if __name__ == "__main__":
    sys.exit(main())
