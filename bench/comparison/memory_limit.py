"""Runs a process in a cgroup that limits its memory, page cache included, and forbids swapping."""

import os
from contextlib import ExitStack
from pathlib import Path

CGROUPS = Path("/sys/fs/cgroup")


def limited(limit_bytes: int, cleanup: ExitStack) -> list[str]:
    """The words to put before a command, which must end before `cleanup`. Raises OSError if there can be no limit."""
    own = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    if "memory" in own:
        parent, limit, swap = CGROUPS / f"memory{own['memory']}", "memory.limit_in_bytes", "memory.swappiness"
    else:
        # In version 2, only the root can have both processes and children with controllers.
        parent, limit, swap = CGROUPS, "memory.max", "memory.swap.max"
    group = parent / f"mailnode-bench-{os.getpid()}"
    group.mkdir()
    cleanup.callback(group.rmdir)
    has_swap = len(Path("/proc/swaps").read_text().splitlines()) > 1
    for name, value in {limit: limit_bytes, **({swap: 0} if has_swap else {})}.items():
        # Creates no file, so that an ordinary directory cannot pass for a cgroup.
        with (group / name).open("r+") as file:
            file.write(str(value))
    return ["sh", "-c", 'echo $$ > "$0" && exec "$@"', str(group / "cgroup.procs")]
