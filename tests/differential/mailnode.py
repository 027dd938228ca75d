"""One mailnode process, and clients for its HTTP API, JMAP, ManageSieve and IMAP."""

import base64
import http.client
import imaplib
import json
import re
import select
import socket
import threading

import copies
from harness import node
from harness.clients import TLS
from names import HOST, HOST_DOMAIN
from processes import PATIENCE

OPTIONS = [
    *(f"--hostname={HOST}", f"--domain={HOST_DOMAIN}"),
    *("--spam-filter=false", "--search-index=false", "--recipients-per-hour=0", "--alert-to=none"),
    # What waits for a full mailbox is tried once.
    "--queue-retry-first=3600",
]


def base64_of(text):
    return base64.b64encode(text.encode()).decode()


class Node(node.Node):
    def __init__(self, binary, directory, options):
        flags = ["--name", directory.name, *OPTIONS, *options]
        # Each site sets its own relay.
        super().__init__(binary, directory, *flags, environment={}, banner="Try next:", has_relay=False)
        self.connections = threading.local()

    def https(self, method, path, authorization, body=None):
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        headers = {"Authorization": authorization, "Content-Type": "application/json"}
        if not hasattr(self.connections, "own"):
            port = self.ports["https"]
            self.connections.own = http.client.HTTPSConnection("127.0.0.1", port, timeout=PATIENCE, context=TLS)
        connection = self.connections.own
        # An idle connection is readable only when the node has closed it.
        if connection.sock and select.select([connection.sock], [], [], 0)[0]:
            connection.close()
        connection.request(method, path, data, headers)
        response = connection.getresponse()
        text = response.read()
        if response.status >= 300:
            raise RuntimeError(f"{method} {path}: {response.status} {text.decode()}")
        return json.loads(text or "null")

    def imap(self, login):
        client = imaplib.IMAP4("127.0.0.1", self.ports["imap"], PATIENCE)
        client.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        client.login(*login)
        return client

    def read(self, login):
        with self.imap(login) as client:
            client.list('""', "* RETURN (STATUS (MESSAGES))")
            for status in client.response("STATUS")[1]:
                folder, count = re.fullmatch(r'"?(.*?)"? \(MESSAGES (\d+)\)', status.decode()).groups()
                if count == "0":
                    continue
                client.select(folder, readonly=True)
                for item in client.fetch("1:*", "(FLAGS BODY.PEEK[])")[1]:
                    if isinstance(item, tuple):
                        flags = {flag.decode().lower() for flag in imaplib.ParseFlags(item[0])} - {r"\recent"}
                        yield copies.stored(login[0], folder, flags, item[1])

    def put_script(self, login, script):
        """Returns the refusal, if any."""
        plain = base64_of("\0".join(("", *login)))
        commands = (
            f'AUTHENTICATE "PLAIN" "{plain}"\r\nPUTSCRIPT "s" {{{len(script)}+}}\r\n{script}\r\nSETACTIVE "s"\r\n'
        )
        with socket.create_connection(("127.0.0.1", self.ports["managesieve"]), PATIENCE) as connection:
            connection.sendall(f"{commands}LOGOUT\r\n".encode())
            with connection.makefile() as replies:
                refusal = re.search(r"^NO( \{\d+\}\n)?.*", replies.read(), re.MULTILINE)
        return refusal and " ".join(refusal[0].split())

    def submit_by_jmap(self, login, recipients, data):
        """Returns the refusal, if any."""
        basic = f"Basic {base64_of(':'.join(login))}"
        using = [f"urn:ietf:params:jmap:{name}" for name in ("core", "mail", "submission")]
        account = self.https("GET", "/jmap/session", basic)["primaryAccounts"][using[1]]

        def call(method, **arguments):
            request = {"using": using, "methodCalls": [[method, {"accountId": account, **arguments}, "0"]]}
            return self.https("POST", "/jmap/api", basic, request)["methodResponses"][0][1]

        blob = self.https("POST", f"/jmap/upload/{account}", basic, data)["blobId"]
        drafts = call("Mailbox/query", filter={"role": "drafts"})["ids"][0]
        email = call("Email/import", emails={"e": {"blobId": blob, "mailboxIds": {drafts: True}}})["created"]["e"]["id"]
        identity = next(entry["id"] for entry in call("Identity/get")["list"] if entry["email"] == login[0])
        envelope = {"mailFrom": {"email": login[0]}, "rcptTo": [{"email": address} for address in recipients]}
        result = call(
            "EmailSubmission/set", create={"s": {"emailId": email, "identityId": identity, "envelope": envelope}}
        )
        call("Email/set", destroy=[email])
        return None if result.get("created") else json.dumps(result)
