"""What the checks, rspamd and the quota refuse."""

from company import ANN, SITE, Sender, until
from letters import for_smtp, plain


def reply(node, recipient, author="bob@sender.example", text="Hello", source=SITE["sender"]):
    with Sender(node, source) as session:
        session.mail("refused@sender.example")
        code, words = session.rcpt(recipient)
        if code == 250:
            code, words = session.data(for_smtp(plain(author, recipient, text)))
    return f"{code} {words.decode()}"


for expected, said in [
    (f"550 5.7.1 {SITE['listed']} is listed by block.test", reply(0, ANN, source=SITE["listed"])),
    ("550 5.7.25", reply(1, ANN, source="11.0.0.3")),
    ("550 5.7.1 Rejected by the DMARC policy", reply(2, ANN, author="security@bank.example")),
    ("554 5.7.1 Gtube", reply(0, ANN, text=SITE["gtube"])),
    ("550 5.1.1", reply(1, "nobody@example.org")),
    ("550 5.7.1 No mail today.", reply(2, "erejecter@example.org")),
    ("250", reply(0, "full@example.org")),
]:
    assert said.startswith(expected), (expected, said)
until("the full mailbox defers mail", lambda: reply(1, "full@example.org").startswith("452 4.2.2"))
