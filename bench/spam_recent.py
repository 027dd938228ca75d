"""Recent mail for `bench/spam.py`: real scams, and written good mail of which the letters look like them.

The archive of scams has lost its addresses, and written mail never had a header. So a scam gets a sender like those of
the letters, and a letter gets the header fields and the MIME shape of a scam.

- A scam gets an invented name and address at the letters' free-mail domains, and a second one if it had a Reply-To.
- A letter also gets its scam's transfer encodings and style of Message-ID. As Reply-To it repeats its own address.
- Receipts and newsletters get the forms of bulk mailers. In the form of scams they would teach the model that the form
  means nothing, and make `unseen` too easy.
- All written mail is dated close to some scam, and its attachments are noise. Each message has its own seed.
"""

import base64
import copy
import email
import email.header
import email.message
import email.policy
import email.utils
import json
import quopri
import random
import re
import string
from collections import Counter
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

from spam_forms import bulk_form, bulk_html, letter_html

Mime = email.message.Message
Written = dict[str, Any]

RECIPIENT = "reader@bench.test"
UNFOLDED = email.policy.compat32.clone(max_line_length=None)
WRITTEN_FILES = {"letter": "letters.jsonl", "receipt": "receipts.jsonl", "newsletter": "newsletters.jsonl"}
# A domain with so many authors of letters is a provider of free mail.
FREE_MAIL_AUTHORS_MIN = 5
# A written message is dated so close to a scam, so that both labels arrive throughout.
DATE_SPREAD_S = 3 * 86400
# The other fields are the recipient's, or name real hosts.
FORM_FIELDS = re.compile(r"(?i)from|to|reply-to|subject|date|message-id|mime-version|content-.*|x-mailer|user-agent")
# The archive's mark, and what it overlooked: addresses in encoded parts, and pieces of folded ones.
ADDRESS = re.compile(r"\[removed\]|[\w.+-]{0,64}@[\w-]+(\.[\w-]+)+")
BROKEN_LINK = re.compile(r"mailto:\[removed\][^<>]*>")
ARCHIVE_OWNER = re.compile(r"(?i)mailmanthingwhatever(@gmail\.com)?")


def read_written(directory: Path, kind: str) -> list[Written]:
    return [json.loads(line) for line in (directory / WRITTEN_FILES[kind]).read_text().splitlines() if line.strip()]


class Senders:
    """Invents senders from the names, the shapes of address and the free-mail domains of the letters' authors."""

    def __init__(self, letters: list[Written]) -> None:
        authors = sorted({email.utils.parseaddr(letter["from"]) for letter in letters})
        domains = Counter(address.partition("@")[2] for _, address in authors)
        self.domains = sorted(domain for domain, count in domains.items() if count >= FREE_MAIL_AUTHORS_MIN)
        self.authors = [author for author in authors if author[1].partition("@")[2] in self.domains]
        self.names = [name.split() for name, _ in authors if re.fullmatch(r"[A-Za-z]+ [A-Za-z]+", name)]

    def invent(self, dice: random.Random) -> tuple[str, str]:
        first, last = dice.choice(self.names)[0], dice.choice(self.names)[1]
        name, address = dice.choice(self.authors)
        local, _, domain = address.partition("@")
        words = iter([(first if re.search(r"[._-][a-z]", local) else first + last).lower(), last.lower()])
        local = re.sub(r"[a-zA-Z]+", lambda word: next(words, "")[: 1 if len(word[0]) == 1 else None] or "x", local)
        local = re.sub(r"\d", lambda _: dice.choice(string.digits), local)
        return (f"{first} {last}" if name else ""), f"{local}@{domain}"


def put(message: Mime, field: str, value: str | None) -> None:
    """Keeps the place and the spelling of a field that exists."""
    if value is None:
        del message[field]
    elif field in message:
        message.replace_header(field, value)
    else:
        message[field] = value


def is_text(part: Mime) -> bool:
    return part.get_content_type() in ("text/plain", "text/html") and not part.get_filename()


def text_of(part: Mime) -> str:
    data = part.get_payload(decode=True)
    assert isinstance(data, bytes)
    try:
        return data.decode(part.get_content_charset() or "utf-8", "replace")
    except LookupError:
        return data.decode("latin-1")


def set_text(part: Mime, text: str) -> None:
    data = text.replace("\r\n", "\n").encode()
    encoding = str(part.get("Content-Transfer-Encoding", "7bit")).strip().lower()
    if not data.isascii():
        part.set_param("charset", "UTF-8")
    if encoding == "base64":
        data = base64.encodebytes(data)
    elif encoding == "quoted-printable" or not data.isascii() or re.search(rb".{900}", data):
        put(part, "Content-Transfer-Encoding", "quoted-printable")
        data = quopri.encodestring(data)
    part.set_payload(data.decode())


def message_id(domain: str, dice: random.Random) -> str:
    return f"<CA{''.join(dice.choices(string.ascii_letters + string.digits, k=49))}@mail.{domain}>"


