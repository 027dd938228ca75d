#!/usr/bin/env python3
"""An LDAP source: how synchronisation scales, and the rate of accepted mail and the memory while the server hangs.
Needs openssl, and slapd as .ci/setup unpacks it. Everything stays on loopback. Exits with 1 if a bound is missed."""

import argparse
import asyncio
import os
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from certificates import TOOLS, wait
from harness.node import Node

SLAPD = TOOLS / "slapd/usr/sbin/slapd"
CONFIGURATION = Path(__file__).resolve().parent.parent / "tests/tests/sources/ldap/slapd.conf"
IP, OFFSET, LDAPS = f"127.0.10.{os.getpid() % 250 + 1}", 22_000, 22_636
BASE = "dc=example,dc=org"
GROUP_MEMBERS, SESSIONS = 100, 50
SCALING_MAX, RATE_MIN, MEMORY_GROWTH_MAX = 12, 0.9, 1.1
BODY = ("x" * 78 + "\r\n") * 50


def entries(accounts: int) -> Iterator[str]:
    yield f"dn: {BASE}\nobjectClass: domain"
    yield f"dn: cn=mailnode,{BASE}\nobjectClass: person\nsn: x\nuserPassword: secret"
    for n in range(accounts):
        yield (
            f"dn: uid=u{n},{BASE}\nobjectClass: inetOrgPerson\ncn: User {n}\nsn: {n}\nuserPassword: secret\n"
            f"mail: u{n}@example.org\nmail: alias{n}@example.org"
        )
    for first in range(0, accounts, GROUP_MEMBERS):
        members = "".join(f"\nmember: uid=u{n},{BASE}" for n in range(first, first + GROUP_MEMBERS))
        yield f"dn: cn=g{first},{BASE}\nobjectClass: groupOfNames{members}"


@contextmanager
def running(program: Path, flags: str, home: Path) -> Iterator[subprocess.Popen[bytes]]:
    with (
        (home / f"{program.name}.log").open("w") as log,
        subprocess.Popen([program, *flags.split()], cwd=home, stdout=log, stderr=log) as process,
    ):
        try:
            yield process
        finally:
            process.kill()


class Site:
    def __init__(self, node: Node, slapd: subprocess.Popen[bytes]) -> None:
        self.node, self.slapd = node, slapd

    def cli(self, command: str) -> Any:
        return self.node.listing(*command.split(), text="secret\n")

    def metric(self, sample: str) -> int:
        return int(dict(line.rsplit(" ", 1) for line in self.node.metrics().splitlines())[f"mailnode_{sample}"])

    def sync_seconds(self, created: int) -> float:
        began = time.monotonic()
        report = self.cli("auth sync")[0]["report"]
        assert report["created"] == created and not report["warnings"], report
        return time.monotonic() - began

    def entries_of_scheduled_runs(self) -> int:
        """Of two runs without changes. A run on request would add its audit record."""
        runs, applied = 'source_syncs_total{source="ldap",result="unchanged"}', "applied_entries_total"
        self.cli("auth set ldap --sync-interval 1s")
        runs_before, applied_before = self.metric(runs), self.metric(applied)
        wait("two runs", lambda: self.metric(runs) >= runs_before + 2, 0.2, 600)
        return self.metric(applied) - applied_before

    def resident_mib(self) -> float:
        return self.node.memory_kib() / 1024


@contextmanager
def started(binary: Path, accounts: int) -> Iterator[Site]:
    with tempfile.TemporaryDirectory() as temporary:
        home = Path(temporary)
        (home / "slapd.conf").write_text(CONFIGURATION.read_text().replace("@ROOT@", str(TOOLS / "slapd")))
        (home / "all.ldif").write_text("\n\n".join(entries(accounts)) + "\n")
        for command in (
            "openssl req -x509 -newkey rsa:2048 -nodes -keyout server.key -out server.pem -subj /CN=ldap",
            f"{SLAPD} -T add -q -f slapd.conf -l all.ldif",
        ):
            subprocess.run(command.split(), cwd=home, check=True, capture_output=True)
        flags = f"--hostname mail.example.org --bind {IP} --port-offset {OFFSET}"
        with (
            running(SLAPD, f"-d 0 -f slapd.conf -h ldaps://{IP}:{LDAPS}", home) as slapd,
            Node(binary, home / "node", *flags.split(), cwd=home, banner="Try next") as node,
        ):
            site = Site(node, slapd)
            wait("slapd", lambda: socket.create_connection((IP, LDAPS)), 0.1)
            site.cli(
                f"auth add ldap --domain example.org --sync-interval 0 --url ldaps://{IP}:{LDAPS} "
                f"--ca-file server.pem --base-dn {BASE} --bind-dn cn=mailnode,{BASE}"
            )
            yield site


def synchronise(binary: Path, accounts: int) -> tuple[float, int]:
    """Seconds of the first run, and log entries of later ones."""
    with started(binary, accounts) as site:
        first = site.sync_seconds(accounts)
        second = site.sync_seconds(0)
        written = site.entries_of_scheduled_runs()
        print(f"{accounts} accounts: {first:.2f} s, without changes {second:.2f} s, {site.resident_mib():.0f} MiB")
        return first, written


