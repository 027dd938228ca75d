"""Changes generated firms, observes them from outside, and reports wrong lists of effects, and undue access."""

import argparse
import signal
import sys
import tempfile
import time
import traceback
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from harness.seeds import seeds
from server import Server
from trial import Trial

# Most of them wait for the node, some for a second.
CLIENTS = 12


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python3 tests/effects", description=__doc__)
    option = parser.add_argument
    option("binary", type=lambda path: Path(path).resolve(strict=True), help="the mailnode to test")
    option("--seeds", type=seeds, default="0..4", help="such as 7, 0..200 or 3,9; one firm each (default: 0..4)")
    option("--steps", type=int, default=8, metavar="N", help="operations on each firm (default: 8)")
    option("--keep", type=Path, metavar="DIR", help="leave the nodes' files and logs in this directory")
    return parser.parse_args()


def passes(seed: int, arguments: argparse.Namespace, counts: Counter[str]) -> bool:
    """Stops at the first step that fails, and prints how to repeat it."""
    with ExitStack() as stack:
        directory = (arguments.keep or Path(stack.enter_context(tempfile.TemporaryDirectory()))).resolve() / str(seed)
        directory.mkdir(parents=True)
        pool = stack.enter_context(ThreadPoolExecutor(CLIENTS))
        try:
            server = Server(stack, arguments.binary, directory)
            trial = Trial(server, seed, pool, counts)
        except Exception as error:
            error.add_note(f"while setting seed {seed} up")
            raise

        for step in range(1, arguments.steps + 1):
            try:
                differences = list(trial.step())
            except (RuntimeError, OSError, LookupError, ValueError):
                differences = [traceback.format_exc()]
            if differences := differences + server.panics():
                again = f"python3 -B tests/effects {arguments.binary} --seeds {seed} --steps {step}"
                lines = [*trial.story, *(f"! {difference}" for difference in differences), again]
                print(f"seed {seed}, step {step}:", *lines, sep="\n  ", flush=True)
                return False
    return True


def main() -> int:
    arguments, began, counts = parse_arguments(), time.monotonic(), Counter()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    if not arguments.seeds:
        sys.exit("no seeds")

    failed = [seed for seed in arguments.seeds if not passes(seed, arguments, counts)]
    print(", ".join(f"{name}: {count}" for name, count in sorted(counts.items())))
    print(f"{len(failed)} of {len(arguments.seeds)} seeds fail ({time.monotonic() - began:.0f} s)")
    if counts["refused"] * 2 > len(arguments.seeds) * arguments.steps:
        sys.exit("most operations were refused, so little was tested")
    return 1 if failed else 0


sys.exit(main())
