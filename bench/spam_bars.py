"""The parts of `bench/spam.py` that deliver mail as the Internet does, beside SpamAssassin and rspamd.

- Mail comes from a public address, claimed by the PROXY protocol. For authenticated mail, a name server on loopback
  lets SPF and DMARC pass; `passed_dmarc` counts what the node found. A refused message counts as junked.
- SpamAssassin runs as with `spamassassin -L` and `sa-learn`, in one process, without auto-learning. It gets neutral
  Received fields and the scams' free-mail domains, of which the held-out bars have none. Its Bayes rules start at 25
  samples of each label like the node's model, instead of 200. It checks no senders, so one run stands for both
  deliveries, and its SPOOFED_FREEM rules add a point or two to free mail of both labels.
- rspamd gets the same Received fields and checks no senders either. Its Bayes classifier also starts at 25 samples.
  The actions "add header" and "reject" count as junked. spam_rspamd.conf lists its modules.
- `untrained` and `arrival` have bars only for the held-out set. They then leave out the archive of scams, on which the
  prior is trained. `met` is null if no bar is missed but one could not be checked, as when a peer did not run.
- `arrival`, `unseen` and `taste` run on the recent mail alone, and on all mail, in which that of 2002 arrives first.
- `unseen` judges at the account that was trained, and also judges a quarter of the spam instead of learning it. The
  recent mail without `letter` is the hardest case: only receipts, newsletters and scams are known.
- `taste` spreads all mail but the newsletters over four accounts. Ann and Bob each get every second newsletter, and Ann
  moves ten to Junk by IMAP.
"""

import hashlib
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Any

from spam_corpus import OLD, RECENT, SCAM_COLLECTION, WRITTEN_COLLECTION, Message
from spam_filters import BAYES_SAMPLES_MIN, Filter, Rspamd, SpamAssassin, Verdict
from spam_network import Delivery, envelope_sender
from spam_node import Mailnode

UNTRAINED_CAUGHT_PERCENT_MIN = 75
TRAINED_CAUGHT_PERCENT_MIN = 90
JUNKED_PERCENT_MAX = 0.3
UNSEEN_JUNKED_PERCENT_MAX = 2
# One in so many spam messages is judged instead of learned, to show what the care for unseen mail costs.
UNSEEN_SPAM_STEP = 4
TASTE_ACCOUNTS, TASTE_MARKS = 4, 10
ANN, BOB = 0, 1
DELIVERIES = [Delivery.AUTHENTICATED, Delivery.UNAUTHENTICATED]
NODE, SPAMASSASSIN, RSPAMD = "mailnode", "spamassassin", "rspamd"
PEERS = [SPAMASSASSIN, RSPAMD]

Figures = dict[str, Any]
Judged = list[tuple[Message, Verdict]]


@dataclass(frozen=True)
class Bench:
    binary: str
    messages: list[Message]
    names: list[str]
    is_held_out: bool
    # The output of an earlier run of the peers.
    earlier: list[Figures]
    explains: bool

    def filters(self, deliveries: list[Delivery]) -> Iterator[tuple[Figures, Filter]]:
        """Untrained ones, each running until the next is asked for. The peers are first, and check no senders."""
        if SPAMASSASSIN in self.names:
            scams = (message.path.read_bytes() for message in self.messages if message.kind == "scam")
            with SpamAssassin.running(sorted({envelope_sender(data).partition("@")[2] for data in scams})) as peer:
                yield {"filter": SPAMASSASSIN}, peer
        if RSPAMD in self.names:
            with Rspamd.running() as rspamd:
                yield {"filter": RSPAMD}, rspamd
        for delivery in deliveries if NODE in self.names else []:
            with Mailnode.running(self.binary, 1, delivery) as node:
                yield {"filter": NODE, "delivery": delivery}, node

    def for_bars(self) -> "Bench":
        messages = [one for one in self.messages if not (self.is_held_out and one.collection == SCAM_COLLECTION)]
        return replace(self, messages=messages)

    def judge(self, tested: Filter, message: Message) -> tuple[Message, Verdict]:
        verdict = tested.judge(message)
        if self.explains and verdict.is_spam != message.is_spam:
            source = f"{message.collection} {message.path.name}"
            print(type(tested).__name__, source, verdict.score, verdict.reasons, file=sys.stderr)
        return message, verdict

    def corpora(self) -> dict[str, list[Message]]:
        """What is trained on its own. The mail of 2002 comes first in `all`."""
        recent = [message for message in self.messages if message.era == RECENT]
        if len(recent) in (0, len(self.messages)):
            return {self.messages[0].era: self.messages}
        return {RECENT: recent, "all": self.messages}


