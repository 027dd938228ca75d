#!/usr/bin/env python3
"""JMAP latency: lists of a large mailbox, changes, searches, events of another node. `stream_memory.py` has what open event streams take.

    bench/jmap_bench.py BINARY [--emails 100000] [--dir DIR] [--nodes 2]

Starts its nodes itself. Prints one line of JSON for each measurement; times in milliseconds, as a client on this machine sees them.
"""

import argparse
import base64
import http.client
import json
import os
import re
import smtplib
import socket
import ssl
import subprocess
import tempfile
import threading
import time

USER, PASSWORD = "ann@bench.test", "wind over water"
USING = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"]
LIST = ["threadId", "mailboxIds", "keywords", "receivedAt", "size", "from", "to", "subject", "hasAttachment", "preview"]
TLS = ssl.create_default_context()
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
LOGIN = {"Authorization": "Basic " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()}


def offset(number):
    return 24000 + number * 1000


class Node:
    def __init__(self, binary, directory, number, *flags):
        self.binary, self.data, self.number = binary, f"{directory}/n{number}", number
        command = [binary, "--data", self.data, "--name", f"n{number}", "--bind", "127.0.0.1"]
        command += ["--dns", "127.0.0.1:9", "--relay", "127.0.0.1:9"]
        command += ["--port-offset", str(offset(number)), "--domain", "bench.test", *flags]
        self.process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=open(f"{self.data}.log", "w"))
        while subprocess.run([binary, "--data", self.data, "status"], capture_output=True).returncode:
            assert self.process.poll() is None, open(f"{self.data}.log").read()
            time.sleep(0.2)

    def cli(self, *arguments, text=""):
        command = [self.binary, "--data", self.data, *arguments]
        return subprocess.run(command, input=text, capture_output=True, text=True, check=True).stdout

    def port(self, service):
        return offset(self.number) + service

    def resident_kb(self):
        with open(f"/proc/{self.process.pid}/status") as status:
            return int(re.search(r"VmRSS:\s+(\d+)", status.read())[1])


class Jmap:
    """One connection that stays open."""

    def __init__(self, node):
        self.connection = http.client.HTTPSConnection("127.0.0.1", node.port(443), context=TLS, timeout=120)
        self.connection.connect()
        self.connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.connection.request("GET", "/jmap/session", headers=LOGIN)
        response = self.connection.getresponse()
        body = response.read()
        assert response.status == 200, (response.status, body)
        self.account = json.loads(body)["primaryAccounts"][USING[1]]

    def raw(self, *calls):
        calls = [[name, {"accountId": self.account, **arguments}, str(at)] for at, (name, arguments) in enumerate(calls)]
        body = json.dumps({"using": USING, "methodCalls": calls})
        self.connection.request("POST", "/jmap/api", body, {"Content-Type": "application/json", **LOGIN})
        response = self.connection.getresponse()
        return response.status, response.read()

    def call(self, *calls):
        status, body = self.raw(*calls)
        assert status == 200, (status, body)
        responses = json.loads(body)["methodResponses"]
        assert all(name != "error" for name, _, _ in responses), responses
        return [arguments for _, arguments, _ in responses]


def report(what, times, **more):
    times = sorted(time * 1000 for time in times)
    at = lambda part: round(times[min(len(times) - 1, int(len(times) * part))], 2)
    print(json.dumps({"measured": what, "count": len(times), "p50_ms": at(0.5), "p99_ms": at(0.99), **more}), flush=True)


def timed(action, count):
    times = []
    for _ in range(count):
        begun = time.perf_counter()
        action()
        times.append(time.perf_counter() - begun)
    return times


def message(number):
    # Threads of four.
    answers = f"In-Reply-To: <{number - number % 4}@x.test>\r\n" if number % 4 else ""
    head = f"From: Bob <bob@x.test>\r\nTo: {USER}\r\nSubject: letter {number // 4}\r\nMessage-ID: <{number}@x.test>\r\n{answers}"
    return (head + "\r\n" + "The quick brown fox jumps over the lazy dog.\r\n" * 5).encode()


def fill(node, count, at_once=250):
    """Appends messages by IMAP, many with each command (RFC 3502)."""
    stream = socket.create_connection(("127.0.0.1", node.port(143)))
    lines = stream.makefile("rb")
    lines.readline()

    def command(text):
        stream.sendall(b"a " + text + b"\r\n")
        while not (line := lines.readline()).startswith(b"a "):
            assert line, "closed"
        assert line.startswith(b"a OK"), line

    command(f'LOGIN "{USER}" "{PASSWORD}"'.encode())
    for first in range(0, count, at_once):
        texts = [message(number) for number in range(first, min(first + at_once, count))]
        command(b"APPEND INBOX" + b"".join(b" {%d+}\r\n%s" % (len(text), text) for text in texts))
    stream.close()


