"""A user's mail program by jmap-engine (PyPI): drafts, sending, reading, changes and events, again and again while nodes of the cluster die.
Its argument is JSON with `host`, `user`, `password` and `folder`. After each round it writes the number of rounds to the file `rounds` there,
and ends after the round in which a file `enough` is there."""

import json
import sys
import threading
import time
from pathlib import Path

import requests
from jmap_engine import JMAPClient
from jmap_engine.exceptions import JMAPMethodError, JMAPNetworkError

PLACE = json.loads(sys.argv[1])
USER = PLACE["user"]
PATIENCE_S = 60
PAUSE_S = 0.1
# A message that a node had claimed when it was killed is delivered when the claim ends, after five minutes at most
# (docs/reference/smtp.md).
ARRIVAL_S = 10
ROUND = "X-Round"
# Of one length: `header` finds what is contained (RFC 8621 section 4.4.1).
NAME = "{:05}"
USING = [f"urn:ietf:params:jmap:{name}" for name in ("core", "mail", "submission")]


def connect():
    client = JMAPClient(f"https://{PLACE['host']}", USER, PLACE["password"])
    client.connect()
    return client


def again(action, patience_s=PATIENCE_S):
    """Repeats what a lost node, a node without a quorum or a change by somebody else has prevented, until there is a result."""
    end = time.monotonic() + patience_s
    while True:
        try:
            result = action()
            if result is not None:
                return result
            reason = "nothing came"
        except JMAPNetworkError as error:
            # Another attempt would reach another node and hide it.
            if "CERTIFICATE" in str(error):
                raise
            reason = error
        except JMAPMethodError as error:
            if error.error_type not in ("stateMismatch", "serverUnavailable"):
                raise
            reason = error
        if time.monotonic() > end:
            raise TimeoutError(reason)
        time.sleep(PAUSE_S)


class Events(threading.Thread):
    """Follows the Email state by server-sent events (RFC 8620 section 7.3), and goes on with the last one when a connection ends."""

    def __init__(self):
        super().__init__(daemon=True)
        self.email, self.last = None, None

    def run(self):
        while True:
            try:
                self.follow(again(connect))
            except requests.RequestException:
                pass

    def follow(self, client):
        url = client.session.event_source_url.format(types="*", closeafter="no", ping=5)
        headers = {"Last-Event-ID": self.last} if self.last else {}
        with client.session.session.get(url, headers=headers, stream=True, timeout=PATIENCE_S) as response:
            response.raise_for_status()
            for line in response.iter_lines(chunk_size=1, decode_unicode=True):
                name, _, value = line.partition(": ")
                if name == "id":
                    self.last = value
                elif name == "data" and "changed" in value:
                    (types,) = json.loads(value)["changed"].values()
                    self.email = types.get("Email", self.email)


class User:
    def __init__(self):
        self.client = again(connect)
        self.account = self.client.session.get_account_id()
        self.box = {box["role"]: box["id"] for box in again(self.client.get_mailboxes)}
        self.identity = again(self.client.get_identities)[0]["id"]
        # Followed by changes alone.
        self.state, self.known = again(lambda: self.call("Email/get", ids=[]))["state"], set()
        self.late = set()
        self.events = Events()
        self.events.start()

    def request(self, *calls):
        calls = [[name, {"accountId": self.account, **arguments}, name] for name, arguments in calls]
        return [response[1] for response in self.client.make_request(calls, USING)["methodResponses"]]

    def call(self, name, **arguments):
        return self.request((name, arguments))[0]

    def find(self, number, role):
        """The Emails of a round in a mailbox, and the state in which they were there."""
        wanted = {"inMailbox": self.box[role], "header": [ROUND, number]}
        ids = {"resultOf": "Email/query", "name": "Email/query", "path": "/ids"}
        got = self.request(
            ("Email/query", {"filter": wanted}), ("Email/get", {"#ids": ids, "properties": ["keywords", "subject"]})
        )[1]
        return got["list"], got["state"]

    def draft(self, number):
        """`ifInState`: when an attempt is made after all, the next one does not make a second draft."""
        drafts, state = self.find(number, "drafts")
        if drafts:
            return drafts[0]["id"]
        draft = {
            "mailboxIds": {self.box["drafts"]: True},
            "keywords": {"$draft": True},
            "from": [{"email": USER}],
            "to": [{"name": "Änne", "email": USER}],
            "subject": f"Grüße {number}",
            f"header:{ROUND}": f" {number}",
            "textBody": [{"partId": "text", "type": "text/plain"}],
            "bodyValues": {"text": {"value": "Bis bald!"}},
        }
        return self.call("Email/set", ifInState=state, create={"draft": draft})["created"]["draft"]["id"]

    def send(self, draft):
        sent = self.call("EmailSubmission/get", ids=None)
        if all(submission["emailId"] != draft for submission in sent["list"]):
            submission = {"emailId": draft, "identityId": self.identity}
            made = self.call("EmailSubmission/set", ifInState=sent["state"], create={"send": submission})
            assert made["created"], made
        moved = {"keywords/$draft": None, "mailboxIds": {self.box["sent"]: True}}
        return self.call("Email/set", update={draft: moved})["updated"]

    def follow_changes(self):
        changes = self.call("Email/changes", sinceState=self.state)
        self.known = (self.known | set(changes["created"])) - set(changes["destroyed"])
        self.state = changes["newState"]
        return None if changes["hasMoreChanges"] else True

    def round(self, number):
        draft = again(lambda: self.draft(number))
        again(lambda: self.send(draft))
        try:
            arrived = again(lambda: self.find(number, "inbox")[0] or None, ARRIVAL_S)[0]["id"]
        except TimeoutError:
            self.late.add(number)
            return
        again(lambda: self.call("Email/set", update={arrived: {"keywords/$seen": True}})["updated"])
        shown = again(lambda: self.client.get_emails([arrived], ["keywords", "subject"]))[0]
        assert (shown["keywords"], shown["subject"]) == ({"$seen": True}, f"Grüße {number}"), shown
        again(self.follow_changes)

    def check(self, rounds):
        """Everything is there once, and who followed the changes has what there is."""
        for number in map(NAME.format, range(rounds)):
            counts = [len(again(lambda: self.find(number, role))[0]) for role in ("drafts", "sent", "inbox")]
            assert counts == [0, 1, 1] or number in self.late and counts == [0, 1, 0], (number, counts)
        assert len(self.late) <= 1, self.late
        # What was late may come now.
        again(lambda: self.follow_changes() and self.known == set(self.client.query_emails()) or None)
        again(lambda: self.follow_changes() and self.events.email == self.state or None)


def main():
    user, rounds = User(), 0
    folder = Path(PLACE["folder"])
    while not (folder / "enough").exists():
        user.round(NAME.format(rounds))
        rounds += 1
        (folder / "new").write_text(str(rounds))
        (folder / "new").replace(folder / "rounds")
    user.check(rounds)
    print("done")


main()
