"""Every JMAP method and every route that names an account, used by a stranger, a reader and a writer."""

import base64
import http.client
import imaplib
import json
import re
import socket
import ssl
import subprocess
import sys
import time
from email.message import EmailMessage
from email.policy import SMTP
from pathlib import Path
from urllib.parse import quote

PLACE = json.loads(sys.argv[1])
SOURCE = Path(__file__).parents[3]
CAPABILITIES = ["core", "mail", "submission", "vacationresponse", "sieve", "quota", "contacts", "blob"]
USING = [f"urn:ietf:params:jmap:{name}" for name in CAPABILITIES]
USING += ["urn:ietf:params:jmap:calendars", "https://www.fastmail.com/dev/maskedemail"]
# Each node has a self-signed certificate for other names.
TLS = ssl.create_default_context()
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
PATIENCE = 50
socket.setdefaulttimeout(PATIENCE)


def equal(found, expected, what=""):
    assert found == expected, f"{what}: {found!r} is not {expected!r}"


def until(what, check):
    end = time.monotonic() + PATIENCE
    while not check():
        assert time.monotonic() < end, what
        time.sleep(0.02)


def cli(*arguments):
    command = [PLACE["binary"], "--data", PLACE["data"], *arguments]
    return subprocess.run(command, input=PLACE["password"] + "\n", text=True, stdout=subprocess.PIPE, check=True).stdout


class User:
    def __init__(self, name, node):
        self.address, self.node, self.headers = f"{name}@example.org", PLACE["nodes"][node], {}
        cli("account", "add", self.address, "--password-stdin")
        form = json.dumps({"name": self.address, "password": PLACE["password"], "bearer": True})
        self.headers = {"Authorization": f"Bearer {json.load(self.http('/login', form))['token']}"}
        self.id = self.session()["primaryAccounts"][USING[1]]
        host, port = self.node["imaps"].split(":")
        self.imap = imaplib.IMAP4_SSL(host, int(port), ssl_context=TLS)
        self.imap.login(self.address, PLACE["password"])

    def http(self, path, body=None, headers=None):
        self.connection = http.client.HTTPSConnection(self.node["https"], context=TLS)
        headers = {"Content-Type": "application/json", **self.headers, **(headers or {})}
        self.connection.request("GET" if body is None else "POST", path, body, headers)
        return self.connection.getresponse()

    def session(self):
        return json.load(self.http("/jmap/session"))

    def request(self, *calls):
        return json.load(self.http("/jmap/api", json.dumps(request_of(calls))))

    def call(self, method, **arguments):
        """In the owner's account, unless the arguments name another."""
        return self.request((method, arguments))["methodResponses"][0][1]

    def folders(self, **arguments):
        return {folder["name"]: folder for folder in self.call("Mailbox/get", **arguments)["list"]}

    def inbox(self):
        return {self.folders(accountId=self.id)["Inbox"]["id"]: True}

    def email(self, email, **arguments):
        return next(iter(self.call("Email/get", ids=[email["id"]], **arguments)["list"]), None)

    def update(self, email, patch):
        return outcome(self.call("Email/set", update={email["id"]: patch}))

    def state(self):
        return self.call("Email/get", ids=[])["state"]


def request_of(calls):
    return {"using": USING, "methodCalls": [[name, {"accountId": owner.id, **more}, "c"] for name, more in calls]}


def outcome(result):
    """The error of a call or of its first object, or "ok"."""
    for name in ["notCreated", "notUpdated", "notDestroyed", "notCopied"]:
        for error in (result.get(name) or {}).values():
            return error["type"]
    return result.get("type", "notFound" if result.get("notFound") else "ok")


def message(name, subject=None, size=10):
    mail = EmailMessage(SMTP)
    mail["Subject"], mail["Message-ID"], mail["References"] = subject or name, f"<{name}@x.test>", "<root@x.test>"
    mail.set_content(f'<p>{name} words<img src="cid:logo"></p>', subtype="html")
    mail.add_related(b"GIF89a" + bytes(40), "image", "gif", cid="<logo>")
    mail.add_attachment(bytes(size), "application", "octet-stream", filename="file.bin")
    return mail.as_bytes()


def import_path(account, folder):
    return f"/import/{account}?email={quote(json.dumps({'mailboxIds': {folder: True}}))}"


def add(folder, content):
    return owner.email(json.load(owner.http(import_path(owner.id, folder), content, RFC822)))


def setacl(folder, who, rights):
    equal(owner.imap.setacl(folder, who, rights)[0], "OK")


