#!/usr/bin/env python3
"""Whether jobs cost in proportion to their input. Prints one line of JSON for each job, and fails if ten times the
input takes more than twelve times the node's processor time.

    bench/cost.py BINARY [--rounds 5] [--job NAME] [--size SMALLER]

Each size has a node of its own. Rounds alternate between the two after one to warm up, and their medians are compared.
"""

import argparse
import imaplib
import io
import json
import secrets
import smtplib
import statistics
import sys
import tempfile
import time
import zipfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from email.message import EmailMessage
from functools import partial
from pathlib import Path
from typing import Any

from dav import EVENTS_PER_IMPORT, ics
from harness.clients import Imap, Jmap
from harness.node import Node
from nodes import PASSWORD, USER, new_node

RATIO_MAX = 12
PAGE = 250
# Messages in each folder.
FOLDER = 200
DELIVERIES = 20
USING = ["core", "mail", "contacts", "sieve"]
SCRIPT = b'require ["extlists", "imap4flags"]; if address :list "from" ":addrbook:default" { addflag "known"; }'

# One round of a job, by its number.
Round = Callable[[int], None]


class Account:
    def __init__(self, node: Node) -> None:
        node.cli("account", "add", USER, "--password-stdin", text=PASSWORD)
        self.node, self.jmap = node, Jmap(node.ports["https"], USER, PASSWORD, USING)
        self.imap = imaplib.IMAP4("127.0.0.1", node.ports["imap"])
        self.imap.login(USER, PASSWORD)
        self.unmeasured_s = 0.0

    def call(self, method: str, **arguments: object) -> dict[str, Any]:
        result = self.jmap.call(method, **arguments)
        assert not result.get("notCreated") and not result.get("notUpdated"), result
        return dict(result)

    def add_contacts(self, count: int) -> None:
        for first in range(0, count, PAGE):
            self.call("ContactCard/set", create={f"c{number}": card(number) for number in range(first, first + PAGE)})

    def add_mail(self, count: int) -> None:
        with Imap(self.node.ports["imap"], USER, PASSWORD, has_tls=False) as imap:
            for first in range(0, count, FOLDER):
                # The names are not in the order of their creation.
                name, letters = str(first + 1)[::-1], map(letter, range(first, first + FOLDER))
                imap.command(f"CREATE {name}")
                imap.command(f"APPEND {name}" + "".join(f" {{{len(text)}+}}\r\n{text}" for text in letters))

    def add_events(self, count: int) -> None:
        for first in range(0, count, EVENTS_PER_IMPORT):
            text = ics(range(count)[first : first + EVENTS_PER_IMPORT])
            self.node.cli("import", "calendar", USER, "-", "--calendar", "calendar", text=text)

    def remove(self) -> None:
        self.node.cli("account", "remove", USER, "--wait")

    def undelete(self) -> None:
        self.node.cli("undelete", USER)
        with self.unmeasured():
            self.node.cli("account", "password", USER, "--password-stdin", text=PASSWORD)

    def cpu_seconds(self) -> float:
        # What clock_getcpuclockid(3) returns on Linux. /proc counts in steps of 10 ms.
        return time.clock_gettime((~self.node.process.pid << 3) | 2) - self.unmeasured_s

    @contextmanager
    def unmeasured(self) -> Iterator[None]:
        before = self.cpu_seconds()
        yield
        self.unmeasured_s += self.cpu_seconds() - before

    def seconds_of(self, run: Round, number: int) -> float:
        # The node may have closed the connection while the other one worked.
        self.jmap = Jmap(self.node.ports["https"], USER, PASSWORD, USING)
        before = self.cpu_seconds()
        run(number)
        return self.cpu_seconds() - before


# Gives an account so many things.
Fill = Callable[[Account, int], None]


def letter(number: int) -> str:
    """Four in a row are a thread."""
    thread = number // 4
    header = f"Message-ID: <{number}@x.test>\r\nReferences: <{4 * thread}@x.test>\r\nSubject: {thread}\r\n"
    return f"{header}From: p@x.test\r\n\r\n" + f"line of letter {number}\r\n" * 60


def card(number: int) -> dict[str, object]:
    name = {"components": [{"kind": "surname", "value": f"Person {number}"}]}
    return {"name": name, "emails": {"1": {"address": f"p{number}@x.test"}}}


def zip_of_attachments(account: Account, size: int) -> Round:
    message = EmailMessage()
    message["Subject"] = "files"
    for number in range(size):
        message.add_attachment(bytes(2000), "application", "octet-stream", filename=f"{number}.bin")
    assert account.imap.append("INBOX", "", "", message.as_bytes())[0] == "OK"
    path = f"/message/{account.jmap.account}/{account.call('Email/query')['ids'][0]}/attachments.zip"

    def run(_: int) -> None:
        assert len(zipfile.ZipFile(io.BytesIO(account.jmap.request(path))).namelist()) == size

    return run


