"""The part of `bench/train.py` with one large mailbox: JMAP's lists, changes and searches."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from harness.clients import Imap, Jmap
from harness.node import Node
from nodes import PASSWORD, USER, wait_for_index

LIST = ["threadId", "mailboxIds", "keywords", "receivedAt", "size", "from", "to", "subject", "hasAttachment", "preview"]
NEWEST_FIRST = [{"property": "receivedAt", "isAscending": False}]


def log_in(node: Node) -> Jmap:
    return Jmap(node.ports["https"], USER, PASSWORD)


def message(number: int) -> str:
    # Threads of four.
    answers = f"In-Reply-To: <{number - number % 4}@x.test>\r\n" if number % 4 else ""
    head = f"From: Bob <bob@x.test>\r\nTo: {USER}\r\nSubject: letter {number // 4}\r\nMessage-ID: <{number}@x.test>\r\n"
    return head + answers + "\r\n" + "The quick brown fox jumps over the lazy dog.\r\n" * 5


def fill(node: Node, count: int, at_once: int = 250) -> None:
    with Imap(node.ports["imap"], USER, PASSWORD, has_tls=False) as imap:
        for first in range(0, count, at_once):
            imap.append(map(message, range(first, min(first + at_once, count))))


def lists(node: Node, clients: int = 10, rounds: int = 60) -> None:
    first = log_in(node)
    inbox = next(each["id"] for each in first.call("Mailbox/get", ids=None)["list"] if each["role"] == "inbox")
    query = {"filter": {"inMailbox": inbox}, "sort": NEWEST_FIRST, "collapseThreads": True, "limit": 50}
    ids = {"resultOf": "0", "name": "Email/query", "path": "/ids"}

    def list_newest(jmap: Jmap) -> None:
        for _ in range(rounds):
            jmap.calls(("Email/query", query), ("Email/get", {"#ids": ids, "properties": LIST}))

    list_newest(first)
    list_newest(first)
    for _ in range(rounds * 2):
        first.call("Email/query", **query)

    with ThreadPoolExecutor(clients) as pool:
        list(pool.map(list_newest, [log_in(node) for _ in range(clients)]))


def changes(node: Node, rounds: int = 200) -> None:
    with closing(log_in(node)) as jmap:
        newest = jmap.call("Email/query", limit=10)["ids"]
        state = jmap.call("Email/get", ids=[])["state"]
        for email in newest:
            jmap.call("Email/set", update={email: {"keywords/$flagged": True}})

        for _ in range(rounds):
            found = jmap.call("Email/changes", sinceState=state)
            assert sorted(found["updated"]) == sorted(newest), found
            jmap.call("Core/echo")


def searches(node: Node, rounds: int = 60) -> None:
    """For two words that few messages have, and two that all have."""
    wait_for_index(node)
    with closing(log_in(node)) as jmap:
        for words in ["letter 1234", "quick fox"] * rounds:
            assert jmap.call("Email/query", filter={"text": words}, sort=NEWEST_FIRST, limit=50)["ids"]