def finish(message: Mime, author: tuple[str, str], reply_to: str | None, subject: str, dice: random.Random) -> Mime:
    """Writes the fields that both labels must have in the same style."""
    put(message, "From", email.utils.formataddr(author))
    put(message, "To", RECIPIENT)
    put(message, "Reply-To", reply_to)
    put(message, "Subject", subject if subject.isascii() else email.header.Header(subject, "utf-8").encode())
    put(message, "Message-ID", message_id(author[1].partition("@")[2], dice))
    for part in message.walk():
        if boundary := part.get_boundary():
            part.set_boundary(re.sub(r"[1-9a-f]", lambda _: dice.choice("123456789abcdef"), boundary))
    return message


def scam(path: Path, senders: Senders) -> Mime:
    dice = random.Random(path.name)
    message = email.message_from_bytes(path.read_bytes().replace(b"\r\n", b"\n"))
    for field in set(message.keys()):
        if not FORM_FIELDS.fullmatch(field):
            del message[field]
    author = senders.invent(dice)
    reply_to = senders.invent(dice)[1] if "Reply-To" in message else None

    def restored(text: str, address: str) -> str:
        text = ADDRESS.sub(address, BROKEN_LINK.sub('mailto:[removed]">', text))
        return ARCHIVE_OWNER.sub(RECIPIENT.partition("@")[0], text)

    for part in filter(is_text, message.walk()):
        set_text(part, restored(text_of(part), reply_to or author[1]))
    pieces = email.header.decode_header(message.get("Subject", ""))
    subject = "".join(
        piece
        if isinstance(piece, str)
        else piece.decode((charset or "utf-8").replace("unknown-8bit", "utf-8"), "replace")
        for piece, charset in pieces
    )
    return finish(message, author, reply_to, restored(" ".join(subject.split()), RECIPIENT), dice)


def fits(form: Mime, entry: Written) -> bool:
    parts = [part for part in form.walk() if not part.is_multipart()]
    types = [part.get_content_type() for part in parts if is_text(part)]
    has_room = "text/html" in types if entry.get("html") else bool(types)
    return has_room and len(set(types)) == len(types) and len(parts) - len(types) == bool(entry.get("attachment"))


def attach(part: Mime, name: str, dice: random.Random) -> None:
    """The content is noise."""
    for field in set(part.keys()):
        del part[field]
    types = {"pdf": "application/pdf", "jpg": "image/jpeg", "jpeg": "image/jpeg", "png": "image/png"}
    part.add_header("Content-Type", types.get(name.rpartition(".")[2].lower(), "application/octet-stream"), name=name)
    part.add_header("Content-Disposition", "attachment", filename=name)
    part["Content-Transfer-Encoding"] = "base64"
    part.set_payload(base64.encodebytes(dice.randbytes(dice.randrange(1000, 4000))).decode())


def written(entry: Written, is_letter: bool, scams: list[Mime]) -> Mime:
    dice = random.Random(json.dumps(entry, sort_keys=True))
    author = email.utils.parseaddr(entry["from"])
    domain = author[1].partition("@")[2]
    if is_letter:
        message = copy.deepcopy(dice.choice([form for form in scams if fits(form, entry)]))
        markup = letter_html(entry["text"])
    else:
        message = bulk_form(bool(entry.get("html")), bool(entry.get("attachment")), dice)
        markup = bulk_html(entry["text"], domain)
    for part in message.walk():
        if is_text(part):
            set_text(part, markup if part.get_content_subtype() == "html" else entry["text"] + "\n")
        elif not part.is_multipart():
            attach(part, entry["attachment"], dice)
    date = email.utils.parsedate_to_datetime(dice.choice([form["Date"] for form in scams if has_date(form)]))
    date += timedelta(seconds=dice.randint(-DATE_SPREAD_S, DATE_SPREAD_S))
    put(message, "Date", email.utils.format_datetime(date))
    if entry.get("reply"):
        message["In-Reply-To"] = message["References"] = message_id(RECIPIENT.partition("@")[2], dice)
    if entry.get("list"):
        message["List-Unsubscribe"] = f"<https://{domain}/unsubscribe/{dice.randbytes(8).hex()}>"
        message["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"
    reply_to = entry.get("reply_to") or (author[1] if "Reply-To" in message else None)
    finish(message, author, reply_to, entry["subject"], dice)
    if not is_letter:
        put(message, "Message-ID", f"<{dice.randbytes(16).hex()}@{domain}>")
    return message


def has_date(message: Mime) -> bool:
    return email.utils.parsedate_tz(str(message.get("Date", ""))) is not None


def recent_mail(scam_files: list[Path], directory: Path) -> Iterator[tuple[str, bytes]]:
    """The kind and the text of each message."""
    senders = Senders(read_written(directory, "letter"))
    scams = [scam(path, senders) for path in scam_files]
    yield from (("scam", message.as_bytes(policy=UNFOLDED)) for message in scams)
    for kind in WRITTEN_FILES:
        yield from (
            (kind, written(entry, kind == "letter", scams).as_bytes(policy=UNFOLDED))
            for entry in read_written(directory, kind)
        )
