"""The rules of RFC 8620 section 5.3 for every type that has /set, in the own account and in a shared one."""

import base64
import http.client
import json
import re
import socket
import ssl
import sys
import traceback
from dataclasses import dataclass
from pathlib import Path

PLACE = json.loads(sys.argv[1])
TLS = ssl.create_default_context(cafile=PLACE["certificate"])
METHODS = Path(__file__).parents[3] / "protocols/jmap/src/exchange.rs"
ANN, BOB = PLACE["user"], "bob@example.org"
socket.setdefaulttimeout(50)


def equal(found, expected):
    assert found == expected, f"{found!r} is not {expected!r}"


class Client:
    def __init__(self, name, account=None):
        self.name, self.headers = name, {"Content-Type": "application/json"}
        self.connection = http.client.HTTPSConnection("localhost", PLACE["ports"]["https"], context=TLS)
        login = self.http("/login", json.dumps({"name": name, "password": PLACE["password"], "bearer": True}))
        self.headers["Authorization"] = f"Bearer {login['token']}"
        session = self.http("/jmap/session")
        self.using = list(session["capabilities"])
        self.account = account or session["primaryAccounts"]["urn:ietf:params:jmap:mail"]

    def http(self, path, body=None):
        self.connection.request("GET" if body is None else "POST", path, body, self.headers)
        return json.load(self.connection.getresponse())

    def request(self, *calls):
        calls = [[name, {"accountId": self.account, **more}, "c"] for name, more in calls]
        return json.dumps({"@type": "Request", "using": self.using, "methodCalls": calls})

    def calls(self, *calls):
        return [response[1] for response in self.http("/jmap/api", self.request(*calls))["methodResponses"]]

    def call(self, method, **arguments):
        return self.calls((method, arguments))[0]

    def create(self, kind, properties):
        response = self.call(f"{kind}/set", create={"new": properties})
        assert response.get("created"), response
        return response["created"]["new"]["id"]

    def by_websocket(self, call):
        upgrade = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Protocol": "jmap"}
        upgrade |= {"Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": base64.b64encode(bytes(16))}
        self.connection.request("GET", "/jmap/ws", headers=self.headers | upgrade)
        equal(self.connection.getresponse().status, 101)
        text = self.request(call).encode().ljust(126)
        self.connection.sock.sendall(b"\x81\xfe" + len(text).to_bytes(2) + bytes(4) + text)
        stream = self.connection.sock.makefile("rb")
        while True:
            kind, length = stream.read(2)
            payload = stream.read(int.from_bytes(stream.read(2)) if length == 126 else length)
            if kind == 0x81:
                return json.loads(payload)["methodResponses"][0][1]


@dataclass
class Row:
    client: Client
    kind: str
    # None for the object that every account has.
    new: dict | None
    change: dict
    # Properties that cannot be a list of numbers.
    typed: list[str]
    id: str = ""

    def call(self, method, **arguments):
        return self.client.call(f"{self.kind}/{method}", **arguments)

    def get(self):
        response = self.call("get", ids=[self.id])
        return response["list"][0], response.get("state")

    def update(self, patch):
        response = self.call("set", update={self.id: patch})
        equal((list(response["updated"] or []), response["notUpdated"]), ([self.id], None))


def an_update_without_a_change_succeeds(row):
    whole, state = row.get()
    for patch in [{}, {"id": row.id}, whole]:
        row.update(patch)
        equal(row.get(), (whole, state))


def errors_name_all_properties(row):
    before = row.get()
    wrong = {"id": "other"} | {name: [1] for name in row.typed}
    errors = [row.call("set", update={row.id: row.change | wrong})["notUpdated"][row.id]]
    if row.new:
        errors.append(row.call("set", create={"new": row.new | wrong})["notCreated"]["new"])
    for error in errors:
        equal((error["type"], sorted(error.get("properties", []))), ("invalidProperties", sorted(wrong)))
    equal(row.get(), before)


