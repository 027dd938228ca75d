#!/usr/bin/env python3
"""One node or three against one Postfix + Dovecot: medians of alternating pairs.

    bench/pairs.py BIN [--nodes 3] [--rounds 5] [--messages 3000] [--dir DIR] [--search-index BOOL] [--parts idle writes multiappend reads]

BIN is the directory with `mailnode` and `bench`. Needs root and the packages that peer.sh names. Prints one line of JSON for each
figure. The peer has no full-text index; `--search-index false` takes that work from the nodes too.
By default, the parts `idle` and `reads` run for one node only.
"""

import argparse
import collections
import json
import os
import signal
import statistics
import subprocess
import tempfile
import time

from nodes import new_node, wait_for_index

PEER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "peer.sh")
USERS, LARGE, TOGETHER = 50, 100_000, 10_000
# The index waits 30 s for a burst of mail to end, and `status` does not count those messages yet.
BURST_S = 35
# A node that has just started frees memory within this time.
SETTLE_S = 40
CPU = "server_cpu_ms_per_message"


def start_peer(directory, mailbox, first_port):
    """The arguments of `bench` for a Postfix + Dovecot with this format of mailboxes."""
    ports = {f"PEER_{name}_PORT": str(first_port + at) for at, name in enumerate(["SMTP", "IMAP", "LMTP", "POP3"])}
    environment = {**os.environ, **ports, "PEER_MAILBOX": mailbox}
    started = subprocess.run([PEER, "start", f"{directory}/{mailbox}", str(USERS)], env=environment, stdout=subprocess.PIPE, text=True, check=True)
    smtp, imap, postfix, dovecot, _ = started.stdout.split()
    return ["--smtp", f"127.0.0.1:{smtp}", "--imap", f"127.0.0.1:{imap}", "--pid", f"{postfix},{dovecot}"]


def start_nodes(nodes, options, directory):
    """Fills `nodes`; the arguments of `bench` for them, once each has its replicas and its share of the leaders."""
    for number in range(1, options.nodes + 1):
        flags = ["--search-index", options.search_index]
        if nodes:
            flags += nodes[0].join_flags()
        nodes.append(new_node(f"{options.bin}/mailnode", directory, number, *flags).start())
    nodes[0].cli("account", "import", "-", text="address,password\n" + "".join(f"u{n}@bench.test,benchmark-secret\n" for n in range(USERS)))
    while not is_even(json.loads(nodes[0].cli("status", "--json"))["shards"], len(nodes)):
        time.sleep(0.3)
    addresses = lambda service: ",".join(node.addresses[service] for node in nodes)
    return ["--smtp", addresses("smtp"), "--imap", addresses("imap"), "--pid", ",".join(str(node.process.pid) for node in nodes)]


def kill_nodes(nodes):
    for node in nodes:
        node.kill()


def is_even(shards, nodes):
    is_whole = all(sum(replica["voter"] and replica["lag"] == 0 for replica in shard["replicas"]) == nodes for shard in shards)
    return is_whole and max(collections.Counter(str(shard["leader"]) for shard in shards).values()) <= len(shards) // nodes + 1


class Pairs:
    """Runs workloads against servers in turns, and prints ratios."""

    def __init__(self, options, servers):
        self.options, self.servers = options, servers

    def run(self, server, *workload):
        command = [f"{self.options.bin}/bench", *self.servers[server], *map(str, workload)]
        return json.loads(subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout)

    def rounds(self, servers, *workload):
        return [{server: self.run(server, *workload) for server in servers} for _ in range(self.options.rounds)]

    def faster(self, what, rounds, peer, figure):
        ratios = sorted(one["mailnode"][figure] / one[peer][figure] for one in rounds)
        ratios = sorted(1 / ratio for ratio in ratios) if figure.endswith("_ms") else ratios
        medians = {server: round(median(rounds, server, figure), 1) for server in ("mailnode", peer)}
        report(what, statistics.median(ratios), **medians, pairs=[round(ratio, 2) for ratio in ratios])

    def cheap(self, what, rounds):
        report(f"{what}, CPU ms", median(rounds, "mailnode", CPU), peer=round(median(rounds, "maildir", CPU), 2))


