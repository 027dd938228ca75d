"""Each message is found by a word of its text, or else of its header, by JMAP and by IMAP."""

from company import ANN, Jmap, check_each, imap, load, ok


def connect(node):
    session = imap(node, ANN)
    ok(session.select("INBOX", readonly=True))
    return session, Jmap(node, ANN)


def found(clients, letter):
    session, jmap = clients
    if word := letter["word"]:
        condition, keys = {"text": word}, [f"BODY {word}", f"FUZZY TEXT {word}"]
    else:
        condition, keys = {"header": ["X-Day", str(letter["number"])]}, [f"TEXT {letter['sender']}"]
    # Fails with `anchorNotFound` when the message is not among the results.
    assert jmap.call("Email/query", filter=condition, anchor=letter["id"], limit=1)["ids"] == [letter["id"]]
    for key in keys:
        assert b"%d" % letter["uid"] in ok(session.uid("SEARCH", key))[0].split(), key


letters = load("letters")
check_each(letters, found, connect)
print(sum(letter["word"] is not None for letter in letters), "found by a word of the text")
