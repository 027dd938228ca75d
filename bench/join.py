#!/usr/bin/env python3
"""Peak memory of a joining node and of its leader, for shards of different sizes.

    bench/join.py MAILNODE [--messages 250000 1000000] [--dir DIR]

Each shard is one folder of tiny, distinct messages. The search index and the spam filter are off. Prints a line of JSON
per size. With `--dir`, the filled data directories stay there for further runs.
"""

import argparse
import json
import os
import random
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

ADDRESS, PASSWORD = "ann@bench.test", "a password for the benchmark"
MESSAGES_PER_APPEND = 500
# More than a log keeps, so that the new node needs a snapshot.
LOG_ENTRIES = 4_500
# Below the ephemeral ports.
PORT_OFFSET = random.randrange(10_000, 20_000)


@dataclass
class Node:
    command: list[str]
    process: subprocess.Popen[bytes]
    log: Path

    def cli(self, *arguments: str, text: str = "") -> str:
        command = [*self.command, *arguments]
        return subprocess.run(command, input=text, capture_output=True, text=True, check=True).stdout

    def pause(self) -> None:
        if self.process.poll() is not None:
            raise RuntimeError(f"the node exited:\n{self.log.read_text()}")
        time.sleep(0.5)

    def peak_mb(self) -> int:
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(status.split("VmHWM:")[1].split()[0]) // 1024


@contextmanager
def running(binary: str, data: Path, number: int, *flags: str) -> Iterator[Node]:
    command = [binary, "--data", str(data)]
    settings = ["--name", f"n{number}", "--domain", "bench.test", "--port-offset", str(PORT_OFFSET + number * 1000)]
    settings += ["--bind", "127.0.0.1", "--dns", "127.0.0.1:9", "--relay", "127.0.0.1:9", *flags]
    with data.with_suffix(".log").open("w") as log:
        process = subprocess.Popen(command + settings, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    node = Node(command, process, Path(log.name))
    try:
        while subprocess.run([*command, "status"], capture_output=True, check=False).returncode:
            node.pause()
        yield node
    finally:
        node.process.terminate()
        node.process.wait()


def imap_commands(messages: int) -> Iterator[str]:
    yield f'LOGIN {ADDRESS} "{PASSWORD}"'
    singly_from = max(messages - LOG_ENTRIES, 0)
    starts = [*range(0, singly_from, MESSAGES_PER_APPEND), *range(singly_from, messages)]
    for first, end in zip(starts, [*starts[1:], messages], strict=True):
        texts = (f"Message-ID: <{n}@bench.test>\r\nSubject: {n}\r\n\r\ntext\r\n" for n in range(first, end))
        yield "APPEND INBOX" + "".join(f" {{{len(text)}+}}\r\n{text}" for text in texts)


def fill(binary: str, data: Path, messages: int) -> None:
    with running(binary, data, 0) as node:
        node.cli("account", "import", "-", text=f"address,password\n{ADDRESS},{PASSWORD}\n")
        with socket.create_connection(("127.0.0.1", PORT_OFFSET + 143)) as imap, imap.makefile() as lines:
            for command in imap_commands(messages):
                imap.sendall(f"a {command}\r\n".encode())
                response = next(line for line in lines if line.startswith("a "))
                if not response.startswith("a OK"):
                    raise RuntimeError(response)


def copy(filled: Path, data: Path) -> None:
    """A join changes the leader's rows. Bodies are immutable and can be shared, and the Maildir is not read."""
    shutil.copytree(filled, data, ignore=shutil.ignore_patterns("bodies", "cur", "admin.sock"))
    (data / "bodies").symlink_to(filled.resolve() / "bodies")


def has_two_voters(leader: Node) -> bool:
    shards = json.loads(leader.cli("status", "--json"))["shards"]
    return all(sum(replica["voter"] and replica["lag"] == 0 for replica in shard["replicas"]) == 2 for shard in shards)


def join(binary: str, filled: Path, scratch: Path) -> dict[str, int]:
    copy(filled, scratch / "leader")
    with running(binary, scratch / "leader", 0) as leader:
        token = json.loads(leader.cli("token", "create", "--json"))["token"]
        before_mb, began = leader.peak_mb(), time.monotonic()
        flags = ["--join", f"127.0.0.1:{PORT_OFFSET + 7025}", "--token", token]
        with running(binary, scratch / "joining", 1, *flags) as joining:
            while not has_two_voters(leader):
                joining.pause()
            if "received snapshot rows" not in joining.log.read_text():
                raise RuntimeError("the node needed no snapshot: use more messages")
            return {
                "join_s": round(time.monotonic() - began),
                "joining_peak_mb": joining.peak_mb(),
                "leader_peak_before_mb": before_mb,
                "leader_peak_mb": leader.peak_mb(),
            }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("mailnode")
    parser.add_argument("--messages", type=int, nargs="+", default=[250_000, 1_000_000])
    parser.add_argument("--dir", type=Path)
    options = parser.parse_args()
    os.environ.update(MAILNODE_SEARCH_INDEX="false", MAILNODE_SPAM_FILTER="false")
    for messages in options.messages:
        with tempfile.TemporaryDirectory(dir=options.dir) as name:
            scratch = Path(name)
            filled = (options.dir or scratch) / f"filled-{messages}"
            if not filled.exists():
                fill(options.mailnode, scratch / "filling", messages)
                (scratch / "filling").rename(filled)
            print(json.dumps({"messages": messages, **join(options.mailnode, filled, scratch)}), flush=True)


if __name__ == "__main__":
    main()