def report(what: str, figure: float, **more: object) -> None:
    print(json.dumps({"measured": what, **more, "figure": round(figure, 2)}), flush=True)


def median(rounds, server, figure):
    return statistics.median(one[server][figure] for one in rounds)


def idle(pairs, nodes, options):
    """On a fresh node: one that has worked frees memory meanwhile, or reuses it."""
    time.sleep(SETTLE_S)
    kb = pairs.run("mailnode", "idle-memory")["kb_per_connection"]
    assert kb > 0, "the node freed other memory during the measurement"
    report("idle IMAP connection, kB", kb)


def writes(pairs, nodes, options):
    pairs.run("mailnode", "smtp", "--reuse")
    for what, flags in [("new connections", []), ("kept connections", ["--reuse"])]:
        rounds = pairs.rounds(["maildir", "mailnode"], "smtp", "--messages", options.messages, *flags)
        pairs.faster(f"accepted, {what}", rounds, "maildir", "accepted_per_s")
        pairs.faster(f"visible, {what}", rounds, "maildir", "visible_per_s")
        pairs.cheap(what, rounds)
    rounds = pairs.rounds(pairs.servers, "append", "--messages", options.messages, "--warm", 500)
    pairs.faster("APPEND against Maildir", rounds, "maildir", "appended_per_s")
    pairs.faster("APPEND against mdbox", rounds, "mdbox", "appended_per_s")
    pairs.cheap("APPEND", rounds)


def multiappend(pairs, nodes, options):
    """One command of 10,000 messages, each time new ones into a new folder."""
    fill = lambda turn: ["fill", "--messages", TOGETHER, "--together", TOGETHER, "--first", turn * TOGETHER, "--folder", f"together{turn}"]
    rounds = [{server: pairs.run(server, *fill(turn)) for server in ("maildir", "mailnode")} for turn in range(options.rounds)]
    pairs.faster("MULTIAPPEND of 10,000", rounds, "maildir", "per_s")


def reads(pairs, nodes, options):
    for server in ("maildir", "mailnode"):
        pairs.run(server, "fill", "--messages", LARGE)
    if options.search_index == "true":
        time.sleep(BURST_S)
        wait_for_index(nodes[0])
    rounds = pairs.rounds(["maildir", "mailnode"], "mailbox", "--runs", 1)
    pairs.faster("FETCH ENVELOPE", rounds, "maildir", "fetch_envelope_ms")
    pairs.faster("SEARCH SUBJECT", rounds, "maildir", "search_subject_ms")


PARTS = {part.__name__: part for part in (idle, writes, multiappend, reads)}


def main():
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    parser = argparse.ArgumentParser()
    parser.add_argument("bin")
    parser.add_argument("--nodes", type=int, choices=[1, 3], default=3)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--messages", type=int, default=3000)
    parser.add_argument("--search-index", choices=["true", "false"], default="true")
    parser.add_argument("--dir")
    parser.add_argument("--parts", nargs="+", choices=PARTS)
    options, nodes = parser.parse_args(), []
    if not all(os.access(f"{options.bin}/{program}", os.X_OK) for program in ("mailnode", "bench")):
        parser.error(f"{options.bin} is not a directory with the programs mailnode and bench")
    with tempfile.TemporaryDirectory(dir=options.dir, ignore_cleanup_errors=True) as directory:
        os.chmod(directory, 0o755)
        try:
            servers = {mailbox: start_peer(directory, mailbox, port) for mailbox, port in [("maildir", 12520), ("mdbox", 12530)]}
            pairs = Pairs(options, {**servers, "mailnode": start_nodes(nodes, options, directory)})
            for part in options.parts or (PARTS if options.nodes == 1 else ["writes", "multiappend"]):
                PARTS[part](pairs, nodes, options)
        finally:
            for mailbox in ("maildir", "mdbox"):
                subprocess.run([PEER, "stop", f"{directory}/{mailbox}"], check=False)
            kill_nodes(nodes)


if __name__ == "__main__":
    main()
