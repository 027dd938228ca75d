#!/usr/bin/env python3
"""Time from starting a node to its first verified handshake, with one domain and with many, each with a certificate.
Needs openssl, and pebble and knot as .ci/setup unpacks them. Everything stays on loopback."""

import argparse
import json
import socket
import ssl
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from harness.node import Node
from harness.waiting import wait_for

TOOLS = Path.home() / ".cache/mailnode-tools"
LABELS = ["mta-sts", "autoconfig", "autodiscover"]
IP = "127.0.9.1"
OFFSET, DNS, CA, MANAGEMENT = 21_000, 21_053, 21_400, 21_401
RATIO_MAX = 2


@contextmanager
def running(command: str, program: Path, home: Path) -> Iterator[None]:
    environment = {"PEBBLE_VA_NOSLEEP": "1"}
    with (home / f"{program.name}.log").open("w+") as log:
        process = subprocess.Popen([program, *command.split()], cwd=home, env=environment, stdout=log, stderr=log)
        try:
            yield
        except Exception:
            print(Path(log.name).read_text()[-2000:], file=sys.stderr)
            raise
        finally:
            process.terminate()
            process.wait()


def wait(what: str, is_done: Callable[[], object], interval_s: float, timeout_s: float = 60) -> None:
    """Connections and commands may fail meanwhile."""

    def attempt() -> object:
        with suppress(OSError, RuntimeError):
            return is_done()
        return False

    wait_for(what, attempt, interval_s, timeout_s)


def configure(home: Path, names: list[str]) -> None:
    records = "".join(f"{name}. A {IP}\n" for name in ["mail.d0.example", *names])
    (home / "zone").write_text(f". SOA ns.invalid. nobody.invalid. 1 60 60 60 60\n. NS ns.invalid.\n{records}")
    (home / "knot.conf").write_text(
        f"server:\n  rundir: {home}\n  listen: {IP}@{DNS}\ndatabase:\n  storage: {home}\n"
        f"zone:\n  - domain: .\n    file: {home}/zone\n"
    )
    request = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out ca.pem -subj /CN=ca "
        f"-addext subjectAltName=IP:{IP} -addext basicConstraints=CA:FALSE"
    )
    subprocess.run(request.split(), cwd=home, check=True, capture_output=True)
    pebble = {
        "listenAddress": f"{IP}:{CA}",
        "managementListenAddress": f"{IP}:{MANAGEMENT}",
        "certificate": "ca.pem",
        "privateKey": "key.pem",
        "httpPort": OFFSET + 80,
        "tlsPort": OFFSET + 443,
    }
    (home / "pebble.json").write_text(json.dumps({"pebble": pebble}))


def trusting_pebble(home: Path) -> ssl.SSLContext:
    https = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=home / "ca.pem"))
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), https)
    return ssl.create_default_context(cadata=opener.open(f"https://{IP}:{MANAGEMENT}/roots/0").read().decode())


class Site(Node):
    def __init__(self, binary: Path, home: Path, domains: int) -> None:
        flags = (
            f"--hostname mail.d0.example --bind {IP} --port-offset {OFFSET} --dns {IP}:{DNS} "
            f"--acme --acme-directory https://{IP}:{CA}/dir --acme-ca ca.pem"
        )
        super().__init__(binary, home / str(domains), *flags.split(), environment={}, cwd=home)
        self.domains = domains

    def valid(self) -> int:
        return sum(item["state"] == "valid" for item in self.listing("certificate", "list")["certificates"])

    def fill(self, names: int) -> None:
        with self:
            wait("the first certificate", self.valid, 0.2)
            for number in range(1, self.domains):
                self.cli("domain", "add", f"d{number}.example")
            wait("all certificates", lambda: self.valid() > self.domains * names, 1, 1800)
            self.stop()

    def start_ms(self, trust: ssl.SSLContext) -> float:
        def greeting() -> bytes:
            plain = socket.create_connection((IP, OFFSET + 993), timeout=60)
            with trust.wrap_socket(plain, server_hostname=f"mta-sts.d{self.domains - 1}.example") as secure:
                return secure.recv(4)

        began = time.monotonic()
        self.spawn()
        try:
            wait("a verified handshake", lambda: greeting() == b"* OK", 0.002)
            elapsed = time.monotonic() - began
            wait("the list of certificates", self.valid, 0.1)
        finally:
            self.stop()
        return elapsed * 1000


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--domains", type=int, default=1000)
    parser.add_argument("--names", type=int, choices=[1, 2, 3], default=1, help="certificates for each domain")
    parser.add_argument("--starts", type=int, default=9)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        home = Path(temporary)
        configure(home, [f"{label}.d{n}.example" for n in range(given.domains) for label in LABELS[: given.names]])
        with (
            running("--config knot.conf", TOOLS / "knot/usr/sbin/knotd", home),
            running(f"-config pebble.json -dnsserver {IP}:{DNS}", TOOLS / "pebble/usr/bin/pebble", home),
        ):
            nodes = [Site(given.binary.resolve(), home, domains) for domains in (1, given.domains)]
            for node in nodes:
                node.fill(given.names)
            trust = trusting_pebble(home)
            pairs = [[node.start_ms(trust) for node in nodes] for _ in range(given.starts)]
    one, many = (statistics.median(times) for times in zip(*pairs, strict=True))
    print(f"median start: 1 domain {one:.0f} ms, {given.domains} domains {many:.0f} ms, ratio {many / one:.2f}")
    return int(many > RATIO_MAX * one)


if __name__ == "__main__":
    sys.exit(main())
