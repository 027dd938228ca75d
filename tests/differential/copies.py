"""What became of a message: its copies in folders, outside and in the queue, in a form that can be compared."""

import base64
import hashlib
import re
from dataclasses import dataclass, replace

from names import abstract, tag_in
from scenario import RELAY

OUTSIDE, QUEUE = "(outside)", "(queue)"
# Each server records the way of a message in its own words. `Copy` has what matters of them.
TRACE_FIELDS = re.compile(
    "received|return-path|delivered-to|x-original-to|x-sieve|x-sieve-redirected-from|dkim-signature"
    "|authentication-results|received-spf|x-sieve-redirect-origin|x-forwarding-loop"
)


@dataclass(frozen=True, order=True)
class Copy:
    owner: str
    folder: str
    # "message", or "bounce" or "vacation", whose wording is not compared.
    kind: str = "message"
    # The account that redirected it last, or whose vacation reply it is.
    via: str = ""
    # Delivered-To. After copies are merged, any one of theirs is right.
    to: tuple[str, ...] = ()
    sender: str = ""
    flags: tuple[str, ...] = ()
    fields: tuple[str, ...] = ()
    body: str = ""
    # The server outside that got it, unless that is the relay.
    hop: str = ""

    def __str__(self):
        details = {"at": self.hop, "via": self.via, "for": " or ".join(self.to), "flags": " ".join(self.flags)}
        return f"{self.kind} in {self.owner} {self.folder}" + "".join(
            f", {name} {value}" for name, value in details.items() if value
        )


def name_of(field):
    return field.partition(":")[0].lower()


def parse(owner, folder, data, sender=None, flags=()):
    """The tag and the copy. Only CRLF CRLF ends the header, whatever a lenient parser would make of it."""
    text = data.decode("latin-1")
    header, _, body = abstract(text).partition("\r\n\r\n")
    fields = re.split(r"\r\n(?![ \t])", header.removesuffix("\r\n"))
    first = {name_of(field): " ".join(field.partition(":")[2].split()) for field in reversed(fields)}
    owner, flags = abstract(owner), tuple(sorted(flags))
    if "multipart/report" in first.get("content-type", ""):
        return tag_in(text), Copy(owner, folder, "bounce", flags=flags)
    if first.get("auto-submitted", "").startswith("auto-replied"):
        return tag_in(text), Copy(owner, folder, "vacation", re.search(r"[\w+.-]+@[\w.-]+", first["from"])[0].lower())
    if first.get("content-transfer-encoding") == "base64":
        body = f"base64 of {hashlib.sha256(base64.b64decode(body)).hexdigest()}"
    return tag_in(text), Copy(
        owner,
        folder,
        via=first.get("x-sieve-redirected-from", "").strip("<>"),
        to=() if folder == OUTSIDE else (first.get("delivered-to", "").strip("<>").lower(),),
        sender=first.get("return-path", "").strip("<>") if sender is None else abstract(sender),
        flags=flags,
        fields=tuple(field for field in fields if not TRACE_FIELDS.fullmatch(name_of(field))),
        body=body,
    )


def stored(account, folder, flags, data):
    return parse(account, folder, data, flags=flags)


def sent(hop, sender, recipient, data):
    tag, copy = parse(recipient, OUTSIDE, data, sender)
    return tag, replace(copy, hop="" if hop == RELAY else hop)


def waiting(tag, recipient):
    return tag, Copy(re.sub(r"\+.*@", "@", abstract(recipient).lower()), QUEUE)
