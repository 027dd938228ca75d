#!/usr/bin/env python3
"""SORT and THREAD of a large mailbox, LIST with STATUS and NOTIFY of many mailboxes, in mailnode and in Dovecot, in turns.

    bench/imap.py BINARY [--messages 100000] [--rounds 5] [--dir DIR] [--prepare | --warm]

Needs root and the packages that beside.py names. What it has put into DIR serves the next run; with --prepare it does only that, which may be
done while the machine is busy. With --warm nothing is measured for the first time, which needs fresh copies of the mailbox. Prints one line of JSON for each measurement.
"""

import argparse
import os
import random
import re
import sys
import tempfile
import time

from beside import PORTS, Dovecot, Session, family, report, report_speedup
from jmap_bench import PASSWORD, USER, Node, wait_for_index

ORDERS = [b"SORT (DATE) UTF-8 ALL", b"SORT (SUBJECT) UTF-8 ALL", b"THREAD REFERENCES UTF-8 ALL", b"THREAD REFS UTF-8 ALL"]
OWNER, MAILBOXES = "folders@bench.test", 1000
LIST = b'LIST "" * RETURN (STATUS (MESSAGES UNSEEN))'
NOTIFY = b"NOTIFY SET (SELECTED (MessageNew MessageExpunge FlagChange)) (PERSONAL (MessageNew MessageExpunge FlagChange))"


def messages(count):
    """Threads of eight, whose messages are far apart and have different dates; each has a gap in its references."""
    chance = random.Random(1)
    topics = ["invoice", "meeting", "release", "garden", "ticket", "holiday", "budget", "harbour"]
    for number in range(count):
        thread = number * 7919 % count // 8
        before = [at for at in range(number % 8) if at != 3]
        references = " ".join(f"<{thread}.{at}@x.test>" for at in before)
        date = time.strftime("%a, %d %b %Y %H:%M:%S +0000", time.gmtime(1_600_000_000 + number * 7907 % count * 1000))
        head = [
            f"Received: from mail.x.test (mail.x.test [192.0.2.7]) by mx.bench.test with ESMTPS id {number:012x}; {date}",
            f"From: Sender {number % 977} <s{number % 977}@x.test>",
            f"To: {USER}",
            f"Date: {date}",
            f"Subject: {'Re: ' if before else ''}{chance.choice(topics)} {thread}",
            f"Message-ID: <{thread}.{number % 8}@x.test>",
            *([f"References: {references}", f"In-Reply-To: {references.split()[-1]}"] if before else []),
            "Content-Type: text/plain; charset=utf-8",
        ]
        yield ("\r\n".join(head) + "\r\n\r\n" + "The quick brown fox jumps over the lazy dog.\r\n" * 20).encode()


def name(order):
    return order.split(b" UTF-8")[0].decode()


def fresh(order):
    """The mailbox whose messages no command has sorted yet."""
    return b"First-" + name(order).encode().translate(None, b" ()")


def prepare(node, count, copies):
    known = node.cli("account", "list")
    for user in (USER, OWNER):
        if user not in known:
            node.cli("account", "add", user, "--password-stdin", text=PASSWORD + "\n")
    texts = list(messages(count))
    for port in (node.port(143), PORTS["imap"]):
        session = Session(port)
        session.fill(texts)
        listed = session.command(b'LIST "" First-*')
        for order in copies:
            if fresh(order) not in listed:
                session.command(b"CREATE " + fresh(order))
                session.command(b"COPY 1:* " + fresh(order))
        session = Session(port, OWNER)
        for number in range(session.command(b'LIST "" mailbox*').count(b"\r\n"), MAILBOXES):
            session.command(b"CREATE mailbox%d" % number)
            session.command(b"APPEND mailbox%d {%d+}\r\n%s" % (number, len(texts[number % len(texts)]), texts[number % len(texts)]))
    wait_for_index(node)


def taken(session, command):
    begun = time.perf_counter()
    response = session.command(command)
    return (time.perf_counter() - begun) * 1000, response


def in_turns(what, sessions, command, rounds):
    times, responses = ([], []), []
    for _ in range(rounds):
        for session, list_of_times in zip(sessions, times):
            ms, response = taken(session, command)
            list_of_times.append(ms)
            responses.append(sorted(response.replace(b'"', b"").split(b"\r\n")))
    # The servers make different mailboxes for a new account.
    if command != LIST and responses[-2] != responses[-1]:
        print(f"{what}: the servers answer differently", file=sys.stderr)
    report_speedup(what, *times)


def orders(ports, rounds, copies):
    sessions = [Session(port) for port in ports]
    for order in copies:
        [session.command(b"SELECT " + fresh(order)) for session in sessions]
        in_turns(f"{name(order)}, the first time", sessions, order, 1)
        # The next run copies it again.
        [session.command(b"SELECT INBOX") for session in sessions]
        [session.command(b"DELETE " + fresh(order)) for session in sessions]
    [session.command(b"SELECT INBOX") for session in sessions]
    for order in ORDERS:
        [session.command(order) for session in sessions]
        in_turns(name(order), sessions, order, rounds)


def shared_kb(pid):
    """Resident memory of a process and all below it, in which shared pages count once."""
    total = 0
    for each in family(pid):
        with open(f"/proc/{each}/smaps_rollup") as file:
            total += int(re.search(r"Pss:\s+(\d+)", file.read())[1])
    return total


def notified(node, dovecot, sessions=100, sessions_of_dovecot=20):
    def growth(port, pid, count):
        # The first ones make the server load what all share, and take memory that was freed before.
        opened = [Session(port, OWNER) for _ in range(50)]
        [session.command(NOTIFY) for session in opened]
        time.sleep(2)
        before = shared_kb(pid)
        for _ in range(count):
            opened.append(Session(port, OWNER))
            opened[-1].command(NOTIFY)
        time.sleep(2)
        return (shared_kb(pid) - before) / count

    ours = growth(node.port(143), node.process.pid, sessions)
    peer = growth(PORTS["imap"], dovecot.pid, sessions_of_dovecot)
    report(f"NOTIFY of {MAILBOXES} mailboxes, kB for each session", ours, dovecot_kb=round(peer))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary")
    parser.add_argument("--messages", type=int, default=100_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--dir")
    parser.add_argument("--prepare", action="store_true")
    parser.add_argument("--warm", action="store_true")
    given = parser.parse_args()
    directory = given.dir or tempfile.mkdtemp()
    os.makedirs(directory, exist_ok=True)
    dovecot = Dovecot(f"{directory}/dovecot")
    node = Node(os.path.abspath(given.binary), directory, 1)
    try:
        copies = [] if given.warm else ORDERS
        prepare(node, given.messages, copies)
        if given.prepare:
            return
        ports = (node.port(143), PORTS["imap"])
        orders(ports, given.rounds, copies)
        sessions = [Session(port, OWNER) for port in ports]
        [session.command(LIST) for session in sessions]
        in_turns(f"LIST with STATUS of {MAILBOXES} mailboxes", sessions, LIST, given.rounds)
        notified(node, dovecot)
    finally:
        node.process.terminate()
        node.process.wait()
        dovecot.stop()


if __name__ == "__main__":
    main()
