#!/usr/bin/env python3
"""The workloads by which `packaging/build-optimised` profiles the node. Code that none of them runs is optimised for size.

    bench/train.py BIN

BIN is the directory with `mailnode` and `bench`. The cluster keeps its data there, and a sending node in TMPDIR.
"""

import base64
import imaplib
import smtplib
import socket
import subprocess
import sys
import tempfile
import types

import backup
import dav
import train_jmap
from harness.clients import TLS
from harness.node import Node
from nodes import PASSWORD, USER
from pairs import kill_nodes, start_nodes
from train_mail import varied_mail

SCRIPT = 'require "fileinto";\nif header :contains "subject" "letter 1" { fileinto "Archive"; }\n'


def in_and_out(bench, node):
    """SMTP, IMAP and POP3 with the load generator."""
    for workload in (
        # It needs an empty inbox.
        ["pop3", "--pop3", node.addresses["pop3"], "--messages", 2000],
        ["smtp", "--messages", 4000],
        ["smtp", "--messages", 4000, "--reuse"],
        ["smtp", "--messages", 200, "--size", 200_000],
        ["append", "--messages", 4000],
        ["fill", "--messages", 20_000],
        ["mailbox"],
        ["stream"],
    ):
        subprocess.run([*bench, *map(str, workload)], check=True)


def store_script(node):
    """By ManageSieve (RFC 5804)."""
    login = base64.b64encode(f"\0{USER}\0{PASSWORD}".encode()).decode()
    commands = [f'AUTHENTICATE "PLAIN" "{login}"', f'PUTSCRIPT "sort" {{{len(SCRIPT)}+}}\r\n{SCRIPT}', 'SETACTIVE "sort"', "LOGOUT"]
    with socket.create_connection(("127.0.0.1", node.ports["managesieve"])) as connection:
        connection.sendall("".join(f"{command}\r\n" for command in commands).encode())
        results = [line for line in connection.makefile() if line.startswith(("OK", "NO"))]
    assert [result[:2] for result in results] == ["OK"] * (1 + len(commands)), results


def one_user(node):
    """A Sieve script, JMAP, and the IMAP commands that work on a whole mailbox."""
    store_script(node)
    with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as smtp:
        for number in range(500):
            smtp.sendmail("bob@x.test", [USER], train_jmap.message(1_000_000 + number))
    train_jmap.fill(node, 10_000)
    for workload in (train_jmap.lists, train_jmap.changes, train_jmap.searches):
        workload(node)
    with imaplib.IMAP4_SSL("127.0.0.1", node.ports["imaps"], ssl_context=TLS) as imap:
        imap.login(USER, PASSWORD)
        imap.select()
        for status, answer in (
            imap.sort("(DATE)", "UTF-8", "ALL"),
            imap.sort("(SUBJECT)", "UTF-8", "ALL"),
            imap.thread("REFERENCES", "UTF-8", "ALL"),
            imap.search(None, "SUBJECT", "1234"),
            imap.fetch("1:2000", "(BODYSTRUCTURE BODY.PEEK[HEADER.FIELDS (FROM SUBJECT)] BODY[])"),
            imap.copy("1:2000", "Trash"),
            imap.store("1:2000", "+FLAGS", "\\Deleted"),
            imap.expunge(),
            imap.list(),
        ):
            assert status == "OK", answer


def calendar(node: Node) -> None:
    events = dav.add_account(node, "bob@bench.test", dav.around_origin(2000))
    events.first_sync()
    for _ in range(50):
        events.month()
        events.put()


def main():
    binaries, nodes = sys.argv[1], []
    with tempfile.TemporaryDirectory(dir=binaries) as directory:
        try:
            servers = start_nodes(nodes, types.SimpleNamespace(bin=binaries, nodes=3, search_index="true"), directory)
            nodes[0].cli("account", "add", USER, "--password-stdin", text=PASSWORD + "\n")
            varied_mail(f"{binaries}/mailnode", nodes[0])
            calendar(nodes[0])
            backup.set_backup(nodes[0])
            nodes[0].cli("backup", "now")
            nodes[0].cli("backup", "off")
            one_user(nodes[0])
            in_and_out([f"{binaries}/bench", *servers], nodes[0])
        finally:
            kill_nodes(nodes)


if __name__ == "__main__":
    main()
