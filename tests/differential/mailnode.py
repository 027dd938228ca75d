"""One mailnode process, and clients for its HTTP API, JMAP, ManageSieve and IMAP."""

import base64
import http.client
import imaplib
import json
import re
import select
import socket
import ssl
import subprocess
import threading

import copies
from names import HOST, HOST_DOMAIN
from processes import PATIENCE, server, wait_for

OPTIONS = [
    *("--ephemeral-ports", "--bind=127.0.0.1", f"--hostname={HOST}", f"--domain={HOST_DOMAIN}"),
    *("--spam-filter=false", "--search-index=false", "--recipients-per-hour=0", "--alert-to=none"),
    # What waits for a full mailbox is tried once.
    "--queue-retry-first=3600",
]


def base64_of(text):
    return base64.b64encode(text.encode()).decode()


class Node:
    def __init__(self, stack, binary, directory, options):
        self.binary, self.data, self.log = binary, directory, directory.with_suffix(".log")
        command = [binary, "--data", directory, "--name", directory.name, *OPTIONS, *options]
        stack.enter_context(server(command, self.log, {}, "KILL"))
        wait_for("a node", lambda: "Try next:" in self.log.read_text(), self.log)
        listeners = json.loads((directory / "listeners.json").read_text())["listeners"]
        self.ports = {listener["name"]: int(listener["address"].rpartition(":")[2]) for listener in listeners}
        self.tls = ssl.create_default_context()
        self.tls.check_hostname, self.tls.verify_mode = False, ssl.CERT_NONE
        self.connections = threading.local()

    def cli(self, *arguments):
        command = [self.binary, "--data", self.data, *arguments]
        return subprocess.run(command, env={}, capture_output=True, text=True, check=True).stdout.strip()

    def https(self, method, path, authorization, body=None):
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        headers = {"Authorization": authorization, "Content-Type": "application/json"}
        if not hasattr(self.connections, "own"):
            port = self.ports["https"]
            self.connections.own = http.client.HTTPSConnection("127.0.0.1", port, timeout=PATIENCE, context=self.tls)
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
