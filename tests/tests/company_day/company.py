"""What the scripts of the day share: the cluster, its clients, and the mail that was sent."""

import email
import email.policy
import imaplib
import json
import os
import re
import smtplib
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import requests
import urllib3

SITE = json.loads(Path("site.json").read_text())
NODES, PASSWORD = SITE["nodes"], SITE["password"]
ANN = "ann@example.org"
PATIENCE_SECONDS = 1200 if "MAILNODE_WHOLE_CORPUS" in os.environ else 120

# The nodes have self-signed certificates.
urllib3.disable_warnings()
imaplib._MAXLINE = 10_000_000


def cli(*arguments, node=0, text=""):
    command = [SITE["binary"], "--data", NODES[node]["data"], *arguments]
    done = subprocess.run(command, input=text, capture_output=True, text=True, env={}, check=False)
    assert done.returncode == 0, (arguments, done.stderr)
    return done.stdout


def address(node, service):
    return NODES[node]["host"], NODES[node]["ports"][service]


def until(what, look):
    """Looks again and again until `look` returns something."""
    end = time.monotonic() + PATIENCE_SECONDS
    while not (found := look()):
        assert time.monotonic() < end, f"timed out: {what}"
        time.sleep(0.1)
    return found


def is_withheld_spam(message):
    return message["held"] and all("spam is not forwarded" in to["said"] for to in message["recipients"])


def queued():
    return [message for message in json.loads(cli("queue", "list", "--json")) if not is_withheld_spam(message)]


def wait_for_the_queue():
    try:
        until("the queue is empty", lambda: not queued())
    except AssertionError as error:
        raise AssertionError(f"still queued: {queued()[:10]}") from error


class Sender(smtplib.SMTP):
    """A session of another mail host, through the balancer."""

    def __init__(self, node, source=SITE["sender"]):
        self.source = source
        super().__init__(*address(node, "smtp"), "mx.sender.example", PATIENCE_SECONDS, (SITE["balancer"], 0))
        self.ehlo()

    def _get_socket(self, host, port, timeout):
        connection = super()._get_socket(host, port, timeout)
        connection.sendall(f"PROXY TCP4 {self.source} {host} 40000 25\r\n".encode())
        return connection


def imap(node, user):
    session = imaplib.IMAP4(*address(node, "imap"), timeout=PATIENCE_SECONDS)
    session.login(user, PASSWORD)
    return session


def ok(response):
    assert response[0] == "OK", response
    return response[1]


def folder(session, name):
    """Selects a folder and returns `{uid: content}`, which is empty when there is no such folder."""
    status, count = session.select(name)
    if status != "OK" or count == [b"0"]:
        return {}
    found = [item for item in ok(session.uid("FETCH", "1:*", "BODY.PEEK[]")) if isinstance(item, tuple)]
    return {int(re.search(rb"UID (\d+)", line)[1]): content for line, content in found}


class Jmap:
    USING = tuple(f"urn:ietf:params:jmap:{name}" for name in ("core", "mail", "submission", "vacationresponse"))

    def __init__(self, node, user):
        self.base, self.http = "https://{}:{}".format(*address(node, "https")), requests.Session()
        self.http.trust_env, self.http.verify = False, False
        login = self.request("POST", "/login", json={"name": user, "password": PASSWORD, "bearer": True})
        self.http.headers["Authorization"] = f"Bearer {login.json()['token']}"
        self.account = self.request("GET", "/jmap/session").json()["primaryAccounts"][self.USING[1]]

    def request(self, method, path, **more):
        response = self.http.request(method, self.base + path, timeout=PATIENCE_SECONDS, **more)
        assert response.ok, (path, response.status_code, response.text)
        return response

    def call(self, method, **arguments):
        body = {"using": self.USING, "methodCalls": [[method, {"accountId": self.account, **arguments}, "0"]]}
        name, result, _ = self.request("POST", "/jmap/api", json=body).json()["methodResponses"][0]
        assert name == method and not result.get("notCreated") and not result.get("notUpdated"), (method, result)
        return result

    def download(self, blob):
        return self.request("GET", f"/jmap/download/{self.account}/{blob}/file").content


def save(name, value):
    Path(f"{name}.json").write_text(json.dumps(value))


def load(name):
    return json.loads(Path(f"{name}.json").read_text())


def content_of(letter):
    return Path(f"mail/{letter['number']}.eml").read_bytes()


def number_of(content):
    """The number that `prepare.py` wrote into a message."""
    return int(re.search(rb"^X-Day: (\d+)\r$", content, re.MULTILINE)[1])


def parse(content):
    return email.message_from_bytes(content, policy=email.policy.compat32)


def check_each(letters, check, connect=lambda node: node):
    """Calls `check(client, letter)` for each letter, a third of them on each node, and reports all that fail."""

    def on(node):
        client, failures = connect(node), []
        for letter in letters[node :: len(NODES)]:
            try:
                check(client, letter)
            except Exception as error:  # noqa: BLE001 - all failures are listed together
                failures.append(f"{letter['number']} {letter['name']}: {error!r:.600}")
        return failures

    with ThreadPoolExecutor(len(NODES)) as pool:
        failures = [failure for of_node in pool.map(on, range(len(NODES))) for failure in of_node]
    assert not failures, f"{check.__name__} failed for {len(failures)} messages:\n" + "\n".join(failures[:200])
