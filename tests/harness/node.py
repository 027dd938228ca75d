"""One mailnode process, with its command line and its ports.

    with Node(binary, directory / "n1", "--domain", "example.org") as node:
        node.cli("account", "add", "ann@example.org", "--generate")
        smtplib.SMTP("127.0.0.1", node.ports["smtp"])

Unless its flags say otherwise, a node listens on free ports of 127.0.0.1, and its name server and relay refuse every
request, so nothing leaves the machine. It ends with the script, even if that is killed.
"""

import json
import re
import socket
import subprocess
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from pathlib import Path
from typing import Any, Self

from .waiting import TIMEOUT_S, wait_for

# Kills a process when the pipe from this script closes. PR_SET_PDEATHSIG would fire when the starting thread ends.
WATCHDOG = 'read -r _; kill -KILL "$0"'


def closed_address(kind: socket.SocketKind, cleanup: ExitStack) -> str:
    """Reserves a port that refuses everybody: it does not listen, or for UDP only to itself."""
    reserved = cleanup.enter_context(socket.socket(type=kind))
    reserved.bind(("127.0.0.1", 0))
    if kind == socket.SOCK_DGRAM:
        reserved.connect(reserved.getsockname())
    return f"127.0.0.1:{reserved.getsockname()[1]}"


class Node:
    """Runs within `with`, or from `start` until `stop` or `kill`. It can start again, with new ports for clients."""

    process: subprocess.Popen[bytes]

    def __init__(
        self,
        binary: str | Path,
        data: Path,
        *flags: str,
        environment: Mapping[str, str] | None = None,
        cwd: Path | None = None,
        launcher: Sequence[str] = (),
        banner: str = "",
        has_relay: bool = True,
    ) -> None:
        """`environment` and `cwd` also apply to `cli`. `launcher` is a command that executes the node's command.

        The node is ready once it answers `status` and has printed `banner`. Without `has_relay`, it gets no default
        for `--relay`, which would override the cluster's setting.
        """
        self.binary, self.data, self.flags = str(binary), data, flags
        self.environment, self.cwd, self.launcher = environment, cwd, launcher
        self.banner, self.has_relay = banner, has_relay
        # Standard error of all starts, and standard output of the last.
        self.log, self.output = Path(f"{data}.log"), Path(f"{data}.out")
        # By the name of the listener.
        self.addresses: dict[str, str] = {}
        self.ports: dict[str, int] = {}
        self.cleanup = ExitStack()

    def __enter__(self) -> Self:
        return self.start()

    def __exit__(self, *_: object) -> None:
        self.kill()

    def start(self, *more_flags: str) -> Self:
        """Waits until it is ready. `more_flags` are for this start only."""
        try:
            self.spawn(*more_flags)
            wait_for(f"{self.data} to start", self.is_ready, log=self.log)
        except BaseException:
            self.kill()
            raise

        for listener in json.loads((self.data / "listeners.json").read_text())["listeners"]:
            self.addresses[listener["name"]] = listener["address"]
            self.ports[listener["name"]] = int(listener["address"].rpartition(":")[2])
        return self

    def spawn(self, *more_flags: str) -> None:
        """Does not wait."""
        flags = [*self.flags, *more_flags]
        command = [*self.launcher, *self.command(*flags, *self.default_flags(flags))]
        (self.data / "listeners.json").unlink(missing_ok=True)

        with self.output.open("w") as output, self.log.open("a") as log:
            self.process = subprocess.Popen(
                command, env=self.environment, cwd=self.cwd, stdin=subprocess.DEVNULL, stdout=output, stderr=log
            )
        self.cleanup.callback(self.process.wait)
        self.cleanup.callback(self.process.kill)

        watch = ["/bin/sh", "-c", WATCHDOG, str(self.process.pid)]
        watchdog = self.cleanup.enter_context(subprocess.Popen(watch, stdin=subprocess.PIPE, start_new_session=True))
        self.cleanup.callback(watchdog.kill)

    def default_flags(self, flags: list[str]) -> list[str]:
        named = {flag.partition("=")[0] for flag in flags}
        defaults = []
        if "--bind" not in named:
            defaults += ["--bind", "127.0.0.1"]
        if "--port-offset" not in named:
            defaults += ["--ephemeral-ports"]
        if "--dns" not in named:
            defaults += ["--dns", closed_address(socket.SOCK_DGRAM, self.cleanup)]
        if "--relay" not in named and self.has_relay:
            defaults += ["--relay", closed_address(socket.SOCK_STREAM, self.cleanup)]
        return defaults

    def is_ready(self) -> bool:
        self.check_running()
        has_started = self.banner in self.output.read_text() and (self.data / "listeners.json").exists()
        return has_started and self.run("status").returncode == 0

    def check_running(self) -> None:
        if (code := self.process.poll()) is not None:
            raise RuntimeError(f"{self.data} exited with {code}:\n{self.log.read_text()}")

    def stop(self) -> int:
        """By SIGTERM. Returns the exit code."""
        with self.cleanup:
            self.process.terminate()
            return self.process.wait(TIMEOUT_S)

    def kill(self) -> None:
        """Does nothing unless it runs."""
        self.cleanup.close()

    def command(self, *arguments: str) -> list[str]:
        return [self.binary, "--data", str(self.data), *arguments]

    def run(self, *arguments: str, text: str = "") -> subprocess.CompletedProcess[str]:
        """A command of the CLI that may fail. `text` is its standard input."""
        command = self.command(*arguments)
        return subprocess.run(
            command, input=text, env=self.environment, cwd=self.cwd, capture_output=True, text=True, check=False
        )

    def cli(self, *arguments: str, text: str = "") -> str:
        """The output of a command that must succeed."""
        done = self.run(*arguments, text=text)
        if done.returncode:
            raise RuntimeError(f"{self.data}, {' '.join(arguments)}: {done.stdout}{done.stderr}")
        return done.stdout

    def listing(self, *arguments: str, text: str = "") -> Any:
        """The same with `--json`, parsed."""
        return json.loads(self.cli(*arguments, "--json", text=text))

    def join_flags(self, address: str | None = None) -> list[str]:
        """For one further node, which reaches this one at `address` or directly."""
        return ["--join", address or self.addresses["cluster"], "--token", self.listing("token", "create")["token"]]

    def metrics(self) -> str:
        with closing(HTTPConnection(self.addresses["metrics"], timeout=TIMEOUT_S)) as connection:
            connection.request("GET", "/metrics")
            return connection.getresponse().read().decode()

    def memory_kib(self, field: str = "VmRSS") -> int:
        """A field of /proc/PID/status. VmRSS is the resident size, and VmHWM its peak."""
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.findall(rf"^{field}:\s+(\d+)", status, re.MULTILINE)[0])