RFC822 = {"Content-Type": "message/rfc822"}
owner, stranger, reader, writer = User("owner", 0), User("stranger", 1), User("reader", 1), User("writer", 1)
GUESTS = [stranger, reader, writer]
shards = {row["address"]: row["shard"] for row in json.loads(cli("account", "list", "--json"))}
assert shards[owner.address] != shards[writer.address]
NAMES = ["Team", "Done", "Dropbox", "secret"]
created = owner.call("Mailbox/set", create={name: {"name": name} for name in NAMES})["created"]
TEAM, DONE, DROPBOX, HIDDEN = (created[name]["id"] for name in NAMES)
lonely_state = reader.session()["state"]
cli("group", "add", "staff", writer.address)
for shared_name in ["Team", "Done"]:
    setacl(shared_name, reader.address, "lr")
    setacl(shared_name, "$staff", "lrswikxte")
setacl("Dropbox", "$staff", "li")
shown, hidden = add(TEAM, message("plan")), add(HIDDEN, message("secret", "Re: plan"))
dropped = add(DROPBOX, message("secret2"))
equal(shown["threadId"], hidden["threadId"])
owners_upload = json.load(owner.http(f"/jmap/upload/{owner.id}", b"# secret\r\nkeep;"))["blobId"]
owner.call("SieveScript/set", create={"s": {"name": "s", "blobId": owners_upload}})
owners_script = owner.call("SieveScript/get")["list"][0]["blobId"]
HIDDEN_BLOBS = [hidden["blobId"], hidden["attachments"][0]["blobId"], dropped["blobId"], owners_upload, owners_script]


def sessions():
    equal(list(stranger.session()["accounts"]), [stranger.id])
    for user in [reader, writer]:
        until("the account is listed", lambda user=user: owner.id in user.session()["accounts"])
        account = user.session()["accounts"][owner.id]
        equal((account["name"], account["isPersonal"], account["isReadOnly"]), (owner.address, False, user is reader))
        equal(user.request()["sessionState"], user.session()["state"])
    assert reader.session()["state"] != lonely_state


