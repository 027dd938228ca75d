"""Runs the commands of docs/guide/tutorial.md in one shell, and compares their output with the page.

    tutorial.py BINARY [PAGE]

Every line that the page shows must be printed, in that order; further lines may come between. "…" stands for any text.
A status command is repeated, as the page tells its reader.
"""

import contextlib
import os
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PAGE = Path(__file__).resolve().parents[1] / "docs/guide/tutorial.md"
# The page's nodes have the port offsets 21000, 22000 and 23000.
PORT = re.compile(r"\b2[1-38]\d{3}\b")
OFFSETS = (21_000, 22_000, 23_000)
STANDARD_PORTS = (24, 25, 80, 110, 143, 443, 465, 587, 993, 995, 4190, 7024, 7025)
# Closed ports on loopback: nothing that a node looks up or sends leaves the machine.
ISOLATED = {"MAILNODE_DNS": "127.0.0.1:9", "MAILNODE_RELAY": "127.0.0.1:9", "no_proxy": "*"}
WAIT_SECONDS_MAX = 120
END = "end of the command, status"


def free_shift():
    """A number to add to the page's ports, so that all are free and below those that the system hands out."""
    for shift in random.sample(range(-9_000, -1_000), 100):
        ports = [offset + port + shift for offset in OFFSETS for port in STANDARD_PORTS]
        with contextlib.suppress(OSError):
            for port in ports:
                for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM):
                    with socket.socket(type=kind) as probe:
                        probe.bind(("127.0.0.1", port))
            return shift
    sys.exit("no free ports")


def steps(page):
    """Each command with the lines of its output."""
    assert page.count("```") == 2 * page.count("```console\n"), "the page has a block that would not be run"
    for block in re.findall(r"```console\n(.*?)```", page, re.DOTALL):
        for step in re.split(r"^\$ ", block.replace("\\\n", ""), flags=re.MULTILINE)[1:]:
            command, *shown = step.splitlines()
            yield command, [line for line in shown if line.strip()]


def pattern(line):
    return " +".join(re.escape(word).replace("…", ".*") for word in line.split())


def first_missing(shown, printed):
    rest = iter(printed)
    return next((line for line in shown if not any(re.fullmatch(pattern(line), got.strip()) for got in rest)), None)


def run(shell, command):
    """The exit status and the lines of output."""
    shell.stdin.write(f"{command}\nprintf '\\n{END} %s\\n' $?\n")
    shell.stdin.flush()
    printed = []
    for line in shell.stdout:
        if line.startswith(END):
            return int(line.removeprefix(END)), printed
        printed.append(line)
    sys.exit(f"the shell ended at: {command}\n{''.join(printed)}")


def check(shell, command, shown):
    is_status = re.fullmatch(r"mailnode .*status", command)
    deadline = time.monotonic() + (WAIT_SECONDS_MAX if is_status else 0)
    while True:
        status, printed = run(shell, command)
        missing = first_missing(shown, printed)
        if missing is None and status == 0:
            return
        if time.monotonic() >= deadline:
            sys.exit(f"$ {command}\n{''.join(printed)}exit status: {status}\nmissing line: {missing}")
        time.sleep(0.5)


def main(binary, page):
    shift = free_shift()
    text = PORT.sub(lambda port: str(int(port[0]) + shift), page.read_text(encoding="utf-8"))
    found = list(steps(text))
    assert len(found) > 10, "the commands were found"
    with tempfile.TemporaryDirectory() as home:
        Path(home, "mailnode").symlink_to(binary.resolve())
        environment = {"PATH": f"{home}:{os.environ['PATH']}", "HOME": home, "LC_ALL": "C.UTF-8", **ISOLATED}
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        # In a process group of its own, so that the nodes end with it.
        with subprocess.Popen(["bash"], cwd=home, env=environment, encoding="utf-8", process_group=0, **pipes) as shell:
            try:
                for command, shown in found:
                    signal.alarm(2 * WAIT_SECONDS_MAX)
                    check(shell, command, shown)
            except SystemExit:
                for log in sorted(Path(home).glob("*/*.log")):
                    print(f"{log.name}:\n{log.read_text()[-2000:]}", file=sys.stderr)
                raise
            finally:
                os.killpg(shell.pid, signal.SIGKILL)
    print(f"{len(found)} commands work as written")


if __name__ == "__main__":
    signal.signal(signal.SIGALRM, lambda *_: sys.exit("a command did not end"))
    main(Path(sys.argv[1]), Path(sys.argv[2]) if sys.argv[2:] else PAGE)
