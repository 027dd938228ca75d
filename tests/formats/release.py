#!/usr/bin/env python3
"""A full data directory for each released format, and the check that a later binary finds all of it.

  release.py make BINARY FORMAT    fills a node of that release and writes release-FORMAT.tar.xz beside this file
  release.py check BINARY FORMAT   opens that archive with BINARY

The archive holds the data directory and expected.json: the generated secrets, and what the release itself showed
through its protocols and commands. An archive of a released format is never replaced. Needs openssl.
"""

import base64
import hashlib
import hmac
import http.client
import http.server
import imaplib
import json
import os
import re
import shutil
import smtplib
import socket
import ssl
import subprocess
import sys
import tarfile
import tempfile
import threading
import time
import tomllib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

from harness import node as harness_node
from harness.clients import TLS
from harness.resolver import Resolver
from harness.sink import Mail, Sink
from harness.waiting import wait_for

HOST = "mail.example.org"
ANN, BEN, ODD = "ann@example.org", "ben@example.org", '"odd two"@example.org'
IMPORTED, DISABLED, GUARDED = "imported@example.org", "disabled@example.org", "guarded@example.org"
PASSWORD = "correct-horse-battery"
SCRIPT = 'require "fileinto"; if header :contains "subject" "invoice" { fileinto "Projects/2026"; }\r\n'
GLOBAL_SCRIPT = 'require "fileinto"; if header :contains "subject" "lottery" { fileinto "Junk"; stop; }\n'
TIMEOUT_SECONDS = 120
SOURCES = {
    "pam": "--sync-interval 0",
    "ldap": "--sync-interval 0 --url ldaps://127.0.0.1:9 --base-dn dc=example --bind-dn cn=mail --outage-grace 8h",
    "oidc": "--issuer https://127.0.0.1:9 --client-id mail --create-accounts",
}
CALENDAR, BOOK = f"/dav/calendars/{ANN}/work/", f"/dav/addressbooks/{ANN}/contacts/"
REMINDER = {"until": "2099-01-01T08:00:00Z"}
AMY = "amy@new.example"
LOGO = base64.b64decode(
    "iVBORw0KGgoAAAANSUhEUgAAAAMAAAACCAIAAAASFvFNAAAAEElEQVR42mNsYIACJhiDAQAJvACESWjS7AAAAABJRU5ErkJggg=="
)
SETTINGS_OF_FORMAT_20 = {
    "relay-spf": "include:spf.example.net",
    "relay-provider": "relay.example:587=ses",
    "dkim-sign": "relay.example:587=rsa",
    # Points in dnsbl need it.
    "junk-score": "50",
    "dnsbl": "allow.example:2-3=-2",
}


class Node(harness_node.Node):
    """A running node, seen from outside."""

    def __init__(self, binary: str, work: Path, flags: list[str], relayed: list[Mail]) -> None:
        super().__init__(binary, work / "data", "--hostname", HOST, "--name", "one", *flags, cwd=work, banner="imaps")
        self.work, self.relayed = work, relayed

    def has_relayed(self, text: bytes) -> bool:
        return any(text in mail.data for mail in self.relayed)

    def imap(self, user: str, password: str = PASSWORD) -> imaplib.IMAP4:
        imap = imaplib.IMAP4_SSL("127.0.0.1", self.ports["imaps"], ssl_context=TLS, timeout=TIMEOUT_SECONDS)
        imap.login('"' + user.replace('"', '\\"') + '"', password)
        return imap

    def deliver(self, recipient: str, text: bytes) -> None:
        with smtplib.SMTP("127.0.0.1", self.ports["smtp"], "client.example.net", TIMEOUT_SECONDS) as smtp:
            smtp.sendmail("bob@example.net", [recipient], text)

    def submit(self, recipient: str, text: bytes) -> None:
        port = self.ports["submissions"]
        with smtplib.SMTP_SSL("127.0.0.1", port, "laptop", timeout=TIMEOUT_SECONDS, context=TLS) as smtp:
            smtp.login(ANN, PASSWORD)
            smtp.sendmail(ANN, [recipient], text)

    def http(self, path: str, body: Any = None, cookie: str = "") -> tuple[int, str, Any]:
        """The status, the cookie that was set, and the JSON of the response. Without a cookie ann's password is sent."""
        client = http.client.HTTPSConnection("127.0.0.1", self.ports["https"], context=TLS, timeout=TIMEOUT_SECONDS)
        login = {"Cookie": cookie} if cookie else {"Authorization": "Basic " + encode(f"{ANN}:{PASSWORD}".encode())}
        headers = {"Host": HOST, "Content-Type": "application/json", **login}
        client.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body), headers)
        response = client.getresponse()
        content = response.read()
        is_json = "json" in response.getheader("Content-Type", "")
        return response.status, response.getheader("Set-Cookie", "").split(";")[0], is_json and json.loads(content)

    def dav(self, method: str, path: str, body: str = "", media_type: str = "text/xml", user: str = ANN) -> str:
        """The body of a successful response. An empty `user` does not log in."""
        client = http.client.HTTPSConnection("127.0.0.1", self.ports["https"], context=TLS, timeout=TIMEOUT_SECONDS)
        login = {"Authorization": "Basic " + encode(f"{user}:{PASSWORD}".encode())} if user else {}
        depth = {"Depth": "1"} if method == "PROPFIND" else {}
        client.request(method, path, body.encode(), {"Host": HOST, "Content-Type": media_type, **login, **depth})
        response = client.getresponse()
        content = response.read().decode()
        assert response.status < 300, (method, path, response.status, content)
        return content

    def jmap(self, method: str, **arguments: Any) -> Any:
        session = self.http("/jmap/session")[2]
        account = session["primaryAccounts"]["urn:ietf:params:jmap:mail"]
        calls = [[method, {"accountId": account, **arguments}, "0"]]
        name, result, _ = self.http("/jmap/api", {"using": list(session["capabilities"]), "methodCalls": calls})[2][
            "methodResponses"
        ][0]
        assert name == method and not result.get("notCreated") and not result.get("notUpdated"), result
        return result

    def manage_sieve(self, *commands: str) -> str:
        """The responses to the commands, as ann."""
        with socket.create_connection(("127.0.0.1", self.ports["managesieve"]), TIMEOUT_SECONDS) as plain:
            sieve_response(plain, "")
            sieve_response(plain, "STARTTLS\r\n")
            with TLS.wrap_socket(plain) as secure:
                sieve_response(secure, "")
                login = encode(f"\0{ANN}\0{PASSWORD}".encode())
                sieve_response(secure, f'AUTHENTICATE "PLAIN" "{login}"\r\n')
                return "".join(sieve_response(secure, command + "\r\n") for command in commands)