def a_path_must_exist(row):
    if row.kind == "Email":  # The slash in a keyword need not be escaped.
        return
    error = row.call("set", update={row.id: {f"{next(iter(row.change))}/no/such": True}})["notUpdated"][row.id]
    equal(error["type"], "invalidPatch")


def unknown_ids_are_not_found(row):
    for unknown in ["none", "x" * 200, "#none"]:
        equal(row.call("set", update={unknown: {}})["notUpdated"][unknown]["type"], "notFound")
        equal(row.call("set", destroy=[unknown])["notDestroyed"][unknown]["type"], "notFound")


def a_large_call_names_its_limit(row):
    error = row.call("set", destroy=[f"x{number}" for number in range(251)])
    equal(error, {"type": "requestTooLarge", "description": "a call is limited to 250 changes (maxObjectsInSet)"})


def a_whole_object_is_a_patch(row):
    whole, state = row.get()
    row.update(whole | row.change)
    equal({name: row.get()[0][name] for name in row.change}, row.change)
    if f'"{row.kind}/changes"' not in METHODS.read_text():
        return
    changes = row.call("changes", sinceState=state)
    if (row.client.name, row.kind) == (BOB, "Mailbox"):
        equal(changes["type"], "cannotCalculateChanges")
    else:
        equal([changes["created"], changes["updated"], changes["destroyed"]], [[], [row.id], []])


def later_calls_resolve_creation_ids(row):
    if not row.new:
        return
    equal(row.call("set", destroy=[row.id])["destroyed"], [row.id])
    calls = [{"create": {"new": row.new}}, {"update": {"#new": row.change}}, {"destroy": ["#new"]}]
    created, updated, destroyed = row.client.calls(*[(f"{row.kind}/set", call) for call in calls])
    equal([list(updated["updated"] or []), destroyed["destroyed"]], [[created["created"]["new"]["id"]]] * 2)


def a_destroyed_object_is_not_reported_as_missing(row):
    if not row.new:
        return
    new = row.client.create(row.kind, row.new)
    response = row.call("set", update={new: {}}, destroy=[new, new])
    equal((response["destroyed"], response["notDestroyed"]), ([new], None))
    assert response["updated"] or response["notUpdated"][new]["type"] == "willDestroy", response


RULES = [
    an_update_without_a_change_succeeds,
    errors_name_all_properties,
    a_path_must_exist,
    unknown_ids_are_not_found,
    a_large_call_names_its_limit,
    a_whole_object_is_a_patch,
    later_calls_resolve_creation_ids,
    a_destroyed_object_is_not_reported_as_missing,
]


def table(push_port):
    ann = Client(ANN)
    bob = Client(BOB, ann.account)
    team = ann.create("Mailbox", {"name": "Team"})
    rights = ann.call("Mailbox/get", ids=[team])["list"][0]["myRights"]
    equal(ann.call("Mailbox/set", update={team: {f"shareWith/{BOB}": rights}})["notUpdated"], None)
    email = {"mailboxIds": {team: True}, "from": [{"email": ANN}], "to": [{"email": BOB}]}
    email |= {"textBody": [{"partId": "1", "type": "text/plain"}], "bodyValues": {"1": {"value": "Grüße"}}}
    envelope = {"mailFrom": {"email": ANN, "parameters": {"HOLDFOR": "3600"}}, "rcptTo": [{"email": BOB}]}
    submission = {"identityId": "own", "emailId": ann.create("Email", email), "envelope": envelope}
    script = {"name": "old", "blobId": ann.http(f"/jmap/upload/{ann.account}", "keep;")["blobId"]}
    push = {"deviceClientId": "phone", "url": f"https://127.0.0.1:{push_port}/"}
    for client in [ann, bob]:
        yield Row(client, "Mailbox", {"name": "old", "parentId": team}, {"name": "new"}, ["name", "sortOrder"])
        yield Row(client, "Email", email, {"keywords": {"$flagged": True}}, ["keywords", "mailboxIds"])
    yield Row(ann, "EmailSubmission", submission, {"undoStatus": "canceled"}, ["identityId", "emailId"])
    yield Row(ann, "Identity", None, {"name": "new"}, ["replyTo", "textSignature"])
    yield Row(ann, "Identity", {"email": ANN}, {"name": "new"}, ["email", "bcc"])
    yield Row(ann, "VacationResponse", None, {"subject": "new"}, ["isEnabled", "toDate"])
    yield Row(ann, "MailboxRetention", None, {"days": 3}, ["days", "seconds"])
    yield Row(ann, "SieveScript", script, {"name": "new"}, ["name", "blobId", "isActive"])
    yield Row(ann, "AddressBook", None, {"name": "new"}, ["sortOrder", "myRights"])
    yield Row(ann, "ContactCard", {"name": {"full": "old"}}, {"name": {"full": "new"}}, ["emails", "addressBookIds"])
    yield Row(ann, "PushSubscription", push, {"types": ["Email"]}, ["expires", "url"])
    yield Row(ann, "MaskedEmail", {"description": "old"}, {"description": "new"}, ["state", "forDomain"])