def lists(node, clients=10, rounds=60):
    ids = {"resultOf": "0", "name": "Email/query", "path": "/ids"}
    sort = [{"property": "receivedAt", "isAscending": False}]
    first = Jmap(node)
    inbox = next(each["id"] for each in first.call(("Mailbox/get", {"ids": None}))[0]["list"] if each["role"] == "inbox")
    query = {"filter": {"inMailbox": inbox}, "sort": sort, "collapseThreads": True, "limit": 50}
    calls = [("Email/query", query), ("Email/get", {"#ids": ids, "properties": LIST})]
    report("the first list of a node", timed(lambda: first.call(*calls), 1))
    report("list of the newest 50, one client", timed(lambda: first.raw(*calls), rounds * 2))
    report("Email/query alone, one client", timed(lambda: first.raw(calls[0]), rounds * 2))
    times, threads = [], []
    for _ in range(clients):
        jmap = Jmap(node)
        threads.append(threading.Thread(target=lambda jmap=jmap: times.extend(timed(lambda: jmap.raw(*calls), rounds))))
    begun = time.perf_counter()
    [thread.start() for thread in threads]
    [thread.join() for thread in threads]
    rate = round(len(times) / (time.perf_counter() - begun))
    report(f"list of the newest 50, {clients} clients", times, per_second=rate)


def changes(node, rounds=200):
    jmap = Jmap(node)
    newest = jmap.call(("Email/query", {"limit": 10}))[0]["ids"]
    state = jmap.call(("Email/get", {"ids": []}))[0]["state"]
    for id in newest:
        jmap.call(("Email/set", {"update": {id: {"keywords/$flagged": True}}}))
    found = jmap.call(("Email/changes", {"sinceState": state}))[0]
    assert sorted(found["updated"]) == sorted(newest), found
    report("Email/changes of ten changes", timed(lambda: jmap.raw(("Email/changes", {"sinceState": state})), rounds))
    report("Core/echo, the cost of a request", timed(lambda: jmap.raw(("Core/echo", {})), rounds))


def wait_for_index(node):
    """`status` mentions the index while it is more than a few messages behind; those take it some seconds."""
    while "search index" in node.cli("status"):
        time.sleep(1)
    time.sleep(10)


def searches(node, rounds=60):
    """Queries for two words: with the first 50 of all that were found, as a page asks."""
    wait_for_index(node)
    jmap = Jmap(node)
    for words, what in [("letter 1234", "in few messages"), ("quick fox", "in every message")]:
        query = {"filter": {"text": words}, "sort": [{"property": "receivedAt", "isAscending": False}], "limit": 50}
        assert jmap.call(("Email/query", query))[0]["ids"]
        report(f"text query of two words {what}", timed(lambda: jmap.raw(("Email/query", query)), rounds))


def connect(node, number=0):
    """A connection to the HTTPS port. A node bounds those of one address, so every 400 come from another one."""
    source = (f"127.0.1.{1 + number // 400}", 0) if number else None
    return socket.create_connection(("127.0.0.1", node.port(443)), timeout=120, source_address=source)


def stream(node, number=0):
    """An open event stream."""
    plain = connect(node, number)
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    secure = TLS.wrap_socket(plain)
    head = f"GET /jmap/events?types=*&closeafter=no&ping=0 HTTP/1.1\r\nHost: x\r\nAuthorization: {LOGIN['Authorization']}\r\n\r\n"
    secure.sendall(head.encode())
    come = b""
    while b"\r\n\r\n" not in come:
        piece = secure.recv(65536)
        assert piece, come
        come += piece
    assert b" 200 " in come.split(b"\r\n")[0], come
    return secure


def events(accepting, telling, rounds=150):
    """From the 250 of one node to the event of another."""
    heard, times = stream(telling), []
    smtp = smtplib.SMTP("127.0.0.1", accepting.port(25))
    time.sleep(1)
    for number in range(rounds):
        accepted = {}

        def send():
            smtp.sendmail("bob@x.test", [USER], message(10_000_000 + number * 4))
            accepted["at"] = time.perf_counter()

        sender = threading.Thread(target=send)
        sender.start()
        while b"Email" not in heard.recv(65536):
            pass
        at = time.perf_counter()
        sender.join()
        times.append(max(0.0, at - accepted["at"]))
        time.sleep(0.02)
    report("acceptance on one node to the event of another", times)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary")
    parser.add_argument("--emails", type=int, default=100_000)
    parser.add_argument("--nodes", type=int, default=2)
    parser.add_argument("--dir")
    given = parser.parse_args()
    directory = given.dir or tempfile.mkdtemp()
    os.makedirs(directory, exist_ok=True)
    nodes = [Node(os.path.abspath(given.binary), directory, 1)]
    try:
        for number in range(2, given.nodes + 1):
            token = json.loads(nodes[0].cli("token", "create", "--json"))["token"]
            address = f"127.0.0.1:{nodes[0].port(7025)}"
            nodes.append(Node(nodes[0].binary, directory, number, "--join", address, "--token", token))
        nodes[0].cli("account", "add", USER, "--password-stdin", text=PASSWORD + "\n")
        begun = time.perf_counter()
        fill(nodes[0], given.emails)
        print(json.dumps({"measured": "filling", "emails": given.emails, "seconds": round(time.perf_counter() - begun)}), flush=True)
        lists(nodes[0])
        changes(nodes[0])
        searches(nodes[0])
        events(nodes[0], nodes[-1])
    finally:
        for node in nodes:
            node.process.terminate()
            node.process.wait()


if __name__ == "__main__":
    main()
