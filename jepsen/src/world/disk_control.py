"""Freezes, slows or shuts down the file system of a loop-mounted image, and refuses any other.

Usage: disk_control.py freeze|slow|shutdown MOUNT_POINT IMAGE
"""

import fcntl
import os
import select
import struct
import sys
import time
from collections.abc import Callable
from pathlib import Path

FIFREEZE = 0xC0045877
FITHAW = 0xC0045878
EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2
# Frees a harness that is itself blocked on the frozen file system.
FROZEN_SECONDS_MAX = 300
# A write to a slow disk: mail that needs a few in a row times out.
SLOW_WRITE_SECONDS = 3
# Lets the blocked writes through. With long breaks the disk would not count as slow.
BREAK_SECONDS = 0.1


def open_mount(mount_point: str, image: str) -> int:
    """Checks the descriptor that gets the ioctl, so that an unmount in between cannot redirect it."""
    descriptor = os.open(mount_point, os.O_RDONLY | os.O_DIRECTORY)
    device = os.fstat(descriptor).st_dev
    backing = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file")
    if not backing.exists() or not Path(image).samefile(backing.read_text().rstrip("\n")):
        sys.exit(f"{mount_point} is not a mount of {image}")
    return descriptor


def freeze(descriptor: int, seconds: int = FROZEN_SECONDS_MAX) -> bool:
    """Thaws and returns true when standard input closes, which it also does when the harness dies."""
    fcntl.ioctl(descriptor, FIFREEZE, 0)
    try:
        print("frozen", flush=True)
        return bool(select.select([sys.stdin], [], [], seconds)[0])
    finally:
        fcntl.ioctl(descriptor, FITHAW, 0)


def slow(descriptor: int) -> None:
    """Freezes again and again, until standard input closes."""
    for _ in range(FROZEN_SECONDS_MAX // SLOW_WRITE_SECONDS):
        if freeze(descriptor, SLOW_WRITE_SECONDS):
            return
        time.sleep(BREAK_SECONDS)


def shutdown(descriptor: int) -> None:
    """Writes neither data nor the journal."""
    fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", EXT4_GOING_FLAGS_NOLOGFLUSH))


if __name__ == "__main__":
    actions: dict[str, Callable[[int], object]] = {"freeze": freeze, "slow": slow, "shutdown": shutdown}
    actions[sys.argv[1]](open_mount(sys.argv[2], sys.argv[3]))
