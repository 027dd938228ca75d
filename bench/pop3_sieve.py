#!/usr/bin/env python3
"""RETR of an inbox by POP3, and deliveries by LMTP through a Sieve script of 60 rules, in mailnode and in Dovecot, in turns.

    bench/pop3_sieve.py BINARY [--messages 10000] [--deliveries 5000] [--rounds 3] [--dir DIR]

Needs root, the packages that beside.py names, and postfix for smtp-source. What it has put into DIR serves the next run. Prints one line of JSON
for each measurement.
"""

import argparse
import base64
import multiprocessing
import os
import socket
import statistics
import subprocess
import tempfile
import time

from beside import PORTS, Dovecot, Session, processor_ms, report, report_speedup
from jmap_bench import PASSWORD, USER, Node

RULES, RECEIVERS, SENDER = 60, [f"u{number}@bench.test" for number in range(10)], "news@elsewhere.test"
# RETR commands that are sent together when a client pipelines.
TOGETHER = 100


def script():
    """Rules as people have them; the last one files what the benchmark sends."""
    tests = [
        'header :contains "list-id" "list{0}.lists.test"',
        'address :is "from" "person{0}@friends.test"',
        'header :matches "subject" "*[project {0}]*"',
        'anyof (address :domain :is "from" "shop{0}.test", header :contains "subject" "order {0} ")',
    ]
    rules = [f'if {tests[rule % 4].format(rule)} {{ fileinto "Sorted"; stop; }}' for rule in range(RULES - 1)]
    rules.append(f'if address :is "from" "{SENDER}" {{ fileinto "Sorted"; stop; }}')
    return 'require ["fileinto"];\r\n' + "\r\n".join(rules) + "\r\n"


def store_script(node, user, text):
    """By ManageSieve (RFC 5804)."""
    with socket.create_connection(("127.0.0.1", node.port(4190)), timeout=60) as stream:
        lines = stream.makefile("rb")

        def completed():
            while not (line := lines.readline()).startswith(b"OK"):
                assert line and not line.startswith(b"NO"), line

        completed()
        secret = base64.b64encode(f"\0{user}\0{PASSWORD}".encode()).decode()
        for command in (f'AUTHENTICATE "PLAIN" "{secret}"', f'PUTSCRIPT "rules" {{{len(text)}+}}\r\n{text}', 'SETACTIVE "rules"'):
            stream.sendall(command.encode() + b"\r\n")
            completed()


def prepare(node, count):
    known = node.cli("account", "list")
    for user in (USER, *RECEIVERS):
        if user not in known:
            node.cli("account", "add", user, "--password-stdin", text=PASSWORD + "\n")
            store_script(node, user, script())
    head = f"From: Bob <bob@x.test>\r\nTo: {USER}\r\nSubject: letter\r\n\r\n"
    texts = [(head + f"{number:072}\r\n" * 54).encode() for number in range(count)]
    for port in (node.port(143), PORTS["imap"]):
        Session(port).fill(texts)
        for user in RECEIVERS:
            session = Session(port, user)
            if b"Sorted" not in session.command(b'LIST "" Sorted'):
                session.command(b"CREATE Sorted")


def retrieve(port, count, together):
    """Milliseconds for all messages, after the login."""
    with socket.create_connection(("127.0.0.1", port), timeout=60) as stream:
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

        def answers(number, end):
            """Reads so many responses. A message of this benchmark has no line with a dot alone."""
            seen, tail = 0, b""
            while seen < number:
                piece = stream.recv(1 << 16)
                assert piece and not piece.startswith(b"-ERR"), piece
                piece = tail + piece
                seen += piece.count(end)
                tail = piece[1 - len(end) :]
            assert seen == number and piece.endswith(end)

        answers(1, b"\r\n")
        for command in (f"USER {USER}", f"PASS {PASSWORD}"):
            stream.sendall(command.encode() + b"\r\n")
            answers(1, b"\r\n")
        commands = [b"RETR %d\r\n" % number for number in range(1, count + 1)]
        begun = time.perf_counter()
        for first in range(0, count, together):
            some = commands[first : first + together]
            stream.sendall(b"".join(some))
            answers(len(some), b"\r\n.\r\n")
        taken = (time.perf_counter() - begun) * 1000
        stream.sendall(b"QUIT\r\n")
        answers(1, b"\r\n")
        return taken