def rules():
    failures = []
    # A push service that never answers.
    with socket.create_server(("127.0.0.1", 0)) as push:
        rows = list(table(push.getsockname()[1]))
        equal({row.kind for row in rows}, set(re.findall(r'"(\w+)/set" =>', METHODS.read_text())))
        for row in rows:
            row.id = row.client.create(row.kind, row.new) if row.new else row.call("get")["list"][0]["id"]
            for rule in RULES:
                try:
                    rule(row)
                except (AssertionError, LookupError, TypeError):
                    failures.append(f"{row.kind} as {row.client.name}, {rule.__name__}: {traceback.format_exc()}")
    assert not failures, "\n".join(failures)


def hidden():
    """A guest asks for the name of a mailbox that only the owner sees, and goes on as if that had worked."""
    ann = Client(ANN)
    bob = Client(BOB, ann.account)
    team = ann.create("Mailbox", {"name": "Team"})
    rights = ann.call("Mailbox/get", ids=[team])["list"][0]["myRights"]
    ann.call("Mailbox/set", update={team: {f"shareWith/{BOB}": rights}})
    # Updates run in the order of their ids.
    child, parent = (ann.create("Mailbox", {"name": name, "parentId": team}) for name in ["child", "parent"])
    secret = ann.create("Mailbox", {"name": "secret", "parentId": parent})
    ann.call("Mailbox/set", update={child: {"parentId": parent}, secret: {"shareWith": {}}})
    before = ann.call("Mailbox/get")
    taken = {"name": "secret", "parentId": parent}
    for call in [
        {"update": {child: taken}, "destroy": [child]},
        {"update": {child: taken, parent: {"name": "moved"}}, "destroy": [child]},
        {"create": {"new": taken | {"sortOrder": 7}}},
        {"create": {"new": taken, "below": {"name": "below", "parentId": "#new"}}},
        {"create": {"new": taken}, "update": {child: {"parentId": "#new"}}},
    ]:
        response = bob.call("Mailbox/set", **call)
        error = response["notCreated"]["new"] if "create" in call else response["notUpdated"][child]
        equal((error["type"], response["destroyed"]), ("alreadyExists", None))
        equal(ann.call("Mailbox/get"), before)
    response = bob.call("Mailbox/set", create={"new": taken, "other": taken | {"name": "other"}})
    equal(list(response["created"]), ["other"])


def using():
    """Prints the outcomes of a method without its capability, and of one that does not exist."""
    ann = Client(ANN)
    ann.using = ["urn:ietf:params:jmap:core"]
    responses = [ann.call("Nothing/get"), ann.call("Identity/get"), ann.by_websocket(("Identity/get", {}))]
    print(*[response.get("type", "ok") for response in responses])


{"rules": rules, "hidden": hidden, "using": using}[sys.argv[2]]()
