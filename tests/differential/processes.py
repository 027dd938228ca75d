"""Starts Postfix and Dovecot so that they end with the test, and waits for conditions."""

import socket
import subprocess
from contextlib import contextmanager

from harness import waiting

# Seconds that anything may take, on a machine that also compiles.
PATIENCE = 180
POLL_INTERVAL = 0.02
# Ends the server when the pipe from the test closes, which it also does if the test is killed.
GUARD = '"$@" & read -r _; kill $!; wait'


@contextmanager
def server(command, log, environment):
    with open(log, "ab") as output:
        guard = subprocess.Popen(
            ["sh", "-c", GUARD, "guard", *map(str, command)],
            stdin=subprocess.PIPE,
            stdout=output,
            stderr=output,
            env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", **environment},
            start_new_session=True,
        )
    with guard:
        yield


def wait_for(what, condition, log=None):
    return waiting.wait_for(what, condition, POLL_INTERVAL, PATIENCE, log)


def wait_until_settled(what, is_quiet):
    """Queues are not read atomically, so one look can miss mail that is moving from one to another."""
    wait_for(what, lambda: all(is_quiet() for _ in range(3)))


@contextmanager
def reserved_port():
    """For a server that cannot report its port. It can bind this one, but the system gives it to nobody else."""
    with socket.socket() as holder:
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        yield holder.getsockname()[1]


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def greets(port):
    try:
        with socket.create_connection(("127.0.0.1", port), PATIENCE) as connection:
            return connection.recv(3) == b"220"
    except ConnectionError:
        return False
