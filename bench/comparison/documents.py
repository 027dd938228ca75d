"""Delivers mail of real sizes, some of it with a document, to a node that searches documents and to one that does not.
Prints each figure and the ratio of the two. Fails if a document was not processed."""

import argparse
import re
import signal
import statistics
import sys
import tempfile
from contextlib import ExitStack
from email.message import EmailMessage
from email.policy import SMTP
from itertools import cycle
from pathlib import Path

import columns
from columns import positive
from mix import Message, Mix, address
from real_mail import RATE, UNTIL_REST, USERS, Deliveries
from servers import Cluster

SAMPLES = Path(__file__).resolve().parents[2] / "fuzz/corpus/documents"
SUFFIXES = {".pdf", ".docx", ".xlsx", ".pptx", ".odt", ".ods", ".odp"}


def with_document(user: int, number: int, file: Path) -> Message:
    message = EmailMessage(SMTP)
    message["From"], message["To"], message["Subject"] = "office@outside.test", address(user), f"Document {number}"
    message["Message-ID"] = f"<document{number}@outside.test>"
    message.set_content("It is attached.")
    message.add_attachment(file.read_bytes(), maintype="application", subtype="octet-stream", filename=file.name)
    return Message(user, message.as_bytes())


def main() -> int:
    parser = argparse.ArgumentParser("bench/run documents", description=__doc__)
    parser.add_argument("binary", type=columns.executable)
    columns.add_corpus(parser)
    parser.add_argument("--documents", type=Path, default=SAMPLES, help="a folder; the default has only short ones")
    parser.add_argument("--every", type=positive, default=10, help="one of so many messages has a document")
    parser.add_argument("--rounds", type=positive, default=3, help="for each node")
    parser.add_argument("--messages", type=positive, default=1000, help="in a round")
    options = parser.parse_args()
    columns.check_corpus(parser, options.corpus)
    files = sorted(file for file in options.documents.iterdir() if file.suffix.lower() in SUFFIXES)
    if not files:
        parser.error(f"{options.documents} has no documents")
    mix, documents, sent = Mix(options.corpus, USERS), cycle(files), 0
    warm_up = mix.take(USERS, text_bytes=100)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="bench") as directory, ExitStack() as cleanup:
        on, off = (Cluster(Path(directory, name), options.binary, 1) for name in ("on", "off"))
        off.launchers[0] = ["env", "MAILNODE_SEARCH_DOCUMENTS=false"]
        for node in (on, off):
            node.start(USERS, cleanup)
            node.deliver(warm_up)
            node.rest()
        runs = [Deliveries(node, options.messages, cleanup) for node in (on, off)]
        for number in range(options.rounds):
            messages = mix.take(options.messages)
            for at in range(0, len(messages), options.every):
                sent += 1
                messages[at] = with_document(sent % USERS, sent, next(documents))
            for run in reversed(runs) if number % 2 else runs:
                run.round(messages)
        for name in (RATE, UNTIL_REST):
            with_it, without = (statistics.median(figures[name] for figures in run.rounds) for run in runs)
            print(f"{name}: on {with_it:.2f}, off {without:.2f}, ratio {with_it / without:.2f}")
        counts = dict(re.findall(r'mailnode_search_documents_total\{result="(.+)"\} (\d+)', on.nodes[0].metrics()))
        print(f"{sent} documents: {counts}")
        return int(sum(int(count) for result, count in counts.items() if result != "deferred") < sent)


if __name__ == "__main__":
    sys.exit(main())
