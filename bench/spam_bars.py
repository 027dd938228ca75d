"""The parts of `bench/spam.py` that deliver mail as the Internet does, beside SpamAssassin.

- Mail comes from a public address, claimed by the PROXY protocol. For authenticated mail, a name server on loopback
  lets SPF and DMARC pass; `passed_dmarc` counts what the node found. A refused message counts as junked.
- SpamAssassin runs as with `spamassassin -L` and `sa-learn`, in one process, without auto-learning. It gets neutral
  Received fields and the invented free-mail domains. Its Bayes rules start at 25 samples of each label like the node's
  model, instead of 200. It checks no senders, so one run stands for both deliveries, and its SPOOFED_FREEM rules add a
  point or two to free mail of both labels.
- `arrival`, `unseen` and `taste` run on the recent mail alone, and on all mail, in which that of 2002 arrives first.
- `unseen` judges at the account that was trained, and also judges a quarter of the spam instead of learning it. The
  recent mail without `letter` is the hardest case: only receipts, newsletters and scams are known.
- `taste` spreads all mail but the newsletters over four accounts. Ann and Bob each get every second newsletter, and Ann
  moves ten to Junk by IMAP.
"""

import sys
from collections.abc import Iterator
from dataclasses import dataclass

from spam_corpus import OLD, RECENT, Message
from spam_filters import BAYES_SAMPLES_MIN, Filter, SpamAssassin, Verdict
from spam_network import Delivery, envelope_sender
from spam_node import Mailnode

CAUGHT_PERCENT_MIN = 90
JUNKED_PERCENT_MAX = 0.2
UNSEEN_JUNKED_PERCENT_MAX = 2
# One in so many spam messages is judged instead of learned, to show what the care for unseen mail costs.
UNSEEN_SPAM_STEP = 4
TASTE_ACCOUNTS, TASTE_MARKS = 4, 10
ANN, BOB = 0, 1
DELIVERIES = [Delivery.AUTHENTICATED, Delivery.UNAUTHENTICATED]
PEER = "spamassassin"

Figures = dict[str, object]
Judged = list[tuple[Message, Verdict]]


@dataclass(frozen=True)
class Bench:
    binary: str
    messages: list[Message]
    has_peer: bool
    explains: bool

    def filters(self, deliveries: list[Delivery]) -> Iterator[tuple[Figures, Filter]]:
        """Untrained ones, each running until the next is asked for. The peer is first, and checks no senders."""
        if self.has_peer:
            scams = (message.path.read_bytes() for message in self.messages if message.kind == "scam")
            with SpamAssassin.running(sorted({envelope_sender(data).partition("@")[2] for data in scams})) as peer:
                yield {"filter": PEER}, peer
        for delivery in deliveries:
            with Mailnode.running(self.binary, 1, delivery) as node:
                yield {"filter": "mailnode", "delivery": delivery}, node

    def judge(self, tested: Filter, message: Message) -> tuple[Message, Verdict]:
        verdict = tested.judge(message)
        if self.explains and verdict.is_spam != message.is_spam:
            print(type(tested).__name__, message.path.name, verdict.score, verdict.reasons, file=sys.stderr)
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


def rates(judged: Judged) -> Figures:
    kinds: dict[str, list[bool]] = {}
    for message, verdict in judged:
        kinds.setdefault(f"{message.kind}-{message.era}", []).append(verdict.is_spam)
    return {
        "caught_percent": round(percent(judged, True), 1),
        "good_junked_percent": round(percent(judged, False), 2),
        "in_junk": {kind: f"{sum(found)}/{len(found)}" for kind, found in sorted(kinds.items())},
        "passed_dmarc": f"{sum(verdict.passed_dmarc for _, verdict in judged)}/{len(judged)}",
    }


def by_era(judged: Judged) -> dict[str, Judged]:
    eras = {era: found for era in (OLD, RECENT) if (found := [pair for pair in judged if pair[0].era == era])}
    return {**eras, "all": judged} if len(eras) > 1 else eras


def untrained(bench: Bench) -> Iterator[Figures]:
    peer: dict[str, Judged] = {}
    for name, tested in bench.filters(DELIVERIES):
        for era, judged in by_era([bench.judge(tested, message) for message in bench.messages]).items():
            line = {**name, "era": era, **rates(judged)}
            if name["filter"] == PEER:
                peer[era] = judged
            elif peer:
                catches_as_much = percent(judged, True) >= percent(peer[era], True)
                line["met"] = catches_as_much and percent(judged, False) <= percent(peer[era], False)
            yield line


def ready_at(messages: list[Message], needed: int) -> int:
    """The place of the first message that arrives after so many of each label."""
    places = [[at for at, one in enumerate(messages) if one.is_spam == label] for label in (False, True)]
    return max(found[needed - 1] + 1 if len(found) >= needed else len(messages) for found in places)


def arrival(bench: Bench) -> Iterator[Figures]:
    for corpus, messages in bench.corpora().items():
        for name, tested in bench.filters([Delivery.AUTHENTICATED]):
            whole = []
            for message in messages:
                whole.append(bench.judge(tested, message))
                tested.learn([message])
            for scored, start in (("all", 0), ("once ready", ready_at(messages, BAYES_SAMPLES_MIN))):
                for era, judged in by_era(whole[start:]).items():
                    line = {**name, "trained_on": OLD if era == OLD else corpus, "era": era, "scored": scored}
                    line |= rates(judged)
                    if start and name["filter"] != PEER:
                        catches_enough = percent(judged, True) >= CAUGHT_PERCENT_MIN
                        line["met"] = catches_enough and percent(judged, False) <= JUNKED_PERCENT_MAX
                    yield line


def unseen(bench: Bench) -> Iterator[Figures]:
    for corpus, messages in bench.corpora().items():
        spam = set([message for message in messages if message.is_spam][::UNSEEN_SPAM_STEP])
        for kind in sorted({message.kind for message in messages if not message.is_spam}):
            tests = {message for message in messages if message.kind == kind} | spam
            for name, tested in bench.filters(DELIVERIES):
                tested.learn([message for message in messages if message not in tests])
                judged = [bench.judge(tested, message) for message in sorted(tests)]
                line = {**name, "trained_on": corpus, "without": kind, **rates(judged)}
                if name["filter"] != PEER:
                    line["met"] = percent(judged, False) <= UNSEEN_JUNKED_PERCENT_MAX
                yield line


def taste(bench: Bench) -> Iterator[Figures]:
    for corpus, messages in bench.corpora().items():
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
