"""Sends a case by SMTP or LMTP, as sloppily as it says."""

import base64
import socket
from dataclasses import dataclass

import message
from processes import PATIENCE
from scenario import OUTSIDE_SENDER, SUBMITTER

PATHS = {
    "a space before the address": " <{}>",
    "no brackets": "{}",
    "a space and no brackets": " {}",
    "spaces in the brackets": "< {} >",
    "a name in the brackets": "<Scanner <{}>>",
    "a dot after the domain": "<{}.>",
}
GREETINGS = {"HELO": "HELO client.example.net", "EHLO with spaces": "EHLO Office Printer 4", "no greeting": None}


def is_smtp(case):
    return case.service != "lmtp"


# Which cases each one fits.
QUIRKS = {
    **{f"MAIL with {form}": lambda case: is_smtp(case) and case.sender for form in PATHS},
    **{f"RCPT with {form}": is_smtp for form in PATHS},
    **dict.fromkeys(["HELO", "EHLO with spaces", "commands end in LF", "lower case"], is_smtp),
    **dict.fromkeys(
        ["no greeting", "MAIL without domain"], lambda case: is_smtp(case) and case.sender == OUTSIDE_SENDER
    ),
}


@dataclass(frozen=True)
class Verdict:
    """The reply that settled a recipient: the first refusal, or else the one after the data."""

    step: str
    reply: str

    @property
    def accepted(self):
        return self.reply.startswith("2")

    def summary(self):
        return f"{self.reply[:1]}xx after {self.step}"


class Session:
    def __init__(self, connection, case, real):
        self.connection, self.lines, self.case, self.real = connection, connection.makefile("rb"), case, real

    def read(self, step):
        while (line := self.lines.readline())[3:4] == b"-":
            pass
        return Verdict(step, line.decode("latin-1").strip() or "connection closed")

    def ask(self, step, verb, rest=""):
        verb = verb.lower() if "lower case" in self.case.quirks else verb
        self.write(verb + rest + ("\n" if "commands end in LF" in self.case.quirks else "\r\n"))
        return self.read(step)

    def write(self, text):
        self.connection.sendall(self.real(text).encode("latin-1"))

    def path(self, verb, address):
        forms = (form for name, form in PATHS.items() if f"{verb} with {name}" in self.case.quirks)
        return next(forms, "<{}>").format(address)

    def opening(self, password):
        case = self.case
        yield self.read("connecting")
        usual = f"{'EHLO' if is_smtp(case) else 'LHLO'} client.example.net"
        if greeting := next((GREETINGS[name] for name in case.quirks if name in GREETINGS), usual):
            yield self.ask("the greeting", greeting)
        if case.service == "submission":
            login = self.real(f"\0{SUBMITTER}\0{password}").encode()
            yield self.ask("AUTH", "AUTH PLAIN ", base64.b64encode(login).decode())
        sender = "root" if "MAIL without domain" in case.quirks else case.sender
        yield self.ask("MAIL", "MAIL FROM:", self.path("MAIL", sender))

    def after_data(self, count):
        go_ahead = self.ask("DATA", "DATA")
        if not go_ahead.reply.startswith("3"):
            return [go_ahead] * count
        self.write(message.text_of(self.case) + ".\r\n")
        return [self.read("the data")] * count if is_smtp(self.case) else [self.read("the data") for _ in range(count)]

    def run(self, password):
        recipients = self.case.recipients
        if refusal := next((verdict for verdict in self.opening(password) if not verdict.accepted), None):
            return [refusal] * len(recipients)
        orcpt = " ORCPT=rfc822;old@example.net" if "ORCPT" in self.case.quirks else ""
        verdicts = [self.ask("RCPT", "RCPT TO:", self.path("RCPT", address) + orcpt) for address in recipients]
        count = sum(verdict.accepted for verdict in verdicts)
        final = iter(self.after_data(count) if count else ())
        return [next(final) if verdict.accepted else verdict for verdict in verdicts]


def send(port, case, real, password):
    """A verdict for each recipient. `real` translates the names of the scenario."""
    with socket.create_connection(("127.0.0.1", port), PATIENCE, (case.client, 0)) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        session = Session(connection, case, real)
        with session.lines:
            return session.run(password)
