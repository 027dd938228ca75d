"""The rest of the world, on loopback: a name server without records, and a relay that writes into a Maildir.

    internet.py MAILDIR

The relay rejects gone@, and defers busy@ until the file MAILDIR/idle exists.
"""

import socket
import sys
from pathlib import Path

from aiosmtpd.controller import Controller
from aiosmtpd.handlers import Mailbox

HEADER_BYTES = 12


class Relay(Mailbox):
    async def handle_RCPT(self, _server, _session, envelope, address, _options):
        if address.startswith("gone@"):
            return "550 5.1.1 No such user"
        if address.startswith("busy@") and not Path(self.mail_dir, "idle").exists():
            return "450 4.2.1 Busy"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    def handle_message(self, message):
        """One field for each recipient, so that a search finds whole lines."""
        recipients = message["X-RcptTo"].split(", ")
        del message["X-RcptTo"]
        for recipient in recipients:
            message["X-RcptTo"] = recipient
        super().handle_message(message)


Controller(Relay(sys.argv[1]), hostname="127.0.0.1", port=2525, server_hostname="relay.remote.test").start()
with socket.socket(type=socket.SOCK_DGRAM) as server:
    server.bind(("127.0.0.1", 5353))
    while True:
        query, peer = server.recvfrom(4096)
        question = query[HEADER_BYTES : query.index(0, HEADER_BYTES) + 5]
        server.sendto(query[:2] + bytes.fromhex("8180 0001 0000 0000 0000") + question, peer)