def answer_from_memory(listener):
    """No server is faster: this one parses nothing and reads nothing. What remains is the time of the client and the kernel."""
    message = b"+OK\r\n" + (b"0" * 72 + b"\r\n") * 55 + b".\r\n"
    while True:
        with listener.accept()[0] as stream:
            stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            stream.sendall(b"+OK\r\n")
            while commands := stream.recv(1 << 16):
                stream.sendall(message * commands.count(b"RETR") or b"+OK\r\n")


def start_floor():
    """The port of `answer_from_memory`, which ends with this process."""
    listener = socket.create_server(("127.0.0.1", 0))
    multiprocessing.Process(target=answer_from_memory, args=(listener,), daemon=True).start()
    return listener.getsockname()[1]


def deliver(port, pid, count):
    """Deliveries per second with two sessions for each receiver, and milliseconds of processor time for each."""
    each, used, begun = count // len(RECEIVERS), processor_ms(pid), time.perf_counter()
    source = ["smtp-source", "-L", "-d", "-s", "2", "-l", "4096", "-m", str(each), "-f", SENDER]
    senders = [subprocess.Popen([*source, "-t", user, f"127.0.0.1:{port}"]) for user in RECEIVERS]
    assert not any([sender.wait() for sender in senders])
    taken = time.perf_counter() - begun
    # What is written behind the last message belongs to it.
    time.sleep(2)
    return each * len(RECEIVERS) / taken, (processor_ms(pid) - used) / (each * len(RECEIVERS))


def sorted_messages(port):
    return sum(int(Session(port, user).command(b"STATUS Sorted (MESSAGES)").split()[-1][:-1]) for user in RECEIVERS)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary")
    parser.add_argument("--messages", type=int, default=10_000)
    parser.add_argument("--deliveries", type=int, default=5_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--dir")
    given = parser.parse_args()
    directory = given.dir or tempfile.mkdtemp()
    os.makedirs(directory, exist_ok=True)
    dovecot = Dovecot(f"{directory}/dovecot", script())
    node = Node(os.path.abspath(given.binary), directory, 1)
    try:
        prepare(node, given.messages)
        pop3 = (node.port(110), PORTS["pop3"], start_floor())
        for what, together in (("RETR, one after the other", 1), (f"RETR, {TOGETHER} at once", TOGETHER)):
            [retrieve(port, given.messages, together) for port in pop3]
            rounds = [[retrieve(port, given.messages, together) for port in pop3] for _ in range(given.rounds)]
            ours, peer, floor = zip(*rounds)
            report_speedup(what, ours, peer)
            peer, floor = statistics.median(peer), statistics.median(floor)
            report(f"{what}, from memory", peer / floor, floor_ms=round(floor, 1))
        servers = ((node.port(24), node.process.pid), (PORTS["lmtp"], dovecot.pid))
        imap = (node.port(143), PORTS["imap"])
        before = [sorted_messages(port) for port in imap]
        rounds = [[deliver(*server, given.deliveries) for server in servers] for _ in range(given.rounds)]
        come = [sorted_messages(port) - count for port, count in zip(imap, before)]
        assert come == [given.deliveries * given.rounds] * 2, come
        (ours, our_ms), (peer, its_ms) = (map(statistics.median, zip(*each)) for each in zip(*rounds))
        what = f"LMTP through {RULES} Sieve rules"
        report(f"{what}, per second", ours / peer, mailnode=round(ours), dovecot=round(peer))
        figures = {"mailnode_ms": round(our_ms, 3), "dovecot_ms": round(its_ms, 3)}
        report(f"{what}, processor time", our_ms / its_ms, **figures)
    finally:
        node.process.terminate()
        node.process.wait()
        dovecot.stop()


if __name__ == "__main__":
    main()