def sieve_response(stream: socket.socket, command: str) -> str:
    stream.sendall(command.encode())
    text = ""
    while not (end := re.search(r"^(OK|NO|BYE).*\n", text, re.MULTILINE)):
        piece = stream.recv(65536)
        assert piece, text
        text += piece.decode()
    assert end[1] == "OK", text
    return text[: end.start()]


@contextmanager
def running(binary: str, work: Path, format: int, relay_accepts: bool, fetches_feeds: bool = False) -> Iterator[Node]:
    relayed: list[Mail] = []
    with Sink(relayed.append, defers=not relay_accepts) as relay, Resolver() as dns:
        flags = ["--relay", f"127.0.0.1:{relay.server_address[1]}", "--dns", dns.address]
        flags += ["--scram-sha1"] if format >= 9 else []
        flags += ["--push-networks", "127.0.0.1/32"] if fetches_feeds else []

        with Node(binary, work, flags, relayed) as node:
            try:
                yield node
                assert node.stop() == 0 and "panicked at" not in node.log.read_text()
            except BaseException:
                print(node.log.read_text()[-4000:], file=sys.stderr)
                raise


def wait_until(what: str, is_so: Callable[[], object]) -> None:
    wait_for(f"this: {what}", is_so, 0.05, TIMEOUT_SECONDS)


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


def url_encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def message(subject: str, lines: int = 1, author: str = "bob@example.net") -> bytes:
    """With 1,000 lines it is too large to be stored inside a log entry."""
    header = f"From: {author}\r\nSubject: {subject}\r\nMessage-ID: <{subject.replace(' ', '.')}@example.net>\r\n\r\n"
    return (header + ("x" * 60 + "\r\n") * lines + f"end of {subject}\r\n").encode()


def ok(response: tuple[str, list[Any]]) -> list[Any]:
    assert response[0] == "OK", response
    return response[1]


def openssl(*arguments: str, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *arguments], input=data, capture_output=True, check=True).stdout


def scram(node: Node, algorithm: str) -> None:
    """Logs ann in by SCRAM (RFC 5802)."""
    first = f"n={ANN},r=nonce-of-the-client"

    def respond(challenge: bytes) -> bytes:
        if not challenge:
            return f"n,,{first}".encode()
        if challenge.startswith(b"v="):
            return b""
        server = dict(field.split("=", 1) for field in challenge.decode().split(","))
        salted = hashlib.pbkdf2_hmac(algorithm, PASSWORD.encode(), base64.b64decode(server["s"]), int(server["i"]))
        key, last = hmac.digest(salted, b"Client Key", algorithm), f"c=biws,r={server['r']}"
        signed = f"{first},{challenge.decode()},{last}".encode()
        signature = hmac.digest(hashlib.new(algorithm, key).digest(), signed, algorithm)
        return f"{last},p={encode(bytes(a ^ b for a, b in zip(key, signature, strict=True)))}".encode()

    imap = imaplib.IMAP4_SSL("127.0.0.1", node.ports["imaps"], ssl_context=TLS, timeout=TIMEOUT_SECONDS)
    imap.authenticate("SCRAM-SHA-" + algorithm.removeprefix("sha"), respond)


