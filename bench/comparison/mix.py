"""A reproducible stream of messages of today's sizes, filled with the text of real mail.

Text sizes are log-normal with a median of 25 KB. One message in ten has an incompressible attachment with a median of
300 KB, and a third of the attachments were sent before. The mean is about 100 KB.
"""

import base64
import random
import re
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

TOPICS = ("invoice", "meeting", "report", "question", "order")
# Older attachments are not sent again, so that a long run does not keep gigabytes.
ATTACHMENTS_KEPT = 1000
HEAD = """\
From: s{number}@outside.test
To: {recipient}
Subject: {topic} {ticket}
Message-ID: <{number}@outside.test>
Date: Sat, 26 Dec 2026 10:00:00 +0000
MIME-Version: 1.0
Content-Type: multipart/mixed; boundary=b0und

--b0und
Content-Type: text/plain; charset=iso-8859-1
Content-Transfer-Encoding: 8bit

"""
ATTACHMENT_HEAD = b"\n--b0und\nContent-Type: application/pdf\nContent-Transfer-Encoding: base64\n\n"


@dataclass(frozen=True)
class Message:
    user: int
    data: bytes


@dataclass(frozen=True)
class Vocabulary:
    """Search terms. `common` and `phrases` are sorted by frequency; a rare word is in 1 or 2 % of the messages."""

    common: list[str]
    rare: list[str]
    phrases: list[str]


def address(user: int) -> str:
    return f"u{user}@bench.test"


def ticket(number: int) -> str:
    """The word in a subject that identifies the message on every server."""
    return f"ticket{number:07}"


def tickets_in(text: str) -> list[str]:
    return re.findall(r"ticket\d{7}", text)


class Mix:
    """Addresses the users in rotation."""

    def __init__(self, corpus: Path, users: int) -> None:
        self.bodies = [path.read_bytes().split(b"\n\n", 1)[-1] for path in sorted(corpus.rglob("*.txt"))]
        self.users = users
        self.random = random.Random(0)
        self.attachments: list[bytes] = []
        self.count = 0

    def take(self, count: int, text_bytes: int | None = None) -> list[Message]:
        """With `text_bytes`, each message has that much text and no attachment."""
        self.count += count
        return [self.message(number, text_bytes) for number in range(self.count - count, self.count)]

    def message(self, number: int, text_bytes: int | None) -> Message:
        user, topic = number % self.users, self.random.choice(TOPICS)
        data = HEAD.format(number=number, recipient=address(user), topic=topic, ticket=ticket(number)).encode()
        data += self.text(text_bytes)
        if not text_bytes and self.random.random() < 0.1:
            data += ATTACHMENT_HEAD + self.attachment()
        return Message(user, (data + b"\n--b0und--\n").replace(b"\n", b"\r\n"))

    def text(self, size: int | None = None) -> bytes:
        """Has no line that needs dot-stuffing or resembles a boundary."""
        size = size or min(int(self.random.lognormvariate(10.1, 1)), 400_000)
        text = b""
        while len(text) < size:
            text += self.random.choice(self.bodies)
        lines = text[:size].translate(None, b"\r\0").split(b"\n")
        return b"\n".join(line[:900] for line in lines if not line.startswith((b".", b"--")))

    def attachment(self) -> bytes:
        if self.attachments and self.random.random() < 1 / 3:
            return self.random.choice(self.attachments)
        size = min(int(self.random.lognormvariate(12.6, 1)), 6_000_000)
        self.attachments.append(base64.encodebytes(self.random.randbytes(size)))
        del self.attachments[:-ATTACHMENTS_KEPT]
        return self.attachments[-1]

    def vocabulary(self) -> Vocabulary:
        sample = [self.text().decode("latin-1") for _ in range(200)]

        def frequencies(pattern: str) -> list[tuple[str, int]]:
            terms = (term for text in sample for term in dict.fromkeys(re.findall(f" ({pattern})(?= )", text)))
            return Counter(terms).most_common()

        words = frequencies("[a-z]{5,12}")
        return Vocabulary(
            common=[word for word, _ in words[:200]],
            rare=[word for word, count in words if 2 <= count <= 4 and len(word) >= 7],
            phrases=[phrase for phrase, _ in frequencies("[a-z]{4,12} [a-z]{4,12}")[:200]],
        )