def table(user):
    """Method, arguments, and the outcome for a reader and for a writer. For a stranger the account does not exist."""
    state, inbox = user.call("Email/get", ids=[]).get("state", "0"), user.inbox()
    own = json.load(user.http(import_path(user.id, *inbox), message("own"), RFC822))["id"]
    upload = json.load(user.http(f"/jmap/upload/{user.id}", message("upload")))["blobId"]
    outward, inward = {"fromAccountId": owner.id, "accountId": user.id}, {"fromAccountId": user.id}
    for kind in ["Mailbox", "Thread", "Email"]:
        yield f"{kind}/changes", {"sinceState": state}, "ok", "ok"
        yield f"{kind}/changes", {"sinceState": "0"}, "cannotCalculateChanges", "cannotCalculateChanges"
    for kind in ["Mailbox", "Email"]:
        yield f"{kind}/query", {}, "ok", "ok"
        yield f"{kind}/queryChanges", {"sinceQueryState": state}, "ok", "ok"
    yield "Email/query", {"anchor": hidden["id"]}, "anchorNotFound", "anchorNotFound"
    yield "Mailbox/get", {}, "ok", "ok"
    yield "Mailbox/get", {"ids": [HIDDEN]}, "notFound", "notFound"
    yield "Thread/get", {"ids": [shown["threadId"]]}, "ok", "ok"
    yield "Thread/get", {"ids": [dropped["threadId"]]}, "notFound", "notFound"
    for email, both in [(shown["id"], "ok"), (hidden["id"], "notFound"), (dropped["id"], "notFound")]:
        yield "Email/get", {"ids": [email]}, both, both
        for method in ["SearchSnippet/get", "AttachmentMatch/get"]:
            yield method, {"emailIds": [email], "filter": {"text": "words"}}, both, both
        yield "Email/copy", outward | {"create": {"n": {"id": email, "mailboxIds": inbox}}}, both, both
        for patch in ["keywords/$seen", "keywords/$flagged", "keywords/work"]:
            yield "Email/set", {"update": {email: {patch: True}}}, "forbidden" if both == "ok" else both, both
    for blob in [shown["blobId"], *HIDDEN_BLOBS]:
        both, used = ("notFound", "blobNotFound") if blob in HIDDEN_BLOBS else ("ok", "ok")
        yield "Email/parse", {"blobIds": [blob]}, both, both
        yield "Blob/get", {"ids": [blob]}, both, both
        yield "Blob/copy", outward | {"blobIds": [blob]}, both, both
        yield "Blob/lookup", {"ids": [blob], "typeNames": ["Email", "Mailbox", "Thread"]}, "ok", "ok"
        yield "Blob/upload", {"create": {"n": {"data": [{"blobId": blob}]}}}, "accountReadOnly", used
    for blob in HIDDEN_BLOBS:
        place, missing = {"mailboxIds": {DONE: True}}, ["blobNotFound"] * 2
        yield "Email/import", {"emails": {"n": place | {"blobId": blob}}}, *["invalidProperties"] * 2
        yield "Email/set", {"create": {"n": place | {"attachments": [{"blobId": blob, "type": "a/b"}]}}}, *missing
    yield "Blob/copy", inward | {"blobIds": [upload]}, "accountReadOnly", "ok"
    for folder, *expected in [(HIDDEN, "invalidProperties", "invalidProperties"), (DONE, "forbidden", "ok")]:
        place = {"mailboxIds": {folder: True}}
        yield "Email/set", {"create": {"n": place | {"subject": "new"}}}, *expected
        yield "Email/set", {"update": {add(TEAM, message("moved"))["id"]: place}}, *expected
        yield "Email/import", {"emails": {"n": place | {"blobId": upload}}}, *expected
        yield "Email/copy", inward | {"create": {"n": place | {"id": own}}}, *expected
        yield "Mailbox/set", {"create": {"n": {"name": "Child", "parentId": folder}}}, *expected
    yield "Email/set", {"destroy": [add(TEAM, message("destroyed"))["id"]]}, "forbidden", "ok"
    yield "Email/set", {"destroy": [hidden["id"]]}, "notFound", "notFound"
    never = ["forbidden"] * 2
    yield "Email/set", {"update": {shown["id"]: {"snoozed": {"until": "2099-01-01T00:00:00Z"}}}}, *never
    yield "Mailbox/set", {"create": {"n": {"name": "Top"}}}, *never
    yield "MailboxRetention/get", {}, *never
    yield "MailboxRetention/set", {"update": {TEAM: {"days": 1}}}, *never
    yield "Mailbox/set", {"update": {TEAM: {"name": "Top"}}}, *never
    yield "Mailbox/set", {"update": {TEAM: {"shareWith/anyone": {"mayReadItems": True}}}}, *never
    child = owner.call("Mailbox/set", create={"n": {"name": user.id, "parentId": TEAM}})["created"]["n"]["id"]
    for folder, *expected in [(HIDDEN, "notFound", "notFound"), (child, "forbidden", "ok")]:
        yield "Mailbox/set", {"update": {folder: {"name": "Renamed"}}}, *expected
        yield "Mailbox/set", {"destroy": [folder]}, *expected
    yield "ContactCard/copy", outward, *["fromAccountNotSupportedByMethod"] * 2


def methods():
    known = set(re.findall(r'"(\w+/\w+)" =>', (SOURCE / "protocols/jmap/src/exchange.rs").read_text()))
    assert "Identity/get" in known
    for user in GUESTS:
        left = known - {"Core/echo", "PushSubscription/get", "PushSubscription/set"}
        for method, arguments, *expected in table(user):
            absent = "fromAccountNotFound" if arguments.get("fromAccountId") == owner.id else "accountNotFound"
            result = user.call(method, **arguments)
            equal(outcome(result), [absent, *expected][GUESTS.index(user)], (user.address, method, arguments, result))
            for secret in ["secret", hidden["id"], dropped["id"], f'"{HIDDEN}"']:
                assert secret in json.dumps(arguments) or secret not in json.dumps(result), (method, result)
            left.discard(method)
        # A method that the table lacks must be closed to guests.
        refusal = "accountNotFound" if user is stranger else "accountNotSupportedByMethod"
        for _, result, _ in user.request(*[(method, {}) for method in left])["methodResponses"]:
            equal(outcome(result), refusal, result)


