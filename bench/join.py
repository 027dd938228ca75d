#!/usr/bin/env python3
"""Peak memory of a joining node and of its leader, for shards of different sizes.

    bench/join.py MAILNODE [--messages 250000 1000000] [--dir DIR]

Each shard is one folder of tiny, distinct messages. The search index and the spam filter are off. Prints a line of JSON
per size. With `--dir`, the filled data directories stay there for further runs.
"""

import argparse
import json
import os
import shutil
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from harness.clients import Imap
from harness.node import Node
from nodes import PASSWORD, USER

MESSAGES_PER_APPEND = 500
# More than a log keeps, so that the new node needs a snapshot.
LOG_ENTRIES = 4_500


@contextmanager
def running(binary: str, data: Path, number: int, *flags: str) -> Iterator[Node]:
    with Node(binary, data, "--name", f"n{number}", "--domain", "bench.test", *flags) as node:
        yield node
        node.stop()


def peak_mb(node: Node) -> int:
    return node.memory_kib("VmHWM") // 1024


def fill(binary: str, data: Path, messages: int) -> None:
    singly_from = max(messages - LOG_ENTRIES, 0)
    starts = [*range(0, singly_from, MESSAGES_PER_APPEND), *range(singly_from, messages)]

    with running(binary, data, 0) as node:
        node.cli("account", "import", "-", text=f"address,password\n{USER},{PASSWORD}\n")
        with Imap(node.ports["imap"], USER, PASSWORD, has_tls=False) as imap:
            for first, end in zip(starts, [*starts[1:], messages], strict=True):
                imap.append(f"Message-ID: <{n}@bench.test>\r\nSubject: {n}\r\n\r\ntext\r\n" for n in range(first, end))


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
        flags = leader.join_flags()
        before_mb, began = peak_mb(leader), time.monotonic()
        with running(binary, scratch / "joining", 1, *flags) as joining:
            while not has_two_voters(leader):
                joining.check_running()
                time.sleep(0.5)
            if "received snapshot rows" not in joining.log.read_text():
                raise RuntimeError("the node needed no snapshot: use more messages")
            return {
                "join_s": round(time.monotonic() - began),
                "joining_peak_mb": peak_mb(joining),
                "leader_peak_before_mb": before_mb,
                "leader_peak_mb": peak_mb(leader),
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
