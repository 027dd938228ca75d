"""The colleagues have what their scripts made of their mail. No script runs for junk."""

from collections import defaultdict

import parts
from company import NODES, check_each, folder, imap, load, number_of, parse
from staff import ACCOUNTS

letters = load("letters")
copies = defaultdict(list)
for place, name in enumerate(name for name in ACCOUNTS if name not in ("ann", "full")):
    session = imap(place % len(NODES), f"{name}@example.org")
    for mailbox in ("INBOX", "Junk", "Sorted", "Again"):
        for content in folder(session, mailbox).values():
            copies[name, number_of(content)].append((mailbox, content))
    session.logout()


def filed(_, letter):
    colleague = letter["colleague"]
    for name in {"sales": ["seller"], "team": ["away", "seller"]}.get(colleague, [colleague]):
        found = copies.pop((name, letter["number"]), [])
        if name in ("rejecter", "erejecter", "discarder") and not letter["is_junk"]:
            assert not found, f"{name} has it"
            continue
        assert 1 <= len(found) <= letter["copies_max"], f"{name} has {len(found)} copies"
        mailbox, message = found[0][0], parse(found[0][1])
        if letter["is_junk"]:
            assert mailbox == "Junk", (name, mailbox)
            continue
        assert mailbox in {"sorter": ["Sorted"], "deduplicator": ["INBOX", "Again"]}.get(name, ["INBOX"]), (name, mailbox)
        if subject := {"editor": "edited", "encloser": "enclosed"}.get(name):
            assert message.get_all("Subject") == [subject], (name, message.get_all("Subject"))
        if name == "stripper":
            assert not any(leaf.get_content_maintype() in ("application", "image") for leaf in parts.leaves(message))


check_each(letters, filed)
assert not copies, f"in the wrong account: {list(copies)}"
