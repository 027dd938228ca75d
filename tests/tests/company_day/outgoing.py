"""What has left through the relay: all that was due and nothing else, with signatures and seals that dkimpy verifies."""

import json
import re
from collections import Counter
from pathlib import Path

import dkim
import parts
from company import (
    ANN,
    check_each,
    cli,
    content_of,
    load,
    number_of,
    parse,
    wait_for_the_queue,
)

keys = json.loads(cli("domain", "dkim", "list", "example.org", "--json"))
RECORDS = {key["record"]["name"]: key["record"]["value"].strip('"').replace('" "', "").encode() for key in keys}
FORWARDED = {"partner@outside.example": "alias", "redirected@outside.example": "redirect"}
letters = load("letters")


def record(name, timeout=None):
    return RECORDS.get(name.decode())


def classify(recipient, content):
    """What kind of message it is, and the number of the letter that caused it."""
    message = parse(content)
    if recipient in FORWARDED and "X-Day" in message:
        return FORWARDED[recipient], number_of(content)
    if recipient == "pager@outside.example":
        return "notice", int(re.search(r"notice-of-(\d+)", message["Subject"])[1])
    if "Auto-Submitted" in message:
        kind = "bounce" if message.get_content_type() == "multipart/report" else "vacation"
        return kind, int(re.fullmatch(r"s(\d+)@sender\.example", recipient)[1])
    text = parts.leaves(message)[0].get_payload(decode=True)
    kind, number = re.search(rb"(answer|forward|report)-\w+-(\d+)", text).groups()
    return kind.decode(), int(number)


def verify(_, left):
    envelope, _, content = Path(left["name"]).read_bytes().partition(b"DATA\r\n")
    kind, number = classify(re.search(rb"RCPT TO:<(.*?)>", envelope)[1].decode(), content)
    message = parse(content)
    left.update(kind=kind, number=number, name=f"{kind} of {letters[number]['name']}")
    assert max(map(len, content.split(b"\r\n"))) <= 998, "a line is too long"
    if kind in FORWARDED.values():
        assert envelope.startswith(b"MAIL FROM:<SRS"), envelope
        result, _, reason = dkim.arc_verify(content, dnsfunc=record)
        assert result == dkim.CV_Pass, reason
        return
    verified = [dkim.DKIM(content).verify(at, record) for at, _ in enumerate(message.get_all("DKIM-Signature", []))]
    assert verified == [True] * len(RECORDS), verified
    if kind == "forward":
        assert parts.files(message) >= set(letters[number]["files"]), "a file is missing"
    if kind == "vacation":
        author = "away@example.org" if letters[number]["colleague"] == "away" else ANN
        assert author in message["From"], message["From"]


def due(letter):
    """For each kind of message whether the letter causes one; `None` where its header leaves that open."""
    name, colleague, message = letter["name"], letter["colleague"], parse(content_of(letter))
    kinds = dict.fromkeys(["alias", "redirect", "notice", "bounce", "vacation"], False) | {"answer": True, "forward": True}
    if letter["is_junk"]:
        return kinds
    is_automatic = any(re.match(r"(?i)auto-submitted|precedence|list-|x-auto-response", field) for field in message)
    if caused := {"sales": "alias", "redirector": "redirect", "rejecter": "bounce", "erejecter": "bounce"}.get(colleague):
        kinds[caused] = True
    if colleague == "notifier":
        kinds["notice"] = None if "Auto-Submitted" in message else True
    if letter["names_ann"]:
        is_for_her = ANN in str(message["To"]) and ANN not in str(message["From"])
        is_plain = name.startswith("own/") and is_for_her and not is_automatic
        kinds["vacation"] = True if is_plain else None
    return kinds | ({"vacation": True} if name == "made/away" else {})


def has_left(_, letter):
    for kind, is_due in due(letter).items():
        count = counts[kind, letter["number"]]
        assert count in {True: [1], False: [0], None: [0, 1]}[is_due], f"{kind}: {count}"


wait_for_the_queue()
left = [{"number": 0, "name": str(path)} for path in Path("relay").glob("*.smtp")]
check_each(left, verify)
counts = Counter((one["kind"], one["number"]) for one in left)
check_each(letters, has_left)
assert counts["report", 0] == 1, "a colleague's message was not redirected"
kinds = Counter(one["kind"] for one in left)
assert len(kinds) == 8, kinds
print(dict(kinds))
