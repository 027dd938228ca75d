"""Minimal SMTP, IMAP and JMAP clients for loopback. They parse little, because they share cores with the server."""

import base64
import http.client
import json
import socket
import ssl
from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import Any, Self

from .waiting import TIMEOUT_S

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

    def send_mail(self, sender: str, recipient: str, data: bytes) -> None:
        """`data` is sent as it is: its lines must end in CRLF, and none may begin with a dot."""
        self.send(f"MAIL FROM:<{sender}> BODY=8BITMIME", f"RCPT TO:<{recipient}>", "DATA")
        self.expect(250, 250, 354)
        self.socket.sendall(data + b".\r\n")
        self.expect(250)


class Imap(Connection):
    def __init__(self, port: int, user: str, password: str, has_tls: bool = True) -> None:
        super().__init__(port, has_tls)
        self.line()
        self.command(f'LOGIN {user} "{password}"')

    def command(self, text: str) -> list[bytes]:
        """The untagged lines and their literals."""
        self.send(f"a {text}")
        lines = []
        while not (line := self.line()).startswith(b"a "):
            lines.append(line)
            if line.endswith(b"}\r\n"):
                lines.append(self.reader.read(int(line[line.rindex(b"{") + 1 : -3])))
        if not line.startswith(b"a OK"):
            raise RuntimeError(f"IMAP {text[:200]}: {line!r}")
        return lines

    def append(self, texts: Iterable[str]) -> None:
        """Adds ASCII messages to the inbox with one command (RFC 3502)."""
        self.command("APPEND INBOX" + "".join(f" {{{len(text)}+}}\r\n{text}" for text in texts))

    def count(self) -> int:
        return int(self.command("STATUS INBOX (MESSAGES)")[-1].split()[-1].rstrip(b")"))

    def select(self) -> int:
        """Selects the inbox, and returns its number of messages."""
        return next(int(line.split()[1]) for line in self.command("SELECT INBOX") if line.endswith(b" EXISTS\r\n"))

    def search(self, key: str, term: str) -> list[str]:
        lines = self.command(f'SEARCH {key} "{term}"')
        return next(line for line in lines if line.startswith(b"* SEARCH")).decode().split()[2:]


class Jmap:
    def __init__(self, port: int, user: str, password: str, using: Sequence[str] = ("core", "mail")) -> None:
        self.using = [f"urn:ietf:params:jmap:{name}" for name in using]
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=TIMEOUT_S, context=TLS)
        login = base64.b64encode(f"{user}:{password}".encode()).decode()
        self.headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}
        self.account = json.loads(self.request("/jmap/session"))["primaryAccounts"][JMAP_MAIL]

    def close(self) -> None:
        self.connection.close()

    def request(self, path: str, body: bytes | None = None) -> bytes:
        """GET, or POST with a body."""
        self.connection.request("POST" if body else "GET", path, body, self.headers)
        response = self.connection.getresponse()
        if response.status >= 300:
            raise RuntimeError(f"JMAP {path}: {response.status} {response.read()!r}")
        return response.read()

    def call(self, method: str, **arguments: object) -> Any:
        return self.calls((method, arguments))

    def calls(self, *calls: tuple[str, dict[str, object]]) -> Any:
        """One request, whose call ids count from 0. Returns the last result."""
        sent = [[name, {"accountId": self.account, **given}, str(at)] for at, (name, given) in enumerate(calls)]
        body = json.dumps({"using": self.using, "methodCalls": sent}).encode()
        responses = json.loads(self.request("/jmap/api", body))["methodResponses"]
        for (method, _), (name, result, _) in zip(calls, responses):
            if name != method:
                raise RuntimeError(f"JMAP {method}: {result}")
        return result

    def search(self, key: str, term: str) -> list[str]:
        return list(self.call("Email/query", filter={key: term}, calculateTotal=True)["ids"])
