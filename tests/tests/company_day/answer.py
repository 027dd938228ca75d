"""Ann answers and forwards the other messages as a JMAP client does, and writes one by submission."""

import re
import smtplib

from company import ANN, PASSWORD, PATIENCE_SECONDS, Jmap, address, check_each, load

ARCHIVE = [{"email": "archive@outside.example"}]
PROPERTIES = ["blobId", "subject", "from", "messageId", "references", "preview", "attachments", "htmlBody"]


def connect(node):
    jmap = Jmap(node, ANN)
    [sent] = jmap.call("Mailbox/query", filter={"role": "sent"})["ids"]
    return jmap, sent, jmap.call("Identity/get", ids=None)["list"][0]["id"]


def draft(sent, text, **fields):
    body = {"textBody": [{"partId": "1", "type": "text/plain"}], "bodyValues": {"1": {"value": text}}}
    return {"mailboxIds": {sent: True}, "from": [{"email": ANN}], **body, **fields}


def usable(ids):
    """Email/get returns ids as they were written, and Email/set takes well-formed ones only."""
    return [one for one in ids or [] if re.fullmatch(r"[!-;=?-~]{1,890}", one)]


def answer_and_forward(client, letter):
    jmap, sent, identity = client
    [original] = jmap.call("Email/get", ids=[letter["id"]], properties=PROPERTIES)["list"]
    subject, quote, ids = original["subject"] or "", f"\n\n> {original['preview']}\n", usable(original["messageId"])
    name = original["from"][0]["name"] if original["from"] else None
    reply = draft(sent, f"answer-to-{letter['number']} {quote}", subject=f"Re: {subject}", inReplyTo=ids or None)
    reply.update(to=[{"name": name, "email": letter["sender"]}], references=usable(original["references"]) + ids or None)
    offered = original["attachments"] + [part for part in original["htmlBody"] if not part["type"].startswith("text/")]
    files = {part["blobId"]: {key: part[key] for key in ("blobId", "type", "name")} for part in offered}
    attachments = [*files.values(), {"blobId": original["blobId"], "type": "message/rfc822"}]
    forward = draft(sent, f"forward-of-{letter['number']} {quote}", subject=f"Fwd: {subject}")
    forward.update(to=ARCHIVE, attachments=attachments)
    created = jmap.call("Email/set", create={"reply": reply, "forward": forward})["created"]
    submissions = {key: {"emailId": made["id"], "identityId": identity} for key, made in created.items()}
    jmap.call("EmailSubmission/set", create=submissions)


others = [letter for letter in load("letters") if not letter["name"].startswith("own/") or letter["number"] % 4]
check_each(others, answer_and_forward, connect)

with smtplib.SMTP(*address(1, "submission"), "laptop.example.org", PATIENCE_SECONDS) as session:
    session.login(ANN, PASSWORD)
    report = f"From: {ANN}\r\nTo: redirector@example.org\r\nSubject: Report\r\n\r\nreport-of-0 {'word ' * 1000}\r\n"
    session.sendmail(ANN, ["redirector@example.org"], report)