def routes():
    upload = f"/jmap/upload/{owner.id}"
    rows = [(upload, b"x", [404, 403, 201]), (import_path(owner.id, DONE), message("imported"), [404, 403, 200])]
    for email, statuses in [(shown, [404, 200, 200]), (hidden, [404] * 3), (dropped, [404] * 3)]:
        rows += [(f"/message/{owner.id}/{email['id']}{end}", None, statuses) for end in ["", "/attachments.zip"]]
        rows += [(f"/jmap/download/{owner.id}/{email['blobId']}/x", None, statuses)]
    for blob in HIDDEN_BLOBS:
        rows += [
            (path, None, [404] * 3) for path in [f"/jmap/download/{owner.id}/{blob}/x", f"/message/{owner.id}/{blob}"]
        ]
    rows += [(f"/export/{owner.id}/{TEAM}/x", None, [404, 200, 200])]
    for path, body, statuses in rows:
        equal([user.http(path, body, RFC822).status for user in GUESTS], statuses, path)
    for user in GUESTS:
        equal(user.http(f"/message/{owner.id}/{hidden['id']}/unsubscribe", b"").read(), b"message not found\n")
    assert b"Subject: imported" in reader.http(f"/export/{owner.id}/{DONE}/x").read()
    for folder in [HIDDEN, DROPBOX, "Fffff"]:
        equal(writer.http(f"/export/{owner.id}/{folder}/x").status, 404)
    equal(outcome(json.load(writer.http(import_path(owner.id, HIDDEN), message("no"), RFC822))), "invalidProperties")
    blob = json.load(writer.http(upload, b"mine"))["blobId"]
    equal([user.http(f"/jmap/download/{owner.id}/{blob}/x").status for user in [owner, *GUESTS]], [404, 404, 404, 200])


def hidden_folders_have_no_effect():
    before = (writer.state(), writer.folders())
    owner.update(hidden, {"keywords/private": True})
    add(HIDDEN, message("secret3"))
    add(DROPBOX, message("secret4"))
    equal((writer.state(), writer.folders()), before)
    equal([before[1]["Dropbox"][count] for count in ["totalEmails", "totalThreads", "unreadThreads"]], [0] * 3)
    for condition in [{"text": "secret"}, {"inMailbox": HIDDEN}, {"someInThreadHaveKeyword": "private"}]:
        totals = [user.call("Email/query", filter=condition, calculateTotal=True)["total"] for user in [owner, writer]]
        assert totals[0] > 0 == totals[1], (condition, totals)
    content = message("twice")
    twice = add(HIDDEN, content)
    owner.update(twice, {"keywords/private": True})
    equal(outcome(json.load(writer.http(import_path(owner.id, TEAM), content, RFC822))), "ok")
    equal(writer.update(twice, {"keywords/$flagged": True, "mailboxIds": {DONE: True}}), "ok")
    equal([writer.email(twice)[name] for name in ["mailboxIds", "keywords"]], [{DONE: True}, {"$flagged": True}])
    state = writer.state()
    writer.call("Email/set", destroy=[twice["id"]])
    equal([owner.email(twice)[name] for name in ["mailboxIds", "keywords"]], [{HIDDEN: True}, {"private": True}])
    equal(writer.call("Email/changes", sinceState=state)["destroyed"], [twice["id"]])
    equal(writer.call("Thread/changes", sinceState=state)["destroyed"], [twice["threadId"]])


def seen_is_the_same_as_in_imap():
    equal(["$seen" in user.email(shown)["keywords"] for user in [owner, reader, writer]], [False, False, True])
    writer.imap.select(f'"Other Users/{owner.address}/Team"')
    equal(writer.imap.search(None, "SEEN FLAGGED KEYWORD work")[1], [b"1"])
    state, unread = writer.state(), writer.folders()["Team"]["unreadEmails"]
    writer.imap.store("1", "-FLAGS", r"(\Seen)")
    equal(writer.call("Email/changes", sinceState=state)["updated"], [shown["id"]])
    equal(writer.folders()["Team"]["unreadEmails"], unread + 1)
    equal(outcome(writer.call("Email/set", ifInState=state)), "stateMismatch")
    email = add(TEAM, message("read"))
    for patch in [{"keywords": {"$seen": True}}, {"mailboxIds": {DONE: True}}, {f"mailboxIds/{TEAM}": True}]:
        equal((writer.update(email, patch), writer.email(email)["keywords"]), ("ok", {"$seen": True}))


def moving_between_shards():
    content = message("large", size=200_000)
    email = add(TEAM, content)
    owner.update(email, {"keywords/work": True})
    cases = [(writer, {"Fffff": True}, "invalidProperties", "ok"), (reader, reader.inbox(), "ok", "forbidden")]
    for user, place, *expected in [*cases, (writer, writer.inbox(), "ok", "ok")]:
        assert owner.email(email)
        copy = {"fromAccountId": owner.id, "accountId": user.id, "onSuccessDestroyOriginal": True}
        response = user.request(("Email/copy", copy | {"create": {"n": {"id": email["id"], "mailboxIds": place}}}))
        equal([outcome(result) for _, result, _ in response["methodResponses"]], expected)
    moved = writer.email(email, accountId=writer.id)
    equal((owner.email(email), moved["keywords"], moved["receivedAt"]), (None, {"work": True}, email["receivedAt"]))
    assert writer.http(f"/jmap/download/{writer.id}/{moved['blobId']}/x").read() == content


