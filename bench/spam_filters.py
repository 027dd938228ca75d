"""What `bench/spam.py` asks of a filter, and the peers: bogofilter and SpamAssassin."""

import contextlib
import email.utils
import os
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple, Protocol

from spam_corpus import Message, arrival_time
from spam_network import HOST, HOST_ADDRESS, envelope_sender
from spam_recent import RECIPIENT

# Instead of 200, which the recent mail would never reach. A node needs as many.
BAYES_SAMPLES_MIN = 25
SPAMASSASSIN_SETTINGS = f"""\
bayes_auto_learn 0
bayes_auto_expire 0
bayes_min_ham_num {BAYES_SAMPLES_MIN}
bayes_min_spam_num {BAYES_SAMPLES_MIN}
dns_available no
trusted_networks 192.0.2.1
util_rb_tld example test
"""
TRACE = """\
Return-Path: <{sender}>
Received: from {host} ({host} [{address}])
\tby mx.bench.test (Postfix) with ESMTPS id 4XKq1v2Lz9
\tfor <{recipient}>; {date}
Received: by {host} with SMTP id 5b1f17b1804b1
\tfor <{recipient}>; {date}
"""


class Verdict(NamedTuple):
    score: float
    is_spam: bool
    reasons: str = ""
    passed_dmarc: bool = False


class Filter(Protocol):
    def judge(self, message: Message) -> Verdict: ...

    def learn(self, messages: list[Message]) -> None: ...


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


class SpamAssassin:
    """With the installed rules and local tests only. It sees a message as an MTA would hand it over."""

    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        self.process = process

    @classmethod
    @contextlib.contextmanager
    def running(cls, free_mail: list[str]) -> Iterator["SpamAssassin"]:
        """`free_mail` has the invented domains that stand for providers which its rules know."""
        with tempfile.TemporaryDirectory() as directory:
            settings = SPAMASSASSIN_SETTINGS + f"bayes_path {directory}/bayes\n"
            settings += "".join(f"freemail_domains {domain}\n" for domain in free_mail)
            command = ["perl", str(Path(__file__).with_name("spam_assassin.pl")), directory, settings]
            environment = {**os.environ, "HOME": directory}
            with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment) as process:
                yield cls(process)

    def ask(self, action: str, message: Message) -> str:
        data = message.path.read_bytes()
        date = email.utils.formatdate(arrival_time(data))
        trace = TRACE.format(
            sender=envelope_sender(data), host=HOST, address=HOST_ADDRESS, recipient=RECIPIENT, date=date
        )
        data = trace.encode() + data.replace(b"\r\n", b"\n")
        assert self.process.stdin and self.process.stdout
        self.process.stdin.write(f"{action} {len(data)}\n".encode() + data)
        self.process.stdin.flush()
        if not (answer := self.process.stdout.readline()):
            raise SystemExit(f"SpamAssassin ended at {message.path.name}")
        return answer.decode().rstrip("\n")

    def judge(self, message: Message) -> Verdict:
        is_spam, score, rules = self.ask("judge", message).split(" ")
        return Verdict(float(score), is_spam == "1", rules)

    def learn(self, messages: list[Message]) -> None:
        for message in messages:
            self.ask("spam" if message.is_spam else "ham", message)
