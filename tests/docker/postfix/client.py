"""SMTP and IMAP against whichever server has the ports. Users log in without a domain, as in Roundcube.

    client.py send SOURCE SENDER RECIPIENT SUBJECT     from this address of the machine, without a login
    client.py is-rejected SOURCE SENDER RECIPIENT
    client.py has USER SUBJECT [PATTERN...]            exactly one message in INBOX has the subject, and it matches
    client.py list USER                                all that a mail program caches
    client.py arrange USER                             makes folders, flags and a gap in the UIDs
    client.py refuses USER PASSWORD [HOST]
"""

import hashlib
import imaplib
import re
import smtplib
import socket
import sys
from email.utils import formatdate, make_msgid

socket.setdefaulttimeout(60)


def smtp(source):
    return smtplib.SMTP(source, 25, local_hostname="mx.remote.test", source_address=(source, 0))


def send(source, sender, recipient, subject):
    header = f"From: {sender}\r\nTo: {recipient}\r\nSubject: {subject}\r\n"
    header += f"Date: {formatdate()}\r\nMessage-ID: {make_msgid(domain='remote.test')}\r\n"
    with smtp(source) as client:
        client.sendmail(sender, [recipient], f"{header}\r\ntext of {subject}\r\n.dot\r\n")


def is_rejected(source, sender, recipient):
    with smtp(source) as client:
        client.ehlo()
        assert client.mail(sender)[0] == 250
        reply = client.rcpt(recipient)
        assert reply[0] // 100 == 5, reply


def ok(response):
    assert response[0] == "OK", response
    return response[1]


def log_in(user):
    client = imaplib.IMAP4("localhost")
    client.login(user, f"password of {user}")
    return client


def has(user, subject, *patterns):
    client = log_in(user)
    ok(client.select("INBOX", readonly=True))
    uids = ok(client.uid("SEARCH", "SUBJECT", f'"{subject}"'))[0].split()
    assert len(uids) == 1, f"{len(uids)} messages have the subject {subject}"
    message = ok(client.uid("FETCH", uids[0], "BODY.PEEK[]"))[0][1].decode()
    for pattern in patterns:
        assert re.search(pattern, message), f"no {pattern!r} in\n{message}"


def list_all(user):
    """Leaves out empty folders: each server creates its own Drafts, Junk and Trash."""
    client = log_in(user)
    subscribed = (line.decode().split(" ")[-1].strip('"').replace("/", ".") for line in ok(client.lsub()) if line)
    for folder in sorted(name for name in subscribed if name.startswith("Work")):
        print(user, "subscribes to", folder)
    lines = [line.decode() for line in ok(client.list()) if b"Noselect" not in line]
    for folder in sorted(line.split(" ")[-1].strip('"') for line in lines):
        if ok(client.select(folder, readonly=True)) == [b"0"]:
            continue
        validity = client.response("UIDVALIDITY")[1][0].decode()
        for uid in ok(client.uid("SEARCH", "ALL"))[0].decode().split():
            facts = ok(client.uid("FETCH", uid, "(FLAGS INTERNALDATE)"))[0]
            flags = sorted(set(imaplib.ParseFlags(facts)) - {b"\\Recent"})
            digest = hashlib.sha256(ok(client.uid("FETCH", uid, "BODY.PEEK[]"))[0][1]).hexdigest()[:16]
            # Dovecot's separator is a dot.
            print(user, folder.replace("/", "."), validity, uid, flags, imaplib.Internaldate2tuple(facts)[:6], digest)


def arrange(user):
    client = log_in(user)
    for folder in ["Sent", "Work", "Work.Projects"]:
        ok(client.create(folder))
        ok(client.subscribe(folder))
    ok(client.select("INBOX"))
    ok(client.uid("STORE", "1", "+FLAGS", r"(\Seen \Answered)"))
    ok(client.uid("STORE", "2:3", "+FLAGS", r"(\Flagged $Forwarded urgent)"))
    ok(client.uid("MOVE", "2", "Work.Projects"))
    client.logout()


def refuses(user, password, host="localhost"):
    client = imaplib.IMAP4_SSL(host)
    try:
        client.authenticate("PLAIN", lambda _: f"\0{user}\0{password}")
    except imaplib.IMAP4.error as error:
        assert "AUTHENTICATIONFAILED" in str(error), error
    else:
        sys.exit(f"{user} has logged in with {password}")


VERBS = {"send": send, "is-rejected": is_rejected, "has": has, "list": list_all, "arrange": arrange, "refuses": refuses}
VERBS[sys.argv[1]](*sys.argv[2:])
