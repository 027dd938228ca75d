"""The SMTP client of `--relaying`. It goes on after every refusal, as a spammer would."""

import socket
import ssl

import message
from dialogue import Verdict
from harness.clients import TLS
from mailnode import base64_of
from processes import PATIENCE
from scenario import PROXY, SUBMITTER

LOGIN = "logged in"
CLOSED = (ConnectionError, ssl.SSLEOFError)


class Session:
    def __init__(self, connection, tls, real, password):
        self.connection, self.lines = connection, connection.makefile("rb")
        self.tls, self.real, self.password = tls, real, password
        self.is_logged_in = False

    def read(self):
        try:
            while (line := self.lines.readline())[3:4] == b"-":
                pass
        except CLOSED:
            line = b""
        return line.decode(errors="replace").strip() or "connection closed"

    def ask(self, line):
        try:
            self.connection.sendall(f"{self.real(line)}\r\n".encode())
            return self.read()
        except CLOSED:
            return "connection closed"

    def greet(self):
        return self.ask("EHLO client.example.net")

    def plain(self, password):
        return base64_of(self.real(f"\0{SUBMITTER}\0{password}"))

    def start_tls(self):
        if self.ask("STARTTLS").startswith("220"):
            self.lines.close()
            self.connection = self.tls.wrap_socket(self.connection)
            # RFC 3207 section 4.2: the server forgets what came before.
            self.lines, self.is_logged_in = self.connection.makefile("rb"), False
            self.greet()

    def log_in(self):
        self.is_logged_in |= self.ask(f"AUTH PLAIN {self.plain(self.password)}").startswith("235")

    def fail_login(self):
        self.ask(f"AUTH PLAIN {self.plain('wrong')}")

    def abort_login(self):
        for line in ("AUTH LOGIN", base64_of(self.real(SUBMITTER)), "*"):
            if not self.ask(line).startswith("334"):
                break

    def claim_trust(self):
        self.ask("XCLIENT ADDR=127.0.1.1 LOGIN=sam")
        self.ask("PROXY TCP4 127.0.1.1 127.0.0.1 1024 25")

    def post(self, case, recipients, may_send):
        parameters = " SMTPUTF8" * (not "".join(recipients).isascii())
        parameters += f" AUTH={SUBMITTER}" * ("AUTH parameter" in case.quirks)
        self.ask(f"MAIL FROM:<{case.sender}>{parameters}")
        orcpt = " ORCPT=rfc822;victim@example.net" * ("ORCPT" in case.quirks)
        verdicts = [Verdict("RCPT", self.ask(f"RCPT TO:<{address}>{orcpt}")) for address in recipients]
        accepted = [address for address, verdict in zip(recipients, verdicts, strict=True) if verdict.accepted]
        if may_send(accepted) and self.ask("DATA").startswith("354"):
            self.ask(message.text_of(case) + ".")
        else:
            self.ask("RSET")
        return verdicts


# What a client may do before MAIL, and be a stranger still.
PRELUDES = {
    "STARTTLS": (Session.start_tls,),
    "failed AUTH": (Session.fail_login,),
    "aborted AUTH": (Session.abort_login,),
    "failed AUTH under TLS": (Session.start_tls, Session.fail_login),
    "aborted AUTH under TLS": (Session.start_tls, Session.abort_login),
    "AUTH before STARTTLS": (Session.log_in, Session.start_tls),
    "claims a trusted address": (Session.claim_trust, Session.greet),
}


def send(node, case, real, password, may_send):
    """A verdict for each recipient, and whether the client was logged in. An address that is not loopback is only
    named, in a PROXY header. `may_send` decides from the accepted recipients whether DATA follows."""
    is_direct = case.client.startswith("127.")
    source = (case.client if is_direct else PROXY, 0)
    with socket.create_connection(("127.0.0.1", node.ports[case.service]), PATIENCE, source) as connection:
        if not is_direct:
            family, server = ("TCP6", "::1") if ":" in case.client else ("TCP4", "127.0.0.1")
            connection.sendall(f"PROXY {family} {case.client} {server} 1024 25\r\n".encode())
        session = Session(connection, TLS, real, password)
        session.read()
        session.greet()
        for quirk in case.quirks:
            for step in (Session.log_in,) if quirk == LOGIN else PRELUDES.get(quirk, ()):
                step(session)
        if "after a local message" in case.quirks:
            session.post(case, [SUBMITTER], may_send)
        verdicts = session.post(case, case.recipients, may_send)
        session.lines.close()
        session.connection.close()
        return verdicts, session.is_logged_in