async def send_mail(user: int, until: float) -> int:
    reader, writer = await asyncio.open_connection(IP, OFFSET + 25)

    async def exchange(text: str, *codes: bytes) -> None:
        writer.write(text.encode())
        for code in codes:
            while (line := await reader.readline())[3:4] == b"-":
                pass
            assert line.startswith(code), line

    with closing(writer):
        await exchange("", b"220")
        await exchange("EHLO client.example.net\r\n", b"250")
        envelope, accepted = f"MAIL FROM:<a@example.net>\r\nRCPT TO:<u{user}@example.org>\r\nDATA\r\n", 0
        while time.monotonic() < until:
            await exchange(envelope, b"250", b"250", b"354")
            await exchange(f"From: <a@example.net>\r\nSubject: {time.time_ns()}\r\n\r\n{BODY}.\r\n", b"250")
            accepted += 1
        return accepted


async def mail_rate(seconds: float) -> float:
    began = time.monotonic()
    accepted = await asyncio.gather(*(send_mail(user, began + seconds) for user in range(SESSIONS)))
    return sum(accepted) / (time.monotonic() - began)


async def keep_logging_in(user: int, replies: Counter[str]) -> None:
    """A mail program with an address of its own, which retries a second after each failure."""
    while True:
        own = (f"127.9.{user // 250}.{user % 250 + 1}", 0)
        reader, writer = await asyncio.open_connection(IP, OFFSET + 143, local_addr=own)
        with closing(writer):
            await reader.readline()
            writer.write(f"a LOGIN u{user}@example.org secret\r\n".encode())
            replies[(await reader.readline()).decode().strip()] += 1
        await asyncio.sleep(1)


@contextmanager
def hanging(site: Site, number: int, clients: int, replies: Counter[str]) -> Iterator[None]:
    site.slapd.send_signal(signal.SIGSTOP)
    # Each outage has its own configuration, so that logins which ended after the last one are not in the cache.
    site.cli(f"auth set ldap --sync-interval {number}s --no-probe")
    logins = [asyncio.create_task(keep_logging_in(user, replies)) for user in range(clients)]
    yield
    for login in logins:
        assert login.cancel(), login.exception()
    site.cli("auth set ldap --sync-interval 0 --no-probe")
    site.slapd.send_signal(signal.SIGCONT)


async def outage(site: Site, clients: int, rounds: int, seconds: float) -> tuple[float, float]:
    """The rate of mail against that with a healthy server, and the growth of memory in the outage's second half."""
    replies: Counter[str] = Counter()
    memory, ratios = [site.resident_mib()], []
    # Before any mail, whose write buffers would hide a leak.
    with hanging(site, 1, clients, replies):
        for _ in range(8):
            await asyncio.sleep(seconds)
            memory.append(site.resident_mib())
    print("MiB before and during the outage:", *(f"{mib:.0f}" for mib in memory))
    await mail_rate(seconds)
    before = await mail_rate(seconds)
    for number in range(2, rounds + 2):
        with hanging(site, number, clients, replies):
            during = await mail_rate(seconds)
        after = await mail_rate(seconds)
        print(f"messages/s: {before:.0f} before, {during:.0f} while the server hangs, {after:.0f} after")
        ratios.append(2 * during / (before + after))
        before = after
    print("replies to logins:", dict(replies))
    assert replies and all("[UNAVAILABLE]" in reply for reply in replies)
    return statistics.median(ratios), max(memory[5:]) / max(memory[1:5])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--accounts", type=int, default=5000, help="compared with ten times as many; at least 50")
    parser.add_argument("--clients", type=int, default=500, help="that try to log in during the outage")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=12, help="of one measurement; a login times out after 10")
    given = parser.parse_args()
    if given.seconds < 2:
        parser.error("--seconds must be at least 2, or no login times out")
    binary = given.binary.resolve()
    os.environ["LD_LIBRARY_PATH"] = str(next(TOOLS.glob("slapd/usr/lib/*-linux-gnu")))
    pairs = [[synchronise(binary, given.accounts * factor) for factor in (1, 10)] for _ in range(given.rounds)]
    scaling = statistics.median(many / few for (few, _), (many, _) in pairs)
    written = sum(count for pair in pairs for _, count in pair)
    with started(binary, given.accounts) as site:
        site.sync_seconds(given.accounts)
        rate, growth = asyncio.run(outage(site, given.clients, given.rounds, given.seconds))
    results = {
        f"ten times the accounts take {scaling:.1f} times as long (at most {SCALING_MAX})": scaling <= SCALING_MAX,
        f"runs without changes wrote {written} log entries": written == 0,
        f"with the server hanging, mail keeps {rate:.2f} of its rate (at least {RATE_MIN})": rate >= RATE_MIN,
        f"memory grows {growth:.2f} times (at most {MEMORY_GROWTH_MAX})": growth <= MEMORY_GROWTH_MAX,
    }
    for text, is_met in results.items():
        print("met   " if is_met else "MISSED", text)
    return int(not all(results.values()))


if __name__ == "__main__":
    sys.exit(main())
