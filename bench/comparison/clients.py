"""Minimal SMTP, IMAP and JMAP clients for loopback. They parse little, because they share cores with the server."""

import base64
import http.client
import json
import socket
import ssl
from contextlib import suppress
from typing import Any, Self

from mix import Message, address

PASSWORD = "benchmark-secret"
TIMEOUT_S = 300
JMAP_MAIL = "urn:ietf:params:jmap:mail"
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


class Connection:
    def __init__(self, port: int, has_tls: bool) -> None:
        plain = socket.create_connection(("127.0.0.1", port), TIMEOUT_S)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket = TLS.wrap_socket(plain) if has_tls else plain
        self.reader = self.socket.makefile("rb")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        # Wakes a thread that is still reading.
        with suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)
        self.reader.close()
        self.socket.close()

    def send(self, *lines: str) -> None:
        self.socket.sendall("".join(f"{line}\r\n" for line in lines).encode())

    def line(self) -> bytes:
        if not (line := self.reader.readline()):
            raise ConnectionError("the server closed the connection")
        return line


class Smtp(Connection):
    def __init__(self, port: int) -> None:
        super().__init__(port, has_tls=False)
        self.expect(220)
        self.send("EHLO outside.test")
        self.expect(250)

    def expect(self, *codes: int) -> None:
        for code in codes:
            while (line := self.line())[3:4] == b"-":
                pass
            if int(line[:3]) != code:
                raise RuntimeError(f"SMTP: expected {code}, received {line!r}")

    def deliver(self, message: Message) -> None:
        self.send("MAIL FROM:<s@outside.test> BODY=8BITMIME", f"RCPT TO:<{address(message.user)}>", "DATA")
        self.expect(250, 250, 354)
        self.socket.sendall(message.data + b".\r\n")
        self.expect(250)


class Imap(Connection):
    def __init__(self, port: int, user: int) -> None:
        super().__init__(port, has_tls=True)
        self.line()
        self.command(f"LOGIN {address(user)} {PASSWORD}")

    def command(self, text: str) -> list[bytes]:
        """The untagged lines and their literals."""
        self.send(f"a {text}")
        lines = []
        while not (line := self.line()).startswith(b"a "):
            lines.append(line)
            if line.endswith(b"}\r\n"):
                lines.append(self.reader.read(int(line[line.rindex(b"{") + 1 : -3])))
        if not line.startswith(b"a OK"):
            raise RuntimeError(f"IMAP {text}: {line!r}")
        return lines

    def count(self) -> int:
        return int(self.command("STATUS INBOX (MESSAGES)")[-1].split()[-1].rstrip(b")"))

    def select(self) -> int:
        """Selects the inbox, and returns its number of messages."""
        return next(int(line.split()[1]) for line in self.command("SELECT INBOX") if line.endswith(b" EXISTS\r\n"))

    def search(self, key: str, term: str) -> list[str]:
        lines = self.command(f'SEARCH {key} "{term}"')
        return next(line for line in lines if line.startswith(b"* SEARCH")).decode().split()[2:]


class Jmap:
    def __init__(self, port: int, user: int) -> None:
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=TIMEOUT_S, context=TLS)
        login = base64.b64encode(f"{address(user)}:{PASSWORD}".encode()).decode()
        self.headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}
        self.account = self.request("GET", "/jmap/session")["primaryAccounts"][JMAP_MAIL]

    def close(self) -> None:
        self.connection.close()

    def request(self, method: str, path: str, body: str | None = None) -> Any:
        self.connection.request(method, path, body, self.headers)
        response = self.connection.getresponse()
        if response.status != 200:
            raise RuntimeError(f"JMAP {path}: {response.status} {response.read()!r}")
        return json.load(response)

    def call(self, method: str, **arguments: object) -> Any:
        return self.calls((method, arguments))

    def calls(self, *calls: tuple[str, dict[str, object]]) -> Any:
        """One request, whose call ids count from 0. Returns the last result."""
        sent = [[name, {"accountId": self.account, **given}, str(at)] for at, (name, given) in enumerate(calls)]
        body = json.dumps({"using": ["urn:ietf:params:jmap:core", JMAP_MAIL], "methodCalls": sent})
        for (method, _), (name, result, _) in zip(calls, self.request("POST", "/jmap/api", body)["methodResponses"]):
            if name != method:
                raise RuntimeError(f"JMAP {method}: {result}")
        return result

    def search(self, key: str, term: str) -> list[str]:
        return list(self.call("Email/query", filter={key: term}, calculateTotal=True)["ids"])