def in_junk(judged: Judged, is_spam: bool) -> list[bool]:
    return [verdict.is_spam for message, verdict in judged if message.is_spam == is_spam]


def percent(judged: Judged, is_spam: bool) -> float:
    found = in_junk(judged, is_spam)
    return 100 * sum(found) / max(len(found), 1)


def grouped(judged: Judged, key: Callable[[Message], str]) -> dict[str, Judged]:
    groups: dict[str, Judged] = {}
    for pair in judged:
        groups.setdefault(key(pair[0]), []).append(pair)
    return dict(sorted(groups.items()))


def by_era(judged: Judged) -> dict[str, Judged]:
    return grouped(judged, lambda message: message.era)


def kind_of(message: Message) -> str:
    """Written mail is kept apart, so that it cannot make up for real mail."""
    return f"{message.kind}-{WRITTEN_COLLECTION if message.collection == WRITTEN_COLLECTION else message.era}"


def shares(judged: Judged, key: Callable[[Message], str]) -> dict[str, str]:
    groups = grouped(judged, key).items()
    return {name: f"{sum(verdict.is_spam for _, verdict in group)}/{len(group)}" for name, group in groups}


def rates(judged: Judged) -> Figures:
    return {
        "caught": sum(in_junk(judged, True)),
        "caught_percent": round(percent(judged, True), 1),
        "good_junked_percent": round(percent(judged, False), 2),
        "in_junk": shares(judged, kind_of),
        "in_junk_by_collection": shares(judged, lambda message: f"{message.collection}/{message.kind}"),
        "passed_dmarc": f"{sum(verdict.passed_dmarc for _, verdict in judged)}/{len(judged)}",
    }


def digest(judged: Judged) -> str:
    """Shows whether two runs had the same mail."""
    return hashlib.sha256(b"".join(message.path.read_bytes() for message, _ in judged)).hexdigest()[:12]


def catches(judged: Judged, percent_min: float) -> bool | None:
    return percent(judged, True) >= percent_min if in_junk(judged, True) else None


def keeps_good_mail(judged: Judged) -> bool | None:
    is_kept = all(percent(kind, False) <= JUNKED_PERCENT_MAX for kind in grouped(judged, kind_of).values())
    return is_kept if in_junk(judged, False) else None


def outcome(bars: dict[str, bool | None]) -> Figures:
    is_open = None in bars.values() and False not in bars.values()
    return {"bars": bars, "met": None if is_open else all(bars.values())}


def untrained(whole: Bench) -> Iterator[Figures]:
    bench = whole.for_bars()
    caught = {(line["filter"], line["mail"]): line["caught"] for line in bench.earlier if line["part"] == "untrained"}
    for name, tested in bench.filters(DELIVERIES):
        verdicts = [bench.judge(tested, message) for message in bench.messages]
        for era, judged in by_era(verdicts).items():
            line = {**name, "era": era, "mail": digest(judged), **rates(judged)}
            caught[line["filter"], line["mail"]] = line["caught"]

            bars = {"good_mail": keeps_good_mail(judged)}
            if era == RECENT:
                bars["caught"] = catches(judged, UNTRAINED_CAUGHT_PERCENT_MIN)
                for peer in PEERS:
                    theirs = caught.get((peer, line["mail"]))
                    bars[f"more_than_{peer}"] = None if theirs is None else line["caught"] > theirs
            yield line | outcome(bars) if bench.is_held_out and name["filter"] == NODE else line