def setacl_on_each_folder(account: Account, size: int) -> Round:
    account.node.cli("account", "add", "bob@bench.test", "--password-stdin", text=PASSWORD)
    for folder in range(size):
        assert account.imap.create(f"f{folder}")[0] == "OK"

    def run(number: int) -> None:
        for folder in range(size):
            assert account.imap.setacl(f"f{folder}", "bob@bench.test", "lrs" if number % 2 else "lr")[0] == "OK"

    return run


def sorted_contacts_in_pages(account: Account, size: int) -> Round:
    account.add_contacts(size)
    changed = account.call("ContactCard/query", limit=1)["ids"][0]

    def run(number: int) -> None:
        # Keeps the round from using the order of the last one.
        account.call("ContactCard/set", update={changed: {"prodId": str(number)}})
        for position in range(0, size, PAGE):
            page = account.call("ContactCard/query", sort=[{"property": "name/surname"}], position=position, limit=PAGE)
            assert len(account.call("ContactCard/get", ids=page["ids"])["list"]) == PAGE

    return run


def deliveries_with_addrbook(account: Account, size: int) -> Round:
    account.add_contacts(size)
    blob = json.loads(account.jmap.request(f"/jmap/upload/{account.jmap.account}", SCRIPT))["blobId"]
    account.call("SieveScript/set", create={"s": {"name": "s", "blobId": blob}}, onSuccessActivateScript="#s")

    def run(number: int) -> None:
        with smtplib.SMTP("127.0.0.1", account.node.ports["smtp"], "x.test") as smtp:
            for at in range(DELIVERIES):
                sender = f"p{at}@x.test" if at % 2 else "stranger@x.test"
                smtp.sendmail(sender, USER, f"From: {sender}\r\nSubject: {number} {at}\r\n\r\ntext\r\n")
        known = account.call("Email/query", filter={"hasKeyword": "known"}, calculateTotal=True)
        assert known["total"] == (number + 1) * DELIVERIES // 2, known

    return run


def removal(fill: Fill, account: Account, size: int) -> Round:
    fill(account, size)

    def run(_: int) -> None:
        account.remove()
        with account.unmeasured():
            account.undelete()

    return run


def undelete(fill: Fill, account: Account, size: int) -> Round:
    fill(account, size)

    def run(_: int) -> None:
        with account.unmeasured():
            account.remove()
        account.undelete()

    return run


def restore(fill: Fill, account: Account, size: int) -> Round:
    fill(account, size)
    node = account.node
    key, target = Path(f"{node.data}.key"), f"{node.data}.backup"
    key.write_text(secrets.token_hex(32))
    for arguments in (["set", target, "--key-file", str(key)], ["now"], ["off"]):
        node.cli("backup", *arguments)

    def run(_: int) -> None:
        with account.unmeasured():
            account.remove()
        report = node.listing("restore", target, "--key-file", str(key), "--account", USER)
        assert report["messages"] + report["events"] == size, report

    return run


# Each with its smaller size. Ten times that is near the job's limit, unless that would take minutes.
JOBS: dict[str, tuple[Callable[[Account, int], Round], int]] = {
    "zip": (zip_of_attachments, 99),
    "setacl": (setacl_on_each_folder, 200),
    "contacts": (sorted_contacts_in_pages, 2000),
    "addrbook": (deliveries_with_addrbook, 2000),
    "remove-mail": (partial(removal, Account.add_mail), 4000),
    "remove-events": (partial(removal, Account.add_events), 4000),
    "undelete-mail": (partial(undelete, Account.add_mail), 4000),
    "undelete-events": (partial(undelete, Account.add_events), 4000),
    "restore-mail": (partial(restore, Account.add_mail), 4000),
    "restore-events": (partial(restore, Account.add_events), 4000),
}


@contextmanager
def new_account(binary: str, number: int) -> Iterator[Account]:
    flags = ["--spam-filter=false", "--search-index=false"]
    with tempfile.TemporaryDirectory() as directory, new_node(binary, directory, number, *flags) as node:
        yield Account(node)


def measure(binary: str, job: str, rounds: int, size: int | None) -> float:
    prepare, size = JOBS[job][0], size or JOBS[job][1]
    with new_account(binary, 1) as small, new_account(binary, 2) as large:
        sides = [(small, prepare(small, size)), (large, prepare(large, 10 * size))]
        times = [[account.seconds_of(run, number) for account, run in sides] for number in range(rounds + 1)]
    medians = [statistics.median(pair[side] for pair in times[1:]) for side in (0, 1)]
    ratio, cpu_ms = medians[1] / medians[0], [round(median * 1000, 1) for median in medians]
    print(json.dumps({"job": job, "sizes": [size, 10 * size], "cpu_ms": cpu_ms, "ratio": round(ratio, 1)}), flush=True)
    return ratio


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--job", choices=JOBS, action="append")
    parser.add_argument("--size", type=int)
    given = parser.parse_args()
    return int(max(measure(given.binary, job, given.rounds, given.size) for job in given.job or JOBS) > RATIO_MAX)


if __name__ == "__main__":
    sys.exit(main())