def share_with():
    def share(who, rights):
        return outcome(owner.call("Mailbox/set", update={DONE: {f"shareWith/{who}": rights}}))

    shares = [user.folders(properties=["name", "shareWith"])["Done"]["shareWith"] for user in [owner, writer]]
    equal(
        shares,
        [{reader.address: reader.folders()["Done"]["myRights"], "$staff": writer.folders()["Done"]["myRights"]}, None],
    )
    for who in ["nobody@example.org", "$nobody", owner.address, ""]:
        equal(share(who, {"mayReadItems": True}), "invalidProperties")
    equal(share(stranger.address, {"mayFly": True}), "invalidProperties")
    equal(share(stranger.address, {"mayReadItems": True, "maySetSeen": True}), "ok")
    assert stranger.imap.myrights(f'"Other Users/{owner.address}/Done"')[1][0].split()[-1].strip(b'"') == b"lrs"
    equal(stranger.session()["accounts"][owner.id]["isReadOnly"], False)
    equal(outcome(stranger.call("Blob/upload", create={"n": {"data": []}})), "forbidden")
    equal(outcome(stranger.call("Blob/copy", fromAccountId=stranger.id, blobIds=[])), "forbidden")
    setacl("Done", f"-{stranger.address}", "l")
    equal(
        (outcome(stranger.call("Mailbox/get")), list(stranger.session()["accounts"])),
        ("accountNotFound", [stranger.id]),
    )
    equal(share(stranger.address, None), "ok")


def events(user, last):
    """Yields the id and the changes of each event."""
    for line in user.http("/jmap/events?types=*&closeafter=no&ping=0", headers={"Last-Event-ID": last}):
        if line.startswith(b"id: "):
            last = line[4:].decode().strip()
        elif line.startswith(b"data: "):
            yield last, json.loads(line[6:])["changed"]


def websocket(user):
    """Returns a function that sends a message and reads one."""
    upgrade = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Protocol": "jmap"}
    upgrade |= {"Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": base64.b64encode(bytes(16))}
    equal(user.http("/jmap/ws", headers=upgrade).status, 101)
    stream = user.connection.sock.makefile("rwb")

    def exchange(sent):
        text = json.dumps(sent).encode().ljust(126)
        stream.write(b"\x81\xfe" + len(text).to_bytes(2) + bytes(4) + text)
        stream.flush()
        while True:
            kind, length = stream.read(2)
            payload = stream.read(int.from_bytes(stream.read(2)) if length == 126 else length)
            if kind == 0x81:
                return json.loads(payload)

    return exchange


def push_and_revocation():
    def by_socket():
        get = request_of([("Email/get", {"ids": [shown["id"]], "properties": ["id"]})]) | {"@type": "Request"}
        return [outcome(exchange(get)["methodResponses"][0][1]) for exchange in sockets]

    def states(state):
        return {owner.id: dict.fromkeys(["Email", "Mailbox", "Thread"], state)}

    sockets = [websocket(user) for user in GUESTS]
    equal(by_socket(), ["accountNotFound", "ok", "ok"])
    equal(websocket(writer)({"@type": "WebSocketPushEnable", "pushState": "0"})["changed"], states(writer.state()))
    equal(next(events(stranger, f"0~{owner.id}:1.1"))[1], states("0.0"))
    stream = events(reader, "0")
    first, _ = next(stream)
    add(HIDDEN, message("secret5"))
    add(TEAM, message("news"))
    equal([next(stream)[1], next(events(reader, first))[1]], [states(reader.state())] * 2)
    pages = [user.http(f"/message/{owner.id}/{shown['id']}").read().decode() for user in [reader, writer]]
    images = [re.search(r'/inline/\d[^"]+', page)[0] for page in pages]
    equal([stranger.http(image).status for image in images], [200, 200])
    owner.call(
        "Mailbox/set", update={one["id"]: {f"shareWith/{reader.address}": None} for one in owner.folders().values()}
    )
    cli("group", "remove", "staff", writer.address)
    equal(by_socket(), ["accountNotFound"] * 3)
    equal([stranger.http(image).status for image in images], [404, 404])
    equal([user.http(f"/jmap/download/{owner.id}/{shown['blobId']}/x").status for user in GUESTS], [404] * 3)
    until("the stream reports the end", lambda: next(stream)[1] == states("0.0"))
    equal(reader.session()["state"], lonely_state)


sessions()
methods()
routes()
hidden_folders_have_no_effect()
seen_is_the_same_as_in_imap()
moving_between_shards()
share_with()
push_and_revocation()
print("done")
