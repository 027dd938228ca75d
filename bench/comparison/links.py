"""Links between nodes that delay, limit and count datagrams, without root: a UDP relay in front of each node.

Each node has its own loopback address, by which the relay tells senders apart. The relay is a process of its own, so
that the clients do not delay it.
"""

import heapq
import multiprocessing
import random
import select
import signal
import socket
import time
from collections.abc import Iterable, MutableSequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from itertools import count, product
from typing import cast

Address = tuple[str, int]

# What Ethernet carries. A longer datagram is truncated, and so is lost to QUIC.
DATAGRAM_BYTES_MAX = 1472
IP_AND_UDP_BYTES = 28
# The kernel lowers it to net.core.rmem_max.
BUFFER_BYTES = 8 << 20
# Read from one socket before the others and the due datagrams get their turn.
BATCH = 32
# A line of limited bandwidth drops a datagram that would wait longer than this.
QUEUE_S_MAX = 0.1
PROCESSES = multiprocessing.get_context("spawn")


def bound(host: str) -> socket.socket:
    made = socket.socket(type=socket.SOCK_DGRAM)
    made.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER_BYTES)
    made.bind((host, 0))
    return made


def per_link(size: int) -> MutableSequence[float]:
    """Shared with the relay, and indexed by `sender * size + receiver`. The last is for requests to join."""
    return cast(MutableSequence[float], PROCESSES.RawArray("d", size * size + 1))


@dataclass
class Shared:
    nodes: list[Address]
    fronts: list[socket.socket]
    delay_s: MutableSequence[float]
    jitter_s: MutableSequence[float]
    sent_bytes: MutableSequence[float]
    packets: MutableSequence[float]
    # By node, for each direction of its line; 0 is unlimited.
    bytes_per_s: MutableSequence[float]


class Relay:
    def __init__(self, shared: Shared) -> None:
        self.shared = shared
        self.numbers = {host: node for node, (host, _) in enumerate(shared.nodes)}
        # By the socket that receives a datagram and its source: its link, and from where to where it is passed on.
        self.routes: dict[tuple[socket.socket, Address], tuple[int, socket.socket, Address]] = {}
        self.sockets = list(shared.fronts)
        self.waiting: list[tuple[float, int, bytes, socket.socket, Address]] = []
        self.last_due = [0.0] * len(shared.delay_s)
        self.busy_until: dict[tuple[int, str], float] = {}
        self.order = count()

    def connect(self, front: socket.socket, source: Address) -> None:
        """A socket for each sender, so that answers find their way back."""
        sender, receiver = self.numbers.get(source[0]), self.shared.fronts.index(front)
        back, size = bound("127.0.0.1"), len(self.numbers)
        self.sockets.append(back)
        # A node asks to join before it has bound its own address.
        there, home = (-1, -1) if sender is None else (sender * size + receiver, receiver * size + sender)
        self.routes[front, source] = there, back, self.shared.nodes[receiver]
        self.routes[back, self.shared.nodes[receiver]] = home, front, source

    def transmit(self, link: int, size: int) -> float | None:
        """When a datagram has passed the lines of its sender and its receiver, or None if it is dropped."""
        at = time.monotonic()
        for line in zip(divmod(link, len(self.numbers)), ("out", "in")) if link >= 0 else ():
            if rate := self.shared.bytes_per_s[line[0]]:
                start = max(at, self.busy_until.get(line, 0))
                if start - at > QUEUE_S_MAX:
                    return None
                at = self.busy_until[line] = start + size / rate
        return at

    def receive(self, inlet: socket.socket) -> None:
        data, source = inlet.recvfrom(DATAGRAM_BYTES_MAX, socket.MSG_DONTWAIT)
        if (inlet, source) not in self.routes:
            if inlet not in self.shared.fronts:
                return
            self.connect(inlet, source)
        link, outlet, target = self.routes[inlet, source]
        if (sent := self.transmit(link, len(data) + IP_AND_UDP_BYTES)) is None:
            return
        self.shared.sent_bytes[link] += len(data) + IP_AND_UDP_BYTES
        self.shared.packets[link] += 1
        due = sent + self.shared.delay_s[link] - self.shared.jitter_s[link] * random.random()
        # A link keeps the order of its datagrams.
        self.last_due[link] = max(due, self.last_due[link])
        heapq.heappush(self.waiting, (self.last_due[link], next(self.order), data, outlet, target))

    def run(self) -> None:
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        while True:
            timeout_s = max(self.waiting[0][0] - time.monotonic(), 0) if self.waiting else None
            # Unlike epoll, select waits for fractions of a millisecond.
            for inlet in select.select(self.sockets, [], [], timeout_s)[0]:
                with suppress(BlockingIOError):
                    for _ in range(BATCH):
                        self.receive(inlet)
            while self.waiting and self.waiting[0][0] <= time.monotonic():
                _, _, data, outlet, target = heapq.heappop(self.waiting)
                outlet.sendto(data, target)


def relay(shared: Shared) -> None:
    Relay(shared).run()


class Links:
    """Node `n` listens at `listening[n]` and advertises `advertised[n]`. Links have no delay at first."""

    def __init__(self, size: int, cleanup: ExitStack) -> None:
        self.size = size
        hosts = [f"127.0.1.{node + 1}" for node in range(size)]
        fronts = [cleanup.enter_context(bound(host)) for host in hosts]
        nodes = []
        for host in hosts:
            with bound(host) as free:
                nodes.append(free.getsockname())
        self.listening = [f"{host}:{port}" for host, port in nodes]
        self.advertised = [f"{host}:{front.getsockname()[1]}" for host, front in zip(hosts, fronts)]
        self.shared = Shared(nodes, fronts, *(per_link(size) for _ in range(5)))
        process = PROCESSES.Process(target=relay, args=(self.shared,))
        process.start()
        cleanup.callback(process.join)
        cleanup.callback(process.kill)

    def set_round_trip(self, ms: float, far: Iterable[int] | None = None, jitter: float = 0) -> None:
        """Of all links, or only those of the nodes `far`. A delay is shorter by up to the fraction `jitter`."""
        nodes = set(range(self.size) if far is None else far)
        for link, pair in enumerate(product(range(self.size), repeat=2)):
            delay_s = ms / 2000 if nodes & set(pair) else 0
            self.shared.jitter_s[link], self.shared.delay_s[link] = delay_s * jitter, delay_s

    def set_bandwidth(self, node: int, megabits_per_s: float) -> None:
        """In each direction, shared by all links of the node. 0 is unlimited."""
        self.shared.bytes_per_s[node] = megabits_per_s * 1e6 / 8

    def received_bytes(self, node: int) -> float:
        return sum(self.shared.sent_bytes[node : -1 : self.size])

    def totals(self) -> tuple[float, float]:
        """Bytes, with IP and UDP headers, and packets."""
        return sum(self.shared.sent_bytes), sum(self.shared.packets)
