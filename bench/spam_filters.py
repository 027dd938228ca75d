"""The two filters that `bench/spam.py` compares: a node, driven by SMTP, IMAP and its command line, and bogofilter."""

import contextlib
import imaplib
import os
import re
import smtplib
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from jmap_bench import Node

PASSWORD = "a password for the benchmark"
DELIVERY_TIMEOUT_S = 60


class Message(NamedTuple):
    path: Path
    is_spam: bool


class Verdict(NamedTuple):
    score: float
    is_spam: bool


class Bogofilter:
    """With its default settings; "unsure" counts as ham."""

    def __init__(self, directory: str) -> None:
        self.command = ["bogofilter", "-C", "-d", directory]
        subprocess.run(["bogoutil", "-l", f"{directory}/wordlist.db"], input=b".MSG_COUNT 0 0\n", check=True)

    def judge(self, message: Message) -> Verdict:
        done = subprocess.run([*self.command, "-TT", "-I", message.path], stdout=subprocess.PIPE, check=False)
        return Verdict(float(done.stdout), done.returncode == 0)

    def learn(self, messages: list[Message]) -> None:
        for message in messages:
            subprocess.run([*self.command, "-s" if message.is_spam else "-n", "-I", message.path], check=True)


class Folder:
    """Reads the verdicts of new messages, and leaves them unseen."""

    def __init__(self, port: int, account: int, name: str) -> None:
        self.imap, self.uid, self.name = imaplib.IMAP4("127.0.0.1", port), 1, name
        self.imap.login(address(account), PASSWORD)
        self.imap.select(name, readonly=True)

    def next_verdict(self) -> Verdict | None:
        self.imap.noop()
        found = self.imap.uid("FETCH", str(self.uid), "(BODY.PEEK[HEADER.FIELDS (X-Junk-Score)])")[1][0]
        if not found:
            return None
        self.uid += 1
        return Verdict(float(found[1].split()[2]), self.name == "Junk")


class Mailnode:
    def __init__(self, binary: str, directory: str) -> None:
        self.binary, self.directory = binary, directory
        self.node = Node(binary, directory, 1)
        self.folders: dict[int, list[Folder]] = {}
        self.smtp: smtplib.SMTP | None = None

    @classmethod
    @contextlib.contextmanager
    def running(cls, binary: str, accounts: int) -> Iterator["Mailnode"]:
        with tempfile.TemporaryDirectory() as directory:
            node = cls(binary, directory)
            try:
                node.switch(True)
                for account in range(accounts):
                    node.cli("account", "add", address(account), "--password-stdin", text=PASSWORD)
                yield node
            finally:
                node.stop()

    def stop(self) -> None:
        self.folders, self.smtp = {}, None
        self.node.process.terminate()
        self.node.process.wait()

    def restart(self) -> None:
        self.stop()
        self.node = Node(self.binary, self.directory, 1)

    def cli(self, *arguments: str, text: str = "") -> str:
        try:
            return str(self.node.cli(*arguments, text=text))
        except subprocess.CalledProcessError as error:
            raise SystemExit(error.stderr) from error

    def switch(self, is_on: bool) -> None:
        self.cli("settings", "set", "spam-filter", str(is_on).lower())

    def send(self, message: Message, account: int) -> None:
        self.smtp = self.smtp or smtplib.SMTP("127.0.0.1", self.node.port(25), "sender.test")
        self.smtp.sendmail("corpus@sender.test", address(account), message.path.read_bytes())

    def judge(self, message: Message, account: int = 0) -> Verdict:
        if account not in self.folders:
            self.folders[account] = [Folder(self.node.port(143), account, name) for name in ("INBOX", "Junk")]
        self.send(message, account)
        deadline = time.monotonic() + DELIVERY_TIMEOUT_S
        while time.monotonic() < deadline:
            for folder in self.folders[account]:
                if verdict := folder.next_verdict():
                    return verdict
        raise TimeoutError(f"{message.path} was not delivered")

    def learn(self, messages: list[Message], account: int = 0) -> None:
        for is_spam, flag in ((False, "--ham"), (True, "--spam")):
            if paths := [str(message.path) for message in messages if message.is_spam == is_spam]:
                self.cli("spam", "learn", "--account", address(account), flag, *paths)

    def cpu_ms(self) -> float:
        fields = Path(f"/proc/{self.node.process.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) * 1000 / os.sysconf("SC_CLK_TCK")

    def peak_mb(self) -> float:
        """Without the pages of the binary."""
        sizes = dict(re.findall(r"(\w+):\s+(\d+) kB", Path(f"/proc/{self.node.process.pid}/status").read_text()))
        return (int(sizes["VmHWM"]) - int(sizes["RssFile"])) * 1024 / 1e6


def address(account: int) -> str:
    return f"user{account}@bench.test"
