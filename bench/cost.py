#!/usr/bin/env python3
"""Whether jobs cost in proportion to their input. Prints one line of JSON for each job, and fails if ten times the
input takes more than twelve times the node's processor time.

    bench/cost.py BINARY [--rounds 5] [--job NAME]

Each size has a node of its own. Rounds alternate between the two after one to warm up, and their medians are compared.
"""

import argparse
import imaplib
import io
import json
import smtplib
import statistics
import sys
import tempfile
import time
import zipfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from email.message import EmailMessage
from typing import Any

from harness.clients import Jmap
from harness.node import Node
from nodes import PASSWORD, USER, new_node

RATIO_MAX = 12
PAGE = 250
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

    def call(self, method: str, **arguments: object) -> dict[str, Any]:
        result = self.jmap.call(method, **arguments)
        assert not result.get("notCreated") and not result.get("notUpdated"), result
        return dict(result)

    def add_contacts(self, count: int) -> None:
        for first in range(0, count, PAGE):
            self.call("ContactCard/set", create={f"c{number}": card(number) for number in range(first, first + PAGE)})

    def seconds_of(self, run: Round, number: int) -> float:
        # The node may have closed the connection while the other one worked.
        self.jmap = Jmap(self.node.ports["https"], USER, PASSWORD, USING)
        # What clock_getcpuclockid(3) returns on Linux. /proc counts in steps of 10 ms.
        clock = (~self.node.process.pid << 3) | 2
        before = time.clock_gettime(clock)
        run(number)
        return time.clock_gettime(clock) - before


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


# Each with its smaller size. The larger ones are near the limits, except that of the folders, which would take minutes.
JOBS = {
    "zip": (zip_of_attachments, 99),
    "setacl": (setacl_on_each_folder, 200),
    "contacts": (sorted_contacts_in_pages, 2000),
    "addrbook": (deliveries_with_addrbook, 2000),
}


@contextmanager
def new_account(binary: str, number: int) -> Iterator[Account]:
    flags = ["--spam-filter=false", "--search-index=false"]
    with tempfile.TemporaryDirectory() as directory, new_node(binary, directory, number, *flags) as node:
        yield Account(node)


def measure(binary: str, job: str, rounds: int) -> float:
    prepare, size = JOBS[job]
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
    given = parser.parse_args()
    return int(max(measure(given.binary, job, given.rounds) for job in given.job or JOBS) > RATIO_MAX)


if __name__ == "__main__":
    sys.exit(main())
