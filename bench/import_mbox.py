"""The mbox part of import.sh: time and peak memory of the command, for a file and for a tenth of it."""

import json
import os
import random
import shutil
import string
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

ACCOUNT = "u0@bench.test"
NODE_FLAGS = "--bind 127.0.0.1 --ephemeral-ports --domain bench.test --dns 127.0.0.1:9 --relay 127.0.0.1:9"


def write_mbox(path: Path, messages: int, size: int) -> None:
    """Writes different messages of about `size` bytes."""
    words = ["".join(random.choices(string.ascii_lowercase, k=6)) for _ in range(5000)]
    text = "".join(" ".join(random.choices(words, k=11)) + "\n" for _ in range(size // 77 + 5000))
    with path.open("w") as file:
        for number in range(messages):
            head = (
                f"From a@elsewhere.test {time.asctime(time.gmtime(1700000000 + number))}\nFrom: a@elsewhere.test\n"
                f"To: {ACCOUNT}\nSubject: message {number}\nMessage-ID: <{number}@bench.test>\nStatus: RO\n\n"
            )
            start = number % 4999 * 77
            file.write(head + text[start : start + max(size - len(head) - 2, 0)] + "\n\n")


@contextmanager
def node(binary: str, data: Path) -> Iterator[list[str]]:
    """Runs a new node with one account, and yields the start of its commands."""
    command = [binary, "--data", str(data)]
    data.mkdir(mode=0o700)
    log = data.with_suffix(".log")
    with log.open("w") as output:
        process = subprocess.Popen(command + NODE_FLAGS.split(), stdout=output, stderr=output)
    try:
        while subprocess.run([*command, "status"], capture_output=True, check=False).returncode:
            if process.poll() is not None:
                sys.exit(log.read_text())
            time.sleep(0.2)
        subprocess.run([*command, "account", "add", ACCOUNT, "--generate"], capture_output=True, check=True)
        yield command
    finally:
        process.kill()
        process.wait()
        shutil.rmtree(data)


def measure(command: list[str], run: str, messages: int) -> dict[str, float]:
    """Runs an import and checks that it saw every message."""
    start = time.monotonic()
    with subprocess.Popen(command + ["--dry-run"] * (run == "dry"), stdout=subprocess.PIPE) as process:
        output = process.stdout.read() if process.stdout else b""
        _, status, usage = os.wait4(process.pid, 0)
    seconds, report = time.monotonic() - start, json.loads(output)
    count = report[0]["messages"] if run == "dry" else report["copied" if run == "first" else "already_there"]
    if status or count != messages:
        sys.exit(f"{run}: expected {messages} messages, got {report}")
    return {
        "seconds": round(seconds, 3),
        "messages_per_s": round(messages / seconds),
        "cpu_seconds": round(usage.ru_utime + usage.ru_stime, 2),
        "peak_mb": round(usage.ru_maxrss * 1024 / 1e6, 1),
    }


def main() -> None:
    directory, messages, size, runs, *binaries = sys.argv[1:]
    mbox = Path(directory, "bench.mbox")
    tenth: dict[tuple[str, str], float] = {}
    for count in (int(messages) // 10, int(messages)):
        write_mbox(mbox, count, int(size))
        for binary in binaries:
            with node(binary, Path(directory, "mbox-node")) as command:
                for run in runs.split():
                    figures = measure([*command, "import", "mbox", ACCOUNT, str(mbox), "--json"], run, count)
                    if (binary, run) in tenth:
                        figures["times_the_tenth"] = round(figures["seconds"] / tenth[binary, run], 1)
                    tenth[binary, run] = figures["seconds"]
                    about = {"workload": "import mbox", "binary": binary, "run": run, "bytes": mbox.stat().st_size}
                    print(json.dumps({**about, **figures}), flush=True)
    mbox.unlink()


if __name__ == "__main__":
    main()
