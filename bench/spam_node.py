"""The node that `bench/spam.py` measures, driven by SMTP, IMAP and its command line."""

import contextlib
import imaplib
import json
import os
import re
import smtplib
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, TypeVar

from spam_corpus import Message
from spam_filters import Verdict
from spam_network import Delivery, connect, envelope_sender, network

PASSWORD = "a password for the benchmark"
TIMEOUT_S = 60
REFUSED_SCORE = 100

Found = TypeVar("Found")


def wait_for(what: str, find: Callable[[], Found | None], interval_s: float) -> Found:
    deadline = time.monotonic() + TIMEOUT_S
    while not (found := find()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {TIMEOUT_S} s for {what}")
        time.sleep(interval_s)
    return found


def address(account: int) -> str:
    return f"user{account}@bench.test"


class Folder:
    """Reads the verdicts of new messages, and leaves them unseen."""

    def __init__(self, port: int, account: int, name: str) -> None:
        self.imap, self.uid, self.name = imaplib.IMAP4("127.0.0.1", port), 1, name
        self.imap.login(address(account), PASSWORD)
        self.imap.select(name)

    def next_verdict(self) -> Verdict | None:
        self.imap.noop()
        found = self.imap.uid(
            "FETCH", str(self.uid), "(BODY.PEEK[HEADER.FIELDS (X-Junk-Score Authentication-Results)])"
        )
        if not found[1][0]:
            return None
        self.uid += 1
        header = re.sub(r"\r\n\s+", " ", found[1][0][1].decode("latin-1"))
        score, reasons = re.findall(r"X-Junk-Score: \w+, (\S+) of [\d.]+;? ?([^\r]*)", header)[0]
        return Verdict(float(score), self.name == "Junk", reasons, "dmarc=pass" in header)


class Mailnode:
    def __init__(self, command: list[str], flags: list[str], directory: Path, delivery: Delivery) -> None:
        self.command, self.flags, self.directory, self.delivery = command, flags, directory, delivery
        self.folders: dict[int, list[Folder]] = {}
        self.smtp: smtplib.SMTP | None = None
        self.ports: dict[str, int] = {}
        self.process = self.spawn()

    @classmethod
    @contextlib.contextmanager
    def running(cls, binary: str, accounts: int, delivery: Delivery = Delivery.LOCAL) -> Iterator["Mailnode"]:
        with tempfile.TemporaryDirectory() as directory, network(delivery) as flags:
            node = cls([binary, "--data", f"{directory}/data"], flags, Path(directory), delivery)
            try:
                node.wait_until_ready()
                node.switch(True)
                for account in range(accounts):
                    node.cli("account", "add", address(account), "--password-stdin", text=PASSWORD)
                yield node
            finally:
                node.stop()

    def spawn(self) -> subprocess.Popen[bytes]:
        flags = "--name n1 --hostname mx.bench.test --domain bench.test --bind 127.0.0.1 --ephemeral-ports"
        with (self.directory / "log").open("w") as log:
            return subprocess.Popen([*self.command, *flags.split(), *self.flags], stdout=log, stderr=log)

    def wait_until_ready(self) -> None:
        listeners = self.directory / "data/listeners.json"

        def is_ready() -> bool:
            if self.process.poll() is not None:
                raise SystemExit((self.directory / "log").read_text())
            status = subprocess.run([*self.command, "status"], capture_output=True, check=False)
            return status.returncode == 0 and listeners.exists()

        wait_for("the node to start", is_ready, 0.2)
        for listener in json.loads(listeners.read_text())["listeners"]:
            self.ports[listener["name"]] = int(listener["address"].rpartition(":")[2])

    def stop(self) -> None:
        self.folders, self.smtp = {}, None
        self.process.terminate()
        self.process.wait()

    def restart(self) -> None:
        self.stop()
        (self.directory / "data/listeners.json").unlink(missing_ok=True)
        self.process = self.spawn()
        self.wait_until_ready()

    def cli(self, *arguments: str, text: str = "") -> str:
        done = subprocess.run([*self.command, *arguments], input=text, capture_output=True, text=True, check=False)
        if done.returncode:
            raise SystemExit(done.stderr)
        return done.stdout

    def status(self) -> Any:
        return json.loads(self.cli("spam", "status", "--json"))

    def switch(self, is_on: bool) -> None:
        self.cli("settings", "set", "spam-filter", str(is_on).lower())

    def send(self, message: Message, account: int) -> None:
        self.smtp = self.smtp or connect(self.ports["smtp"], self.delivery)
        data = message.path.read_bytes()
        sender = "corpus@sender.test" if self.delivery is Delivery.LOCAL else envelope_sender(data)
        self.smtp.sendmail(sender, address(account), data)

    def judge(self, message: Message, account: int = 0) -> Verdict:
        """A refused message counts as junked."""
        if account not in self.folders:
            self.folders[account] = [Folder(self.ports["imap"], account, name) for name in ("INBOX", "Junk")]
        try:
            self.send(message, account)
        except smtplib.SMTPDataError as error:
            if error.smtp_code < 500:
                raise
            self.smtp = None
            return Verdict(REFUSED_SCORE, True, f"refused: {error.smtp_error!r}")
        inbox, junk = self.folders[account]
        return wait_for(message.path.name, lambda: inbox.next_verdict() or junk.next_verdict(), 0.001)

    def learn(self, messages: list[Message], account: int = 0) -> None:
        for is_spam, flag in ((False, "--ham"), (True, "--spam")):
            if paths := [str(message.path) for message in messages if message.is_spam == is_spam]:
                self.cli("spam", "learn", "--account", address(account), flag, *paths)

    def junk_newest(self, account: int) -> None:
        """Moves the newest message of the inbox to Junk, as its reader would, and waits until that is learned."""
        inbox, junk = self.folders[account]
        before = self.status()["spam_samples"]
        inbox.imap.uid("MOVE", str(inbox.uid - 1), "Junk")
        wait_for("the move", junk.next_verdict, 0.01)
        wait_for("the move to be learned", lambda: self.status()["spam_samples"] > before, 0.1)

    def cpu_ms(self) -> float:
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) * 1000 / os.sysconf("SC_CLK_TCK")

    def peak_mb(self) -> float:
        """Without the pages of the binary."""
        sizes = dict(re.findall(r"(\w+):\s+(\d+) kB", Path(f"/proc/{self.process.pid}/status").read_text()))
        return (int(sizes["VmHWM"]) - int(sizes["RssFile"])) * 1024 / 1e6
