#!/usr/bin/env python3
"""The spam filter of a running node beside its peers. Prints lines of JSON; fails if one has "met": false.

    bench/spam.py BINARY CORPUS [--scams DIRECTORY] [--set tuning|held-out|all] [--only PART...]

README.md describes the mail, and spam_bars.py the method. Choose rules and settings on the tuning set only.

All mail, from a public address, beside SpamAssassin:
untrained           the verdicts of a new filter
arrival             each message is delivered by SMTP, its verdict is read by IMAP, and then it is learned
unseen              the verdicts on one kind of good mail, after the other kinds and spam were learned
taste               Bob's newsletters in Junk, after Ann moved ten of hers there (no peer)

The mail of 2002, from loopback:
ordered, shuffled   like arrival, beside bogofilter
mistakes            the same in both orders, but after 100 messages of a label only wrong verdicts are learned
imbalance           verdicts after the first 900 messages of spam and the first 25 good ones were learned
poisoning           the other accounts' mistakes when one marks 1,000 good messages as spam
cost                CPU time for each accepted message, and memory, with a full set of samples
"""

import argparse
import json
import shutil
import signal
import sys
import tempfile
from pathlib import Path

import spam_bars
import spam_corpus
import spam_model

BARS = {part.__name__: part for part in (spam_bars.untrained, spam_bars.arrival, spam_bars.unseen, spam_bars.taste)}
PARTS = [*BARS, *spam_model.PARTS]


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary")
    spam_corpus.add_arguments(parser, "all")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS, metavar="PART")
    parser.add_argument("--era", choices=[spam_corpus.OLD, spam_corpus.RECENT], help="only this mail")
    parser.add_argument("--no-spamassassin", action="store_true", help="it takes most of the time")
    parser.add_argument("--explain", action="store_true", help="list wrong verdicts and their reasons on stderr")
    given = parser.parse_args()
    if given.era == spam_corpus.RECENT and (not given.scams or set(given.only) - set(BARS)):
        parser.error(f"--era recent needs --scams, and --only with some of {', '.join(BARS)}")
    if set(given.only) & set(spam_model.BESIDE_BOGOFILTER) and not shutil.which("bogofilter"):
        parser.error("bogofilter is not installed: apt-get install bogofilter-bdb")
    if set(given.only) & set(BARS) and not given.no_spamassassin and not shutil.which("spamassassin"):
        parser.error("SpamAssassin is not installed: apt-get install spamassassin")
    return given


def main() -> int:
    given, has_missed = parse(), False
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory() as copies:
        messages = [one for one in spam_corpus.export(given, Path(copies)) if given.era in (None, one.era)]
        old = [message for message in messages if message.era == spam_corpus.OLD]
        bench = spam_bars.Bench(given.binary, messages, not given.no_spamassassin, given.explain)
        for part in given.only:
            for figures in BARS[part](bench) if part in BARS else spam_model.measure(given.binary, part, old):
                print(json.dumps({"part": part, **figures}), flush=True)
                has_missed |= figures.get("met") is False
    return int(has_missed)


if __name__ == "__main__":
    sys.exit(main())