def ready_at(messages: list[Message], needed: int) -> int:
    """The place of the first message that arrives after so many of each label."""
    places = [[at for at, one in enumerate(messages) if one.is_spam == label] for label in (False, True)]
    return max(found[needed - 1] + 1 if len(found) >= needed else len(messages) for found in places)


def arrival(whole: Bench) -> Iterator[Figures]:
    bench = whole.for_bars()
    for corpus, messages in bench.corpora().items():
        for name, tested in bench.filters([Delivery.AUTHENTICATED]):
            verdicts = []
            for message in messages:
                verdicts.append(bench.judge(tested, message))
                tested.learn([message])

            ready = by_era(verdicts[ready_at(messages, BAYES_SAMPLES_MIN) :])
            for era, judged in by_era(verdicts).items():
                once_ready = ready.get(era, [])
                line = {**name, "trained_on": OLD if era == OLD else corpus, "era": era, "mail": digest(judged)}
                line |= {**rates(judged), "once_ready": rates(once_ready)}

                bars = {"good_mail": keeps_good_mail(judged), "caught": catches(once_ready, TRAINED_CAUGHT_PERCENT_MIN)}
                yield line | outcome(bars) if bench.is_held_out and name["filter"] == NODE else line


def unseen(bench: Bench) -> Iterator[Figures]:
    for corpus, messages in bench.corpora().items():
        spam = set([message for message in messages if message.is_spam][::UNSEEN_SPAM_STEP])
        for kind in sorted({message.kind for message in messages if not message.is_spam}):
            tests = {message for message in messages if message.kind == kind} | spam
            for name, tested in bench.filters(DELIVERIES):
                tested.learn([message for message in messages if message not in tests])
                judged = [bench.judge(tested, message) for message in sorted(tests)]
                line = {**name, "trained_on": corpus, "without": kind, **rates(judged)}
                if name["filter"] == NODE:
                    line["met"] = percent(judged, False) <= UNSEEN_JUNKED_PERCENT_MAX
                yield line


def taste(bench: Bench) -> Iterator[Figures]:
    for corpus, messages in bench.corpora().items() if NODE in bench.names else []:
        known = [message for message in messages if message.kind != "newsletter"]
        for era in sorted({message.era for message in messages}):
            newsletters = [message for message in messages if message.kind == "newsletter" and message.era == era]
            anns, bobs = newsletters[::2], newsletters[1::2]
            with Mailnode.running(bench.binary, TASTE_ACCOUNTS, Delivery.AUTHENTICATED) as node:
                for account in range(TASTE_ACCOUNTS):
                    node.learn(known[account::TASTE_ACCOUNTS], account)
                before, marks = sum(node.judge(message, BOB).is_spam for message in bobs), 0
                while anns and marks < TASTE_MARKS:
                    marks += 1
                    # What is in Junk already she cannot move there.
                    if node.judge(message := anns.pop(0), ANN).is_spam:
                        node.learn([message._replace(is_spam=True)], ANN)
                    else:
                        node.junk_newest(ANN)
                after = sum(node.judge(message, BOB).is_spam for message in bobs)
                hers = sum(node.judge(message, ANN).is_spam for message in anns)
                distrusted = node.status()["distrusted"]
            yield {
                "trained_on": corpus,
                "era": era,
                "marks": marks,
                "bobs_in_junk_before": f"{before}/{len(bobs)}",
                "bobs_in_junk": f"{after}/{len(bobs)}",
                "anns_others_in_junk": f"{hers}/{len(anns)}",
                "distrusted": distrusted,
                "met": 100 * (after - before) <= UNSEEN_JUNKED_PERCENT_MAX * len(bobs),
            }
