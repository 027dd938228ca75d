#!/usr/bin/env python3
"""A backup of each released format, and the check that a later binary restores it, whole and by account.

  backups.py make BINARY FORMAT    backs up release-FORMAT.tar.xz with that release, into backup-of-FORMAT.tar.xz
  backups.py check BINARY FORMAT   restores that archive with BINARY

An archive of a released format is never replaced.
"""

import json
import os
import secrets
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path
from typing import Any

import release
from release import ANN, BEN, ODD, Node, assert_kept, has_mail, mailbox, message, observe, running, wait_until

# A restored cluster makes mail programs download everything again, has its own history, and is another node.
RENEWED = {"UIDVALIDITY", "UIDNEXT", "HIGHESTMODSEQ", "audit", "zone"}


def archive_of(format: int) -> Path:
    return Path(__file__).with_name(f"backup-of-{format}.tar.xz")


def unpack(archive: Path, work: Path) -> None:
    subprocess.run(["tar", "--no-same-owner", "-xf", archive, "-C", work], check=True)


def make(binary: str, format: int, work: Path) -> None:
    unpack(release.archive_of(format), work)
    with running(binary, work, format, relay_accepts=True) as node:
        (work / "key").write_text(secrets.token_hex(32) + "\n")
        node.cli("backup", "set", str(work / "target"), "--key-file", str(work / "key"))
        node.cli("backup", "now")

        # The snapshots lack this one.
        node.deliver(ANN, message("in the log"))
        wait_until("ann has new mail", lambda: has_mail(node, ANN, "INBOX", "in the log"))
        (work / "expected.json").write_text(json.dumps(observe(node, format), indent=1))
        node.cli("backup", "now")

    with tarfile.open(archive_of(format), "w:xz") as archive:
        for name in "key", "target", "expected.json":
            archive.add(work / name, name)


def lasting(seen: Any) -> Any:
    """Without what a restore renews."""
    if not isinstance(seen, dict):
        return seen
    return {name: lasting(value) for name, value in seen.items() if name not in RENEWED}


def contents(folders: dict[str, Any]) -> set[tuple[str, str, str]]:
    """The folder, date and hash of each message."""
    return {(name, date, hash) for name, folder in folders.items() for _, _, date, hash in folder["messages"]}


def check_whole(binary: str, format: int, work: Path, restore: list[str], expected: dict[str, Any]) -> None:
    work.mkdir()
    subprocess.run([binary, "--data", work / "data", *restore], check=True)
    with running(binary, work, format, relay_accepts=True) as node:
        assert_kept(lasting(expected), observe(node, format), f"format {format}")


def check_accounts(node: Node, restore: list[str], expected: dict[str, Any]) -> None:
    """In a cluster that has never had them."""
    for user in ANN, BEN, ODD:
        node.cli(*restore, "--account", user)
        node.cli("account", "password", user, "--password-stdin", text=release.PASSWORD)
        missing = contents(expected[user]) - contents(mailbox(node.imap(user)))
        assert not missing, (user, missing)


def check(binary: str, format: int, work: Path) -> None:
    unpack(archive_of(format), work)
    expected = json.loads((work / "expected.json").read_text())
    restore = ["restore", str(work / "target"), "--key-file", str(work / "key")]

    check_whole(binary, format, work / "whole", restore, expected)
    with running(binary, work, format, relay_accepts=True) as node:
        check_accounts(node, restore, expected)


if __name__ == "__main__":
    if len(sys.argv) != 4 or sys.argv[1] not in ("make", "check"):
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as directory:
        (make if sys.argv[1] == "make" else check)(os.path.abspath(sys.argv[2]), int(sys.argv[3]), Path(directory))
