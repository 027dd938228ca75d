"""The mail of the day: the project's own set, its generator, `MAILNODE_MORE_MAIL`, and the SpamAssassin corpus."""

import os
import random
import re
import subprocess
from pathlib import Path

from company import SITE

ROOT = Path(__file__).parents[3]
SEED = int(os.environ.get("MAILNODE_DAY_SEED", "1"))
MORE = os.environ.get("MAILNODE_MORE_MAIL")
GENERATED, SAMPLE = 22, 44


def plain(author, to, text):
    fields = f"From: {author}\nTo: {to}\nSubject: Order\nDate: Tue, 22 Dec 2026 12:00:00 +0000\n"
    return f"{fields}Message-ID: <{author}>\n\n{text}\n".encode()


def files(kind, paths):
    return [(f"{kind}/{path.name}", path.read_bytes(), None) for path in paths]


def corpus():
    if "MAILNODE_CORPUS" not in os.environ:
        return []
    paths = sorted(Path(os.environ["MAILNODE_CORPUS"]).glob("*/*.txt"))
    assert paths, "MAILNODE_CORPUS is not the data folder of the corpus"
    return paths if "MAILNODE_WHOLE_CORPUS" in os.environ else random.Random(SEED).sample(paths, SAMPLE)


def letters():
    """Name, content and colleague (`None` for any) of each message."""
    generator = ["node", ROOT / "tests/mail/generator.mjs", "generated", str(SEED * GENERATED), str(GENERATED)]
    subprocess.run(generator, check=True)
    found = [
        ("made/spam", plain("pills@sender.example", "ann@example.org", SITE["spam"]), "redirector"),
        ("made/forged", plain("claims@insurer.example", "sales@example.org", "Please transfer"), "sales"),
        ("made/team", plain("customer@sender.example", "team@example.org", "Anybody there?"), "team"),
        ("made/away", plain("friend@sender.example", "away@example.org", "Dinner tonight?"), "away"),
        *[(f"made/{n}", plain(f"{n}@sender.example", "all@lists.example", "Weekly figures"), "sorter") for n in range(9)],
        *files("own", sorted((ROOT / "tests/mail").glob("*.eml"))),
        *files("more", sorted(Path(MORE).glob("*.eml")) if MORE else []),
        *files("generated", sorted(Path("generated").glob("*.eml"))),
        *files("corpus", corpus()),
    ]
    return [(name, for_smtp(content), colleague) for name, content, colleague in found]


def for_smtp(content):
    """Without the separator line of an mbox, and with the line ends that a mail server sends."""
    content = re.sub(rb"\AFrom .*\n", b"", content)
    return re.sub(rb"\r*\n|\r", b"\r\n", content if content.endswith(b"\n") else content + b"\n")