def one_time_password(secret: str) -> str:
    """RFC 6238."""
    step = int(time.time() // 30).to_bytes(8, "big")
    digest = hmac.digest(base64.b32decode(secret + "=" * (-len(secret) % 8)), step, "sha1")
    return f"{int.from_bytes(digest[digest[-1] & 15 :][:4], 'big') % 2**31 % 10**6:06}"


def ceremony(kind: str, challenge: str, flags: int) -> tuple[bytes, bytes]:
    """The client data and the start of the authenticator data (WebAuthn sections 5.8.1 and 6.1)."""
    client = json.dumps({"type": f"webauthn.{kind}", "challenge": challenge, "origin": f"https://{HOST}"})
    return client.encode(), hashlib.sha256(HOST.encode()).digest() + bytes([flags, 0, 0, 0, 0])


def add_passkey(node: Node, cookie: str) -> dict[str, str]:
    key, credential = openssl("ecparam", "-name", "prime256v1", "-genkey", "-noout"), b"id-of-the-passkey"
    offer = node.http("/account/passkeys/offer", {"password": PASSWORD}, cookie)[2]
    client, authenticator = ceremony("create", offer["challenge"], 0x45)
    created = {
        "name": "laptop",
        "clientDataJSON": url_encode(client),
        "authenticatorData": url_encode(authenticator + bytes(16) + len(credential).to_bytes(2, "big") + credential),
        "publicKey": url_encode(openssl("pkey", "-pubout", "-outform", "DER", data=key)),
        "algorithm": -7,
    }
    response = node.http("/account/passkeys", created, cookie)
    assert response[0] < 300, response
    return {"key": key.decode(), "id": url_encode(credential), "userHandle": offer["user"]["id"]}


def use_passkey(node: Node, passkey: dict[str, str]) -> None:
    client, authenticator = ceremony("get", node.http("/login/passkey")[2]["challenge"], 0x05)
    key = node.work / "passkey.pem"
    key.write_text(passkey["key"])
    signature = openssl("dgst", "-sha256", "-sign", str(key), data=authenticator + hashlib.sha256(client).digest())
    parts = {"clientDataJSON": client, "authenticatorData": authenticator, "signature": signature}
    login = {"id": passkey["id"], "userHandle": passkey["userHandle"]} | {k: url_encode(v) for k, v in parts.items()}
    assert node.http("/login/passkey", login)[1], "the passkey logs in"


def fill_format_2(node: Node) -> None:
    node.cli("domain", "add", "shop.example")
    for account in ANN, BEN, ODD:
        node.cli("account", "add", account, "--password-stdin", text=PASSWORD)
    node.cli("alias", "add", "sales@example.org", ANN, BEN)
    node.cli("alias", "add", "away@example.org", "carl@example.net")
    node.cli("catch-all", "shop.example", BEN)
    for number in range(5):
        node.deliver(ANN, message(f"number {number}", 1000 if number == 4 else 1))
    for recipient in "sales@example.org", "any@shop.example":
        node.deliver(recipient, message("to an alias"))
    # Format 2 cannot deliver to this account.
    ok(node.imap(ODD).append("INBOX", "", "", message("to an odd name")))
    imap = node.imap(ANN)
    for folder in "Projects/2026", "Entw&APw-rfe", "Gone":
        ok(imap.create(folder))
    ok(imap.subscribe("Projects/2026"))
    ok(imap.unsubscribe("Junk"))
    ok(imap.append("Entw&APw-rfe", r"(\Draft $Label1)", '"01-Feb-2020 10:00:00 +0100"', message("draft")))
    ok(imap.select("INBOX"))
    ok(imap.store("1", "+FLAGS", r"(\Seen \Answered work)"))
    ok(imap.store("5", "+FLAGS", r"(\Flagged)"))
    for folder in "Archive", "Projects/2026", "Gone":
        ok(imap.copy("1,5", folder))
    ok(imap.store("3", "+FLAGS", r"(\Deleted)"))
    ok(imap.expunge())
    ok(imap.store("2", "+FLAGS", r"(\Deleted)"))
    ok(imap.delete("Gone"))
    node.submit("carl@example.net", message("queued small", 1, ANN))
    node.submit("carl@example.net", message("queued large", 1000, ANN))


def fill_format_11(node: Node) -> dict[str, Any]:
    salt = b"salt"
    foreign = "{SSHA}" + encode(hashlib.sha1(PASSWORD.encode() + salt).digest() + salt)
    accounts = [
        {"address": IMPORTED, "name": "Im Ported", "hash": foreign, "aliases": ["ip@example.org"]},
        {"address": DISABLED, "password": PASSWORD, "disabled": True},
        {"address": GUARDED, "password": PASSWORD},
    ]
    node.cli("account", "import", "-", text="\n".join(map(json.dumps, accounts)))
    node.cli("account", "share", BEN)
    node.cli("group", "add", "board", BEN, GUARDED)
    for scope, size in ("default", "5G"), ("shop.example", "1G"), (ANN, "50M"):
        node.cli("quota", "set", scope, size, "--messages", "1000")
    node.cli("queue", "limit", "example.com", "--connections", "3")
    (node.work / "global.sieve").write_text(GLOBAL_SCRIPT)
    node.cli("sieve", "global", "set", "before", "global.sieve")
    node.manage_sieve(
        f'PUTSCRIPT "sort" {{{len(SCRIPT)}+}}\r\n{SCRIPT}', 'PUTSCRIPT "spare" "keep;"', 'SETACTIVE "sort"'
    )
    imap = node.imap(ANN)
    ok(imap.setacl("Projects/2026", BEN, "lrs"))
    ok(imap.setacl("Archive", "$board", "lr"))
    ok(imap.xatom("SETMETADATA", 'Archive (/private/comment "old mail")'))
    ok(imap.append("Sent", "(" + " ".join(f"k{n}" for n in range(100)) + ")", "", message("many keywords")))
    book = node.jmap("AddressBook/get")["list"][0]["id"]
    card = {"addressBookIds": {book: True}, "name": {"full": "Carl"}, "emails": {"e": {"address": "carl@example.net"}}}
    node.jmap("ContactCard/set", create={"c": card})
    node.jmap("Identity/set", create={"i": {"name": "Sales", "email": "sales@example.org", "textSignature": "Ann"}})
    node.jmap("VacationResponse/set", update={"singleton": {"subject": "Away", "textBody": "Back soon"}})
    node.submit("held@example.net", message("held", 1, ANN))
    node.cli("queue", "hold", next(item["id"] for item in node.listing("queue", "list") if "held@" in str(item)))
    cookie = node.http("/login", {"name": ANN, "password": PASSWORD})[1]
    assert cookie
    factor = re.search(r"secret=(\w+)", node.cli("second-factor", "on", GUARDED))
    assert factor
    wait_until("DKIM keys exist", lambda: len(node.listing("domain", "dkim", "list", "example.org")) >= 2)
    return {
        "cookie": cookie,
        "cookie_expires": node.listing("session", "list", ANN)[0]["expires"],
        "passkey": add_passkey(node, cookie),
        "factor": factor[1],
        "app_password": node.cli("app-password", "add", GUARDED, "phone").split()[-1],
    }


def fill_format_12(node: Node) -> None:
    node.cli("account", "send-as", "add", ANN, "scanner@example.org", "@shop.example")


def fill_format_13(node: Node) -> None:
    node.cli("undelete", "--retention", "3650d")
    imap = node.imap(BEN)
    ok(imap.create("Deleted"))
    ok(imap.append("Deleted", r"(\Flagged)", "", message("retained")))
    ok(imap.delete("Deleted"))
    wait_until("the message is retained", lambda: node.listing("undelete", BEN, "--list", "--folder", "Deleted"))
    node.cli("verify")
    with tempfile.TemporaryDirectory() as target:
        for command in ("set", target, "--keep", "9d"), ("now",), ("off",):
            node.cli("backup", *command)


def use_format_13(node: Node, work: Path) -> None:
    node.cli("undelete", BEN, "--folder", "Deleted")
    assert has_mail(node, BEN, "Deleted", "retained")
    assert "kept for 9 d" in node.cli("backup", "set", str(work / "backup"))


def fill_format_14(node: Node) -> None:
    node.cli("account", "add", "lee@example.org", "--password-stdin", text=PASSWORD)
    for command in [
        "account rename lee@example.org berg@example.org",
        "account name berg@example.org Berg",
        f"account forward berg@example.org {BEN}",
        "account password-link berg@example.org",
        f"alias add closed@example.org {BEN}",
        "alias senders closed@example.org members @example.net",
        "domain alias example.com example.org",
        "settings set message-size 25M",
        "settings set alert-to none",
        "certificate on --acme-directory https://127.0.0.1:9/directory",
    ]:
        node.cli(*command.split())


def use_format_14(node: Node) -> None:
    node.deliver("lee+Archive@example.com", message("renamed"))
    for user, folder in ("berg@example.org", "Archive"), (BEN, "INBOX"):
        wait_until(f"{user} has new mail", partial(has_mail, node, user, folder, "renamed"))
    assert "25M" in node.cli("settings", "export")
    assert "127.0.0.1:9/directory" in node.cli("certificate", "list")


def fill_format_15(node: Node) -> dict[str, str]:
    node.cli("account", "role", BEN, "domain-admin", "--domain", "example.org")
    node.cli("account", "access", ANN)
    token = node.listing("api-token", "create", "kept", "--role", "read-only", "--valid", "3650d")
    return {"token": token["secret"], "token_expires": token["expires"]}


def use_format_15(node: Node, secrets: dict[str, str]) -> None:
    client = http.client.HTTPSConnection("127.0.0.1", node.ports["https"], context=TLS, timeout=TIMEOUT_SECONDS)
    client.request("GET", "/api/v1/accounts", headers={"Authorization": f"Bearer {secrets['token']}"})
    is_valid = datetime.now(UTC) < datetime.fromisoformat(secrets["token_expires"])
    assert client.getresponse().status == (200 if is_valid else 401)


def fill_format_16(node: Node) -> None:
    for kind, options in SOURCES.items():
        node.cli("domain", "add", f"{kind}.example")
        node.cli("auth", "add", kind, "--domain", f"{kind}.example", "--no-probe", *options.split(), text=PASSWORD)
    node.cli("account", "add", "eve@oidc.example", "--password-stdin", text=PASSWORD)
    node.cli("auth", "link", "eve@oidc.example", "--subject", "17")


def use_format_16(node: Node) -> None:
    node.cli("auth", "unlink", "eve@oidc.example")
    for kind in SOURCES:
        node.cli("auth", "remove", kind, "--yes")


def sample_files(node: Node, label: str) -> list[str]:
    names = [f"{label}-{number}.eml" for number in range(30)]
    for name in names:
        (node.work / name).write_text(f"From: {label}@example.net\nSubject: {name}\n\nThis is {label}.\n")
    return names


def fill_format_17(node: Node) -> None:
    """Leaves the filter off: it would empty Junk as the archive ages."""
    node.cli("settings", "set", "spam-filter", "true")
    node.cli("spam", "learn", "--spam", *sample_files(node, "spam"))
    node.cli("spam", "learn", "--ham", *sample_files(node, "ham"), "--account", ANN)
    node.cli("spam", "block", "ads.example")
    node.cli("spam", "allow", "news@ads.example", "--domain", "example.org")
    node.cli("spam", "block", "bob@example.net", "--account", BEN)
    node.submit("friend@example.net", message("queued with its account", 1, ANN))
    node.cli("settings", "set", "spam-filter", "false")


def use_format_17(node: Node) -> None:
    wait_until("the queued message is sent", partial(node.has_relayed, b"queued with its account"))
    node.cli("settings", "set", "spam-filter", "true")
    node.deliver(BEN, message("blocked"))
    wait_until("blocked mail is in Junk", partial(has_mail, node, BEN, "Junk", "blocked"))
    node.cli("spam", "forget", *sample_files(node, "spam"))
    assert node.listing("spam", "status")["spam_samples"] == 0, "messages have kept their keys"


def fill_format_18(node: Node) -> None:
    node.jmap("Mailbox/set", create={"new": {"name": "100% mine", "role": "templates", "sortOrder": 3}})
    node.jmap("Blob/upload", create={"new": {"data": [{"data:asText": "an upload"}]}})
    node.cli("alias", "add", "directors@example.org", "group:board")
    script = "# a long script\r\n" * 20_000
    node.manage_sieve(f'PUTSCRIPT "large" {{{len(script)}+}}\r\n{script}')
    ok(node.imap(BEN).xatom("SETMETADATA", f'"Other Users/{ANN}/Archive" (/private/comment "of a guest")'))


def use_format_18(node: Node) -> None:
    node.jmap("Blob/upload", create={"new": {"data": [{"data:asText": "another upload"}]}})
    node.deliver("directors@example.org", message("to a group"))
    wait_until("a member has the mail", partial(has_mail, node, BEN, "INBOX", "to a group"))
    assert node.manage_sieve('GETSCRIPT "large"').count("# a long script") == 20_000
    imap = node.imap(BEN)
    ok(imap.xatom("GETMETADATA", f'"Other Users/{ANN}/Archive" /private/comment'))
    assert "of a guest" in str(imap.response("METADATA")[1])


def icalendar(component: str, uid: str, *lines: str) -> str:
    inner = [f"BEGIN:{component}", f"UID:{uid}", "DTSTAMP:20200101T000000Z", f"SUMMARY:{uid}", *lines]
    return "\r\n".join(
        ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:test", *inner, f"END:{component}", "END:VCALENDAR\r\n"]
    )


def vcard(uid: str) -> str:
    return f"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{uid}\r\nN:{uid};;;;\r\nX-OWN:kept\r\nEND:VCARD\r\n"


def resources() -> dict[str, str]:
    """By path. The server stores these unchanged."""
    start = "DTSTART;TZID=Europe/Berlin:20200106T090000"
    alarm = "BEGIN:VALARM", "ACTION:DISPLAY", "DESCRIPTION:soon", "TRIGGER:-PT5M", "END:VALARM"
    return {
        CALENDAR + "series.ics": icalendar("VEVENT", "series", start, "RRULE:FREQ=WEEKLY;COUNT=3", *alarm),
        CALENDAR + "private.ics": icalendar("VEVENT", "private", start, "CLASS:PRIVATE"),
        CALENDAR + "large.ics": icalendar("VEVENT", "large", start, *["COMMENT:" + "x" * 60] * 1000),
        CALENDAR + "task.ics": icalendar("VTODO", "task"),
        CALENDAR + "deleted.ics": icalendar("VEVENT", "deleted", start),
        BOOK + "card.vcf": vcard("card"),
        BOOK + "deleted.vcf": vcard("deleted"),
    }


def changes(node: Node, token: str) -> tuple[list[str], str]:
    """The names of the calendar's resources that have changed since the token, and the next token (RFC 6578)."""
    request = f"<sync-token>{token}</sync-token><sync-level>1</sync-level><prop><getetag/></prop>"
    report = node.dav("REPORT", CALENDAR, f'<sync-collection xmlns="DAV:">{request}</sync-collection>')
    return re.findall(r"(\w+)\.ics<", report), re.findall(r"sync-token>([^<]+)<", report)[0]


def fill_calendars_and_contacts(node: Node) -> dict[str, str]:
    node.dav("MKCALENDAR", CALENDAR)
    for path, text in resources().items():
        node.dav("PUT", path, text, "text/calendar" if path.endswith(".ics") else "text/vcard")
    people = f"ORGANIZER:mailto:{ANN}", f"ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:{BEN}"
    meeting = icalendar("VEVENT", "meeting", "DTSTART:20990101T090000Z", *people)
    node.dav("PUT", CALENDAR + "meeting.ics", meeting, "text/calendar")
    wait_until("ben is invited", lambda: "UID:meeting" in node.dav("GET", f"/dav/calendars/{BEN}/calendar/", user=BEN))
    token = changes(node, "")[1]
    for path in CALENDAR + "deleted.ics", BOOK + "deleted.vcf":
        node.dav("DELETE", path)
    node.cli("import", "contacts", ANN, "-", "--address-book", "Club", text=vcard("member"))
    node.cli("calendar", "share", ANN, "work", BEN, "--rights", "read")
    node.cli("calendar", "share", ANN, "Club", "group:board", "--rights", "write", "--address-book")
    link = node.cli("calendar", "publish", ANN, "work").strip()
    return {"sync_token": token, "calendar_link": link[link.index("/dav/") :]}


def use_calendars_and_contacts(node: Node, secrets: dict[str, str]) -> None:
    assert changes(node, secrets["sync_token"])[0] == ["deleted"]
    for kind in "events", "contacts":
        node.cli("undelete", ANN, "--kind", kind)
    for path, text in resources().items():
        assert node.dav("GET", path) == text, path
    home = node.dav("PROPFIND", f"/dav/calendars/{BEN}/", user=BEN)
    shared = re.findall(r"href>([^<]*/~[^<]*)<", home)[0]
    for view in node.dav("GET", secrets["calendar_link"], user=""), node.dav("GET", shared, user=BEN):
        assert "SUMMARY:series" in view and "SUMMARY:private" not in view
    assert "UID:meeting" in node.dav("GET", f"/dav/calendars/{BEN}/calendar/", user=BEN)
    week = {"after": "2020-01-13T00:00:00", "before": "2020-01-20T00:00:00"}
    assert len(node.jmap("CalendarEvent/query", filter=week, expandRecurrences=True)["ids"]) == 1
    club = next(book["id"] for book in node.jmap("AddressBook/get")["list"] if book["name"] == "Club")
    assert len(node.jmap("ContactCard/query", filter={"inAddressBook": club})["ids"]) == 1


def email_id(node: Node, subject: str) -> str:
    return str(node.jmap("Email/query", filter={"subject": subject})["ids"][0])


def import_mbox(node: Node) -> None:
    (node.work / "old.mbox").write_text("From bob@example.net Wed Jan  1 00:00:00 2020\nSubject: moved\n\ntext\n\n")
    node.cli("import", "mbox", ANN, "old.mbox", "--folder", "Old")


def fill_format_19(node: Node) -> dict[str, Any]:
    """Only empty folders get a retention, and Junk stays empty, so that nothing changes as the archive ages."""
    node.cli("domain", "add", "tenant.example")
    for name in "kim", "left", "handed":
        node.cli("account", "add", f"{name}@tenant.example", "--password-stdin", text=PASSWORD)
    ok(node.imap(ANN).create("News"))
    for command in [
        "quota set tenant.example 1G",
        "domain tenant tenant.example customer",
        "domain cap tenant.example --accounts 5 --bytes 10G",
        "alias add gone@tenant.example left@tenant.example",
        "alias add team@tenant.example left@tenant.example kim@tenant.example",
        "account remove left@tenant.example",
        "account remove handed@tenant.example",
        "account add handed@tenant.example --generate",
        "alias add former@tenant.example kim@tenant.example",
        "alias remove former@tenant.example",
        "account add former@tenant.example --generate",
        "account send-as add kim@tenant.example *",
        "route add void@example.org=discard relay:dan@relay.example=127.0.0.1:9 from:spam.example=reject",
        "route add archive-to:kim@tenant.example=handed@tenant.example",
        f"account retention {ANN} News 90d",
        f"account retention {ANN} Trash never",
        "settings set folder-retention \\Trash=30d",
        "settings set masked-addresses 100",
        "node zone one berlin",
        "settings set leader-zone berlin",
        "auth set ldap --group-prefix corp- --no-probe",
    ]:
        node.cli(*command.split())
    states = {state: {"state": state, "description": f"is {state}"} for state in ("enabled", "disabled")}
    created = node.jmap("MaskedEmail/set", create=states | {"deleted": {"state": "enabled"}})["created"]
    node.jmap("MaskedEmail/set", destroy=[created["deleted"]["id"]])
    node.deliver(ANN, message("noisy"))
    node.jmap("Email/set", update={email_id(node, "noisy"): {"keywords/$muted": True}})
    imap = node.imap(ANN)
    ok(imap.append("Sent", "", "", message("question", 1, ANN)))
    node.jmap("Email/set", update={email_id(node, "question"): {"remind": REMINDER}})
    import_mbox(node)
    ok(imap.select("Old"))
    ok(imap.xatom("MOVE", "1 Archive"))
    return fill_calendars_and_contacts(node) | {"masks": {state: mask["email"] for state, mask in created.items()}}


def use_format_19(node: Node, secrets: dict[str, Any]) -> None:
    use_calendars_and_contacts(node, secrets)
    for state, folder in ("enabled", "INBOX"), ("disabled", "Trash"):
        node.deliver(secrets["masks"][state], message(f"to a mask that is {state}"))
        assert has_mail(node, ANN, folder, f"to a mask that is {state}")
    assert is_refused(lambda: node.deliver(secrets["masks"]["deleted"], message("refused")))
    node.deliver(
        ANN, b"From: bob@example.net\r\nSubject: Re: noisy\r\nIn-Reply-To: <noisy@example.net>\r\n\r\nmore\r\n"
    )
    assert has_mail(node, ANN, "Archive", "Re: noisy")
    assert (
        node.jmap("Email/get", ids=[email_id(node, "question")], properties=["remind"])["list"][0]["remind"] == REMINDER
    )
    import_mbox(node)
    assert not has_mail(node, ANN, "Old", "moved"), "the import knows what its user has moved"
    days = {item["folder"]: item["days"] for item in node.listing("account", "retention", ANN)}
    assert (days["News"], days["Trash"]) == (90, 0)
    assert node.imap(ANN).setacl("Archive", "kim@tenant.example", "lr")[0] == "NO", "kim is of another tenant"
    node.deliver("void@example.org", message("discarded"))
    node.deliver("kim@tenant.example", message("archived"))
    wait_until(
        "the archive has a copy", lambda: node.listing("account", "show", "handed@tenant.example")["used_messages"]
    )
    source = "auth add oidc --domain tenant.example --no-probe --issuer https://127.0.0.1:9 --client-id mail --adopt"
    assert node.listing(*source.split())["adoptable"] == ["kim@tenant.example"], "the others had former holders"
    node.cli("auth", "remove", "oidc", "--yes")
    node.cli("undelete", "left@tenant.example")
    for alias in "gone", "team":
        assert "left@tenant.example" in node.cli("route", "explain", f"{alias}@tenant.example")


class Feed(http.server.BaseHTTPRequestHandler):
    """Has one calendar, at /holidays.ics."""

    def do_GET(self) -> None:
        self.send_response(200 if self.path == "/holidays.ics" else 404)
        self.send_header("ETag", '"first"')
        self.end_headers()
        self.wfile.write(icalendar("VEVENT", "holiday", "DTSTART;VALUE=DATE:20990101").encode())


def subscriptions(node: Node) -> dict[str, Any]:
    """By the calendar's name."""
    calendars = node.jmap("Calendar/get", properties=["name", "subscription"])["list"]
    return {calendar["name"]: calendar["subscription"] for calendar in calendars}


def fill_subscriptions(node: Node) -> None:
    """Only this run may reach loopback, so no later one asks the feed's port."""
    with http.server.HTTPServer(("127.0.0.1", 0), Feed) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        for name in "holidays", "missing":
            url = f"http://127.0.0.1:{server.server_port}/{name}.ics"
            node.jmap("Calendar/set", create={"new": {"name": name, "subscription": {"url": url}}})
        wait_until("a feed is fetched", lambda: subscriptions(node)["holidays"]["fetchedAt"])
        wait_until("a feed has failed", lambda: subscriptions(node)["missing"]["error"])
        server.shutdown()


def fill_reminders(node: Node) -> None:
    work = next(calendar["id"] for calendar in node.jmap("Calendar/get")["list"] if calendar["name"] == "work")
    alert = {"@type": "Alert", "action": "email", "trigger": {"@type": "OffsetTrigger", "offset": "-PT10M"}}
    node.jmap("Calendar/set", update={work: {"defaultAlertsWithTime": {"1": alert}}})

    start = f"DTSTART:{datetime.now(UTC) + timedelta(minutes=10, seconds=2):%Y%m%dT%H%M%SZ}"
    alarm = "BEGIN:VALARM", "ACTION:EMAIL", "SUMMARY:soon", "DESCRIPTION:soon", "TRIGGER:-PT10M", "END:VALARM"
    dentist = icalendar("VEVENT", "dentist", start, *alarm)
    node.dav("PUT", f"/dav/calendars/{ANN}/calendar/dentist.ics", dentist, "text/calendar")
    wait_until("the reminder is delivered", partial(has_mail, node, ANN, "INBOX", "dentist"))


def add_calendar_mail(node: Node, sender: str, subject: str, method: str, event: str) -> str:
    """Stores it as if delivered from an authenticated sender, and returns the id of the Email."""
    lines = [
        f"Delivered-To: {ANN}",
        f"Authentication-Results: {HOST}; dkim=pass header.d={sender.partition('@')[2]}",
        f"Received: by {HOST}",
        f"From: {sender}",
        f"Subject: {subject}",
        f"Content-Type: text/calendar; method={method}",
        "",
        event.replace("BEGIN:VEVENT", f"METHOD:{method}\r\nBEGIN:VEVENT"),
    ]
    ok(node.imap(ANN).append("INBOX", "", "", "\r\n".join(lines).encode()))
    return email_id(node, subject)


def add_invitation(node: Node, day: int, sender: str = "desk@booking.example") -> str:
    """Its sender is not its organiser."""
    people = "ORGANIZER:mailto:zoe@example.net", f"ATTENDEE:mailto:{ANN}"
    event = icalendar("VEVENT", "lunch", f"SEQUENCE:{day}", f"DTSTART:209902{day:02}T120000Z", *people)
    return add_calendar_mail(node, sender, f"invitation{day}", "REQUEST", event)


def decline_proposal(node: Node) -> None:
    people = f"ORGANIZER:mailto:{ANN}", f"ATTENDEE:mailto:{BEN}"
    review = icalendar("VEVENT", "review", "DTSTART:20990301T090000Z", *people)
    node.dav("PUT", f"/dav/calendars/{ANN}/calendar/review.ics", review, "text/calendar")
    event = icalendar("VEVENT", "review", "DTSTART:20990302T090000Z", *people)
    proposal = add_calendar_mail(node, BEN, "counterproposal", "COUNTER", event)
    assert node.jmap("CalendarEvent/inspect", emailId=proposal)["step"] == "reschedule"
    node.jmap("CalendarEvent/apply", emailId=proposal, decline=True)


def fill_format_20(node: Node) -> None:
    (node.work / "logo.png").write_bytes(LOGO)
    node.cli("domain", "add", "old.example")
    for name in "amy", "retired":
        node.cli("account", "add", f"{name}@old.example", "--password-stdin", text=PASSWORD)
    ok(node.imap("retired@old.example").append("INBOX", "", "", message("before the rename")))
    for command in [
        "alias add all@old.example amy@old.example",
        "alias senders all@old.example members @example.net",
        "account remove retired@old.example --wait",
        "domain brand --site --name Site --color 0a7d55",
        "domain brand old.example --name Own --logo logo.png",
        "domain directory old.example --off",
        "domain rename old.example new.example",
        "route add mx:*.mx.example=relay.example:25 tls:secure.example=verified closed@shop.example=reject",
        f"route add archive-to:{AMY}=vault@example.net",
        "queue limit mx:*.mx.example --per-minute 60",
        *(f"settings set {name} {value}" for name, value in SETTINGS_OF_FORMAT_20.items()),
    ]:
        node.cli(*command.split())
    node.deliver(AMY, message("for the vault"))
    node.jmap("CalendarEvent/answer", emailId=add_invitation(node, 1), participationStatus="accepted")
    decline_proposal(node)
    fill_subscriptions(node)
    fill_reminders(node)


def use_format_20(node: Node) -> None:
    wait_until("the archive's copy is sent", partial(node.has_relayed, b"end of for the vault"))
    assert node.has_relayed(f"X-Envelope-To: {AMY}".encode())
    assert is_refused(lambda: node.deliver("closed@shop.example", message("refused")))
    exported = tomllib.loads(node.cli("settings", "export"))
    for name, value in SETTINGS_OF_FORMAT_20.items():
        assert value in str(exported[name]), name

    for domain in "old", "new":
        node.deliver(f"all@{domain}.example", message(f"to the {domain} name"))
        wait_until("amy has new mail", partial(has_mail, node, AMY, "INBOX", f"to the {domain} name"))
    assert node.listing("undelete", "retired@new.example")["restored"] == 1
    for user, has_colleagues in (ANN, True), (AMY, False):
        assert ("~directory" in node.dav("PROPFIND", f"/dav/addressbooks/{user}/", user=user)) == has_colleagues

    client = http.client.HTTPSConnection("127.0.0.1", node.ports["https"], context=TLS, timeout=TIMEOUT_SECONDS)
    client.request("GET", node.listing("domain", "brand", "new.example")["own"]["logo"]["path"])
    assert client.getresponse().read() == LOGO

    for day, sender, is_trusted in (2, "desk@booking.example", True), (3, "other@booking.example", False):
        inspected = node.jmap("CalendarEvent/inspect", emailId=add_invitation(node, day, sender))
        assert inspected["isSenderTrusted"] == is_trusted, sender
    assert node.jmap("CalendarEvent/inspect", emailId=email_id(node, "counterproposal"))["step"] is None
    assert len(node.jmap("CalendarEvent/query", filter={"uid": "holiday"})["ids"]) == 1
    assert subscriptions(node)["missing"]["error"]


def mailbox(imap: imaplib.IMAP4) -> dict[str, Any]:
    """Every folder of the user's own, with UIDs, flags, dates and hashes of the messages."""
    folders = {}
    subscribed = [line.decode().split(' "/" ')[1] for line in ok(imap.lsub())]
    for attributes, name in (line.decode().split(' "/" ') for line in ok(imap.list())):
        if "Noselect" in attributes or "NonExistent" in attributes or name.strip('"').startswith(("Other", "Shared")):
            continue
        status = ok(imap.status(name, "(MESSAGES UNSEEN UIDNEXT UIDVALIDITY HIGHESTMODSEQ)"))[0].decode()
        folder: dict[str, Any] = dict(re.findall(r"([A-Z]+) (\d+)", status))
        folder |= {"subscribed": name in subscribed, "messages": []}
        ok(imap.select(name, readonly=True))
        for uid in ok(imap.uid("SEARCH", "ALL"))[0].decode().split():
            facts = ok(imap.uid("FETCH", uid, "(FLAGS INTERNALDATE)"))[0]
            flags = sorted(flag.decode() for flag in imaplib.ParseFlags(facts) if flag != rb"\Recent")
            date = re.findall(r'INTERNALDATE "(.*?)"', facts.decode())[0]
            body = ok(imap.uid("FETCH", uid, "(BODY.PEEK[])"))[0][1]
            folder["messages"].append([uid, " ".join(flags), date, hashlib.sha256(body).hexdigest()])
        folders[name.strip('"')] = folder
    return folders


def observe(node: Node, format: int) -> dict[str, Any]:
    """Everything that can be read without changing it."""
    seen: dict[str, Any] = {user: mailbox(node.imap(user)) for user in (ANN, BEN, ODD)}
    commands = ["domain list", "account list", "alias list"]
    if format >= 11:
        commands += ["group list", "quota list", "queue limits", "domain dkim list example.org"]
        commands += [f"app-password list {GUARDED}", f"passkey list {ANN}"]
        imap = node.imap(ANN)
        seen["rights"] = [ok(imap.getacl(folder))[0].decode() for folder in ("Projects/2026", "Archive")]
        ok(imap.xatom("GETMETADATA", "Archive /private/comment"))
        seen["metadata"] = str(imap.response("METADATA")[1])
        seen["scripts"] = node.manage_sieve("LISTSCRIPTS", 'GETSCRIPT "sort"', 'GETSCRIPT "spare"')
        seen["global script"] = node.cli("sieve", "global", "show", "before")
        seen |= {kind: node.jmap(f"{kind}/get")["list"] for kind in ("ContactCard", "Identity", "VacationResponse")}
        emails = node.jmap("Email/query", sort=[{"property": "size"}])["ids"]
        seen["Email"] = node.jmap("Email/get", ids=sorted(emails), properties=["threadId", "mailboxIds"])["list"]
    if format >= 12:
        commands += [f"account send-as list {ANN}"]
    if format >= 14:
        commands += ["account show berg@example.org", "settings history"]
    if format >= 15:
        commands += ["api-token list", "audit"]
    if format >= 16:
        commands += ["account show eve@oidc.example"]
        seen["sources"] = {kind: node.listing("auth", "show", kind)["source"] for kind in SOURCES}
    if format >= 17:
        commands += ["spam lists", "spam lists --domain example.org", f"spam lists --account {BEN}"]
        status = node.listing("spam", "status")
        seen["samples"] = {name: status[name] for name in ("ready", "spam_samples", "ham_samples")}
    if format >= 18:
        seen["Mailbox"] = node.jmap("Mailbox/get", properties=["name", "role", "sortOrder"])["list"]
    if format >= 19:
        commands += [f"calendar list {ANN}", f"account retention {ANN}", "domain cap tenant.example", "undelete --list"]
        commands += ["account send-as list kim@tenant.example"]
        seen |= {kind: node.jmap(f"{kind}/get")["list"] for kind in ("AddressBook", "Calendar", "MaskedEmail")}
        seen["routes"] = [item["rule"] for item in node.listing("route", "list")["rules"]]
        seen["zone"] = node.listing("node", "list")[0]["zone"]
    if format >= 20:
        commands += ["domain brand --site", "domain brand new.example", "domain directory new.example"]
        seen["certificate"] = ssl.get_server_certificate(("127.0.0.1", node.ports["https"]))
        # The next refresh fails, since the feed is gone.
        for calendar in seen["Calendar"]:
            (calendar["subscription"] or {}).pop("error", None)
    return seen | {command: node.listing(*command.split()) for command in commands}


def assert_kept(old: Any, new: Any, where: str) -> None:
    """JSON objects may have gained fields."""
    if isinstance(old, dict) and isinstance(new, dict):
        for name, value in old.items():
            # The observer logs in, and `quota list` of earlier releases has no usage.
            if name == "last_login" or (value is None and name in ("used_bytes", "used_messages")):
                continue
            # These are derived from the data, and a release may reword them or add to them.
            if name in ("inventory", "warnings"):
                continue
            assert name in new, f"{where}: {name} is missing"
            assert_kept(value, new[name], f"{where}/{name}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, value in enumerate(old):
            assert_kept(value, new[index], f"{where}/{index}")
    else:
        assert old == new, f"{where}: {old!r} has become {new!r}"


def has_mail(node: Node, user: str, folder: str, subject: str) -> bool:
    imap = node.imap(user)
    ok(imap.select(folder, readonly=True))
    return bool(ok(imap.search(None, "SUBJECT", f'"{subject}"'))[0])


def is_refused(action: Callable[[], object]) -> bool:
    try:
        action()
    except (imaplib.IMAP4.error, smtplib.SMTPDataError, smtplib.SMTPRecipientsRefused):
        return True
    return False


def use_format_2(node: Node, format: int) -> None:
    scram(node, "sha256")
    for item in node.listing("queue", "list"):
        if "held@" not in str(item):
            # It may have left since it was listed.
            node.run("queue", "retry", item["id"])
    for subject, lines in ("queued small", 1), ("queued large", 1000):
        body = message(subject, lines).split(b"\r\n\r\n")[1]
        wait_until(f"{subject} is sent", partial(node.has_relayed, body))
    for recipient, user in ("sales@example.org", ANN), ("new@shop.example", BEN), (ODD, ODD):
        node.deliver(recipient, message(f"later {len(recipient)}"))
        wait_until(f"{user} has new mail", partial(has_mail, node, user, "INBOX", f"later {len(recipient)}"))
    only_logs = any("from-check enforce" in note for note in node.listing("status")["notes"])
    assert only_logs == (format == 2), "only a release without the From check is upgraded into the mode that logs"
    assert is_refused(lambda: node.submit(ANN, message("forged", 1, BEN))) != only_logs


def use_format_11(node: Node, secrets: dict[str, Any]) -> None:
    scram(node, "sha1")
    node.imap(IMPORTED)
    node.imap(GUARDED, secrets["app_password"])
    assert is_refused(lambda: node.imap(DISABLED)) and is_refused(lambda: node.imap(GUARDED))
    login = {"name": GUARDED, "password": PASSWORD}
    assert not node.http("/login", login)[1]
    assert node.http("/login", login | {"code": one_time_password(secrets["factor"])})[1]
    use_passkey(node, secrets["passkey"])
    if datetime.now(UTC) < datetime.fromisoformat(secrets["cookie_expires"]):
        assert node.http("/account", cookie=secrets["cookie"])[0] == 200
    ok(node.imap(BEN).select(f'"Other Users/{ANN}/Archive"', readonly=True))
    for subject, folder in ("invoice", "Projects/2026"), ("lottery", "Junk"):
        node.deliver(ANN, message(subject))
        assert has_mail(node, ANN, folder, subject)
    assert not node.has_relayed(b"end of held")
    node.cli("queue", "release", next(item["id"] for item in node.listing("queue", "list") if "held@" in str(item)))
    wait_until("the held message is sent", partial(node.has_relayed, b"end of held"))


def archive_of(format: int) -> Path:
    return Path(__file__).with_name(f"release-{format}.tar.xz")


def make(binary: str, format: int, work: Path) -> None:
    with running(binary, work, format, relay_accepts=False, fetches_feeds=format >= 20) as node:
        fill_format_2(node)
        secrets = fill_format_11(node) if format >= 11 else {}
        if format >= 12:
            fill_format_12(node)
        if format >= 13:
            fill_format_13(node)
        if format >= 14:
            fill_format_14(node)
        if format >= 15:
            secrets |= fill_format_15(node)
        if format >= 16:
            fill_format_16(node)
        if format >= 17:
            fill_format_17(node)
        if format >= 18:
            fill_format_18(node)
        if format >= 19:
            secrets |= fill_format_19(node)
        if format >= 20:
            fill_format_20(node)
    # A start moves RocksDB's write-ahead log into tables, so that the archive has rows in both.
    with running(binary, work, format, relay_accepts=False) as node:
        node.deliver(ANN, message("after a restart"))
        expected = {"secrets": secrets, "seen": observe(node, format)}
    (work / "expected.json").write_text(json.dumps(expected, indent=1))
    # Opened months later, the node would doubt its clock.
    (work / "data/cluster/clock").unlink(missing_ok=True)
    with tarfile.open(archive_of(format), "w:xz") as archive:
        for name in "data", "expected.json":
            archive.add(work / name, name)


def check(binary: str, format: int, work: Path) -> None:
    subprocess.run(["tar", "--no-same-owner", "-xf", archive_of(format), "-C", work], check=True)
    expected = json.loads((work / "expected.json").read_text())
    if format >= 20:
        # So the certificate must come from the cluster's row.
        shutil.rmtree(work / "data/tls")
    with running(binary, work, format, relay_accepts=True) as node:
        assert_kept(expected["seen"], observe(node, format), f"format {format}")
        # First, because SCRAM is not offered while a login source exists.
        if format >= 16:
            use_format_16(node)
        use_format_2(node, format)
        if format >= 11:
            use_format_11(node, expected["secrets"])
        if format >= 12:
            node.submit(ANN, message("granted", 1, "scanner@example.org"))
        if format >= 13:
            use_format_13(node, work)
        if format >= 14:
            use_format_14(node)
        if format >= 15:
            use_format_15(node, expected["secrets"])
        if format >= 18:
            use_format_18(node)
        if format >= 19:
            use_format_19(node, expected["secrets"])
        if format >= 20:
            use_format_20(node)
        # Last, because it switches the spam filter on.
        if format >= 17:
            use_format_17(node)


if __name__ == "__main__":
    if len(sys.argv) != 4 or sys.argv[1] not in ("make", "check"):
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as directory:
        (make if sys.argv[1] == "make" else check)(os.path.abspath(sys.argv[2]), int(sys.argv[3]), Path(directory))
