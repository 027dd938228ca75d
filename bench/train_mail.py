"""The part of `bench/train.py` with mail as programs write it: checked, signed and relayed, then searched and read."""

import imaplib
import random
import smtplib
from collections.abc import Iterator
from email.message import EmailMessage
from email.policy import SMTP
from pathlib import Path

from harness.clients import TLS, Jmap
from harness.node import Node
from harness.waiting import wait_for
from nodes import PASSWORD, USER, wait_for_index
from spam_forms import bulk_html
from spam_network import Delivery, connect, envelope_sender
from spam_node import PASSWORD as SENDER_PASSWORD
from spam_node import Mailnode, address
from spam_recent import WRITTEN_FILES, read_written

BENCH = Path(__file__).resolve().parent
DOCUMENTS = sorted((BENCH.parent / "fuzz/corpus/documents").iterdir())
# An alias of USER, in a domain that is foreign to the sending node.
RECIPIENT = "ann@far.test"
ENCODINGS = [("utf-8", "8bit"), ("utf-8", "quoted-printable"), ("utf-8", "base64"), ("cp1252", "quoted-printable")]
# It has no key, but the body is hashed.
SIGNATURE = b"DKIM-Signature: v=1; a=rsa-sha256; c=relaxed/relaxed; d=x.test; s=s; h=from:subject; bh=AAAA; b=AAAA\r\n"
SEARCHES = ['TEXT "account"', 'BODY "thank you"', 'BODY "invoice"', 'TEXT "zq"', 'FROM "mail"', "UNSEEN LARGER 9000"]


def letters() -> Iterator[EmailMessage]:
    dice = random.Random(0)
    written = [each for kind in WRITTEN_FILES for each in read_written(BENCH / "mail/tuning", kind)]
    for each in written:
        quoted = "\n\n".join(other["text"] for other in dice.choices(written, k=dice.choice([0, 5, 50])))
        text, (charset, encoding) = f"{each['text']}\n\n{quoted}", dice.choice(ENCODINGS)
        text = text.encode(charset, "replace").decode(charset)
        letter = EmailMessage(SMTP)
        letter["From"], letter["To"], letter["Subject"] = each["from"], RECIPIENT, each["subject"]
        letter.set_content(text, charset=charset, cte=encoding)
        if dice.random() < 0.5:
            letter.add_alternative(bulk_html(text, "x.test"), "html", charset=charset, cte="quoted-printable")
        if dice.random() < 0.2:
            content = dice.choice([dice.randbytes(300_000), dice.choice(DOCUMENTS).read_bytes()])
            letter.add_attachment(content, "application", "octet-stream", filename="attached")
        yield letter


def receive(node: Mailnode, mail: list[EmailMessage]) -> None:
    """From a public address, so that the sender is checked. Half way, the spam filter learns."""
    halves = (mail[::2], mail[1::2])
    with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as imap:
        imap.login(address(0), SENDER_PASSWORD)
        for half in halves:
            for data in map(bytes, half):
                with connect(node.ports["smtp"], Delivery.AUTHENTICATED) as smtp:
                    smtp.sendmail(envelope_sender(data), address(0), SIGNATURE + data)
            imap.select()
            assert imap.copy("1:40", "Junk")[0] == imap.copy("41:120", "Archive")[0] == "OK"


def submit(sender: Mailnode, node: Node, mail: list[EmailMessage]) -> None:
    node.cli("domain", "add", RECIPIENT.partition("@")[2])
    node.cli("alias", "add", RECIPIENT, USER)
    sender.cli("route", "add", f"{RECIPIENT}={node.addresses['smtp']}")
    with smtplib.SMTP("127.0.0.1", sender.ports["smtp"]) as smtp:
        smtp.login(address(0), SENDER_PASSWORD)
        for letter in mail:
            letter.replace_header("From", address(0))
            smtp.send_message(letter)
    wait_for("the queue to empty", lambda: sender.cli("queue", "list", "--json").strip() == "[]", 1)


def read(node: Node, count: int) -> None:
    wait_for_index(node)
    with imaplib.IMAP4_SSL("127.0.0.1", node.ports["imaps"], ssl_context=TLS) as imap:
        imap.login(USER, PASSWORD)
        assert imap.select()[1] == [b"%d" % count]
        for search in SEARCHES:
            assert imap.search(None, search)[0] == "OK"
        assert imap.fetch("1:*", "(BODYSTRUCTURE PREVIEW BODY.PEEK[1] BODY[])")[0] == "OK"
    jmap = Jmap(node.ports["https"], USER, PASSWORD)
    for position in range(0, count, 20):
        ids = jmap.call("Email/query", position=position, limit=20)["ids"]
        jmap.call("Email/get", ids=ids, fetchAllBodyValues=True)
        jmap.call("SearchSnippet/get", emailIds=ids, filter={"text": "account"})


def varied_mail(binary: str, node: Node) -> None:
    """USER must exist on `node`, with an empty inbox."""
    mail = list(letters())
    with Mailnode.running(binary, 1, Delivery.AUTHENTICATED) as sender:
        receive(sender, mail)
        submit(sender, node, mail)
    read(node, len(mail))
