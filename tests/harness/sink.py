"""A next hop: an SMTP or LMTP server on loopback or a Unix socket, which passes what it receives to a function."""

import re
import socket
import socketserver
import threading
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple


class Mail(NamedTuple):
    sender: str
    recipients: list[str]
    data: bytes


class Sink(socketserver.ThreadingTCPServer):
    """Serves until its `with` ends. It rejects recipients that begin with `gone`; if it `defers`, every session."""

    daemon_threads = True
    request_queue_size = 256

    def __init__(
        self, receive: Callable[[Mail], object], path: Path | None = None, is_lmtp: bool = False, defers: bool = False
    ) -> None:
        self.receive, self.is_lmtp, self.defers = receive, is_lmtp, defers
        self.address_family = socket.AF_UNIX if path else socket.AF_INET
        super().__init__(str(path) if path else ("127.0.0.1", 0), Session)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class Session(socketserver.StreamRequestHandler):
    server: Sink

    def reply(self, text: str) -> None:
        self.wfile.write(f"{text}\r\n".encode())

    def read_data(self) -> bytes:
        lines = []
        # Like a careless server, it also stops at a dot with a bare LF, so that smuggling would show.
        while (line := self.rfile.readline()) not in (b".\r\n", b".\n", b""):
            lines.append(line.removeprefix(b"."))
        return b"".join(lines)

    def handle(self) -> None:
        # A client need not wait for the reply to QUIT.
        with suppress(ConnectionError):
            self.converse()

    def converse(self) -> None:
        if self.server.defers:
            return self.reply("421 later")
        self.reply("220 relay.example.net")

        sender, recipients = "", []
        for line in self.rfile:
            verb, path = line[:4].upper(), re.search("<(.*?)>", line.decode(errors="replace"))
            answer = "250 2.0.0 Ok"
            if verb == (b"LHLO" if self.server.is_lmtp else b"EHLO"):
                answer = "250-relay.example.net\r\n250-DSN\r\n250-SMTPUTF8\r\n250 8BITMIME"
            elif verb in (b"LHLO", b"EHLO", b"HELO"):
                return self.reply("554 5.5.1 Wrong protocol")
            elif verb == b"MAIL":
                sender, recipients = path[1], []
            elif verb == b"RCPT" and path[1].startswith("gone"):
                answer = "550 5.1.1 No such user"
            elif verb == b"RCPT":
                recipients.append(path[1])
            elif verb == b"DATA":
                self.reply("354 Go ahead")
                self.server.receive(Mail(sender, recipients, self.read_data()))
                answer = "\r\n".join([answer] * (len(recipients) if self.server.is_lmtp else 1))
            elif verb == b"QUIT":
                return self.reply("221 Bye")
            self.reply(answer)
