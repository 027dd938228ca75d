"""Delivers the mail of one shift (argument: 0, 1 or 2) as a mail host does: it tries the next node when one is gone or
defers. Any other refusal fails the day. Each acceptance is a line of `accepted.jsonl`."""

import json
import smtplib
import sys
from pathlib import Path

from company import (
    ANN,
    NODES,
    Sender,
    check_each,
    content_of,
    load,
    until,
    wait_for_the_queue,
)

SHIFT = int(sys.argv[1])


class Host:
    def __init__(self, node):
        self.node, self.session = node, None

    def attempt(self, letter, record):
        try:
            self.session = self.session or Sender(self.node)
            expect(self.session.mail(letter["sender"], ["BODY=8BITMIME"]))
            for recipient in (ANN, f"{letter['colleague']}@example.org"):
                expect(self.session.rcpt(recipient))
            # Without a 250 the sender cannot know whether the message was stored (RFC 1047).
            record["copies_max"] += 1
            expect(self.session.data(content_of(letter)))
            return True
        except OSError as error:
            is_deferred = getattr(error, "smtp_code", 400) < 500
            assert SHIFT == 1 and is_deferred, f"refused although no node is being killed: {error!r}"
            self.node, self.session = (self.node + 1) % len(NODES), None
            record["failures"] += 1
            return False


def expect(reply):
    if reply[0] != 250:
        raise smtplib.SMTPResponseException(*reply)


def deliver(host, letter):
    if SHIFT == 1 and letter in letters[-len(NODES) :]:
        until("a node is killed, so that its sender has mail left", Path("killed").exists)
    record = {"number": letter["number"], "copies_max": 0, "failures": 0}
    until("a node accepts it", lambda: host.attempt(letter, record))
    failures.append(record["failures"])
    with open("accepted.jsonl", "a") as accepted:
        accepted.write(json.dumps(record) + "\n")


letters, failures = [letter for letter in load("letters") if letter["shift"] == SHIFT], []
check_each(letters, deliver, Host)
if SHIFT == 0:
    wait_for_the_queue()
print(len(failures), "accepted,", sum(failures), "attempts failed")
