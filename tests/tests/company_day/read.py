"""Ann has each message once, in Junk if a check said so, and reads it by IMAP, POP3 and JMAP, each on another node.
Adds what was found to `letters.json`."""

import json
import poplib
import re
from collections import defaultdict
from pathlib import Path

import parts
from company import (
    ANN,
    PASSWORD,
    PATIENCE_SECONDS,
    Jmap,
    address,
    check_each,
    content_of,
    folder,
    imap,
    load,
    number_of,
    ok,
    parse,
    save,
    wait_for_the_queue,
)

poplib._MAXLINE = 10_000_000
letters = load("letters")
for line in Path("accepted.jsonl").read_text().splitlines():
    record = json.loads(line)
    letters[record["number"]].update(record)
assert any(letter["failures"] for letter in letters), "no sender noticed the kill"
wait_for_the_queue()

session = imap(0, ANN)
junk = {number_of(content) for content in folder(session, "Junk").values()}
# POP3 shows the inbox alone.
ok(session.uid("MOVE", "1:*", "INBOX"))
inbox, copies = folder(session, "INBOX"), defaultdict(list)
for uid, content in inbox.items():
    copies[number_of(content)].append(uid)
scanned = set(map(int, ok(session.uid("SEARCH", "KEYWORD", "scanned"))[0].split()))


def without_verdicts(content):
    """rspamd replaces fields of these names, and the node a From that programs would read differently."""
    header, _, body = content.partition(b"\r\n\r\n")
    header = re.sub(rb"(?m)^From:.*\n([ \t].*\n)*X-Original-From:", b"From:", header)
    return re.sub(rb"(?im)^X-Spam(d-Result)?:.*\n([ \t].*\n)*", b"", header + b"\r\n"), body


def by_imap(session, letter):
    uids, sent = copies[letter["number"]], content_of(letter)
    assert 1 <= len(uids) <= letter["copies_max"], f"{len(uids)} copies"
    stored = inbox[uids[0]]
    ours, first, rest = stored.partition(b"X-Day: ")
    assert without_verdicts(first + rest) == without_verdicts(sent), "the content has changed"
    assert b"spf=pass" in ours and b"\r\nX-Spam" in ours and b"\r\nDelivered-To: ann@example.org\r\n" in ours, ours
    is_junk = re.search(rb"\nX-Spam: Yes|\nX-Junk-Score: yes|dmarc=fail", ours) is not None
    assert is_junk == (letter["number"] in junk), f"in the wrong folder: {ours}"
    assert is_junk or uids[0] in scanned, "her script has not run, or has not seen the score of rspamd"
    described = ok(session.uid("FETCH", str(uids[0]), "(RFC822.SIZE ENVELOPE BODYSTRUCTURE)"))[0]
    assert b"RFC822.SIZE %d" % len(stored) in (described[0] if isinstance(described, tuple) else described), described
    letter.update(uid=uids[0], is_junk=is_junk, word=parts.word(parse(sent)), files=sorted(parts.files(parse(sent))))


def selected(node):
    session = imap(node, ANN)
    ok(session.select("INBOX", readonly=True))
    return session


check_each(letters, by_imap, selected)
assert {"made/spam", "made/forged"} <= {letter["name"] for letter in letters if letter["is_junk"]}

pop3 = poplib.POP3(*address(1, "pop3"), PATIENCE_SECONDS)
pop3.user(ANN)
pop3.pass_(PASSWORD)
assert pop3.stat()[0] == len(inbox)
for place, (_, content) in enumerate(sorted(inbox.items()), 1):
    assert b"\r\n".join(pop3.retr(place)[1]) + b"\r\n" == content, f"POP3: {letters[number_of(content)]}"
pop3.quit()

jmap, ids, position = Jmap(2, ANN), {}, 0
while page := jmap.call("Email/query", position=position, limit=200)["ids"]:
    for found in jmap.call("Email/get", ids=page, properties=["header:X-Day:asText"])["list"]:
        ids[int(found["header:X-Day:asText"])] = found["id"]
    position += len(page)
assert position == len(inbox)


def by_jmap(jmap, letter):
    [found] = jmap.call("Email/get", ids=[ids[letter["number"]]], fetchAllBodyValues=True)["list"]
    assert jmap.download(found["blobId"]) in [inbox[uid] for uid in copies[letter["number"]]], "another content"
    offered = found["attachments"] + [part for part in found["htmlBody"] if not part["type"].startswith("text/")]
    digests = {parts.digest(jmap.download(part["blobId"])) for part in offered}
    assert digests >= set(letter["files"]), "a file is not offered"
    texts = " ".join(value["value"] for value in found["bodyValues"].values())
    assert (letter["word"] or "") in texts, f"{letter['word']} is not in its text"
    letter.update(id=found["id"], subject=found["subject"])


check_each(letters, by_jmap, lambda node: Jmap(node, ANN))
save("letters", letters)
print(len(inbox), "read,", len(junk), "from Junk,", sum(len(letter["files"]) for letter in letters), "files")
