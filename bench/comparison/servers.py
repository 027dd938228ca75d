"""The servers under test, on free loopback ports: Postfix with Dovecot, and clusters of mailnode."""

import os
import socket
import subprocess
from abc import ABC, abstractmethod
from collections import Counter, defaultdict, deque
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import TypeVar

from clients import PASSWORD, Imap, Smtp
from harness.node import Node
from harness.waiting import wait_for
from mix import Message, address

PEER = Path(__file__).resolve().parent.parent / "peer.sh"
SMTP_SESSIONS = 20
REPLICAS = 3
# Longer than a node's pauses before indexing and before the commit, which starts the merges (INDEX_COMMIT_INTERVAL).
REST_S = 4.5
REST_SAMPLE_S = 0.5
# Of a core, for each node. An idle member of a cluster uses about half of this.
REST_LOAD = 0.04
# Of each label. The model's size hardly changes the cost of a verdict.
SPAM_SAMPLES = 500
# No message reaches it, so that all are judged and still land in the inbox, where they are counted.
JUNK_SCORE = 100

Item = TypeVar("Item")


def concurrently(work: Callable[[Item], object], items: Iterable[Item]) -> None:
    with ThreadPoolExecutor(SMTP_SESSIONS) as pool:
        list(pool.map(work, items))


class Server(ABC):
    index_pattern: str

    def __init__(self, directory: Path) -> None:
        self.directory, self.name = directory, directory.name
        self.pids: list[int] = []
        self.ports: dict[str, list[int]] = defaultdict(list)
        self.delivered: Counter[int] = Counter()

    @abstractmethod
    def start(self, users: int, cleanup: ExitStack) -> None: ...

    @abstractmethod
    def has_backlog(self) -> bool: ...

    def port(self, service: str, user: int) -> int:
        return self.ports[service][user % len(self.ports[service])]

    def imap(self, user: int) -> Imap:
        return Imap(self.port("imaps", user), user)

    def smtp(self, user: int) -> Smtp:
        """In a cluster, mail arrives at one node and the user reads it at another."""
        return Smtp(self.port("smtp", user + 1))

    def deliver(self, messages: list[Message]) -> None:
        def session(number: int) -> None:
            with self.smtp(number) as smtp:
                for message in messages[number::SMTP_SESSIONS]:
                    smtp.deliver(message)

        concurrently(session, range(SMTP_SESSIONS))
        self.delivered.update(message.user for message in messages)

    def cpu_s(self, pids: list[int] | None = None) -> float:
        """CPU time of `pids` or all the server's processes, and their descendants, including those that have ended."""
        children, ticks = defaultdict(list), {}
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            with suppress(FileNotFoundError, ProcessLookupError), open(f"/proc/{pid}/stat", "rb") as stat:
                fields = stat.read().rpartition(b")")[2].split()
                children[int(fields[1])].append(pid)
                ticks[pid] = sum(map(int, fields[11:15]))

        def with_descendants(pid: int) -> int:
            return ticks[pid] + sum(map(with_descendants, children[pid]))

        return sum(map(with_descendants, pids or self.pids)) / os.sysconf("SC_CLK_TCK")

    def rest(self) -> None:
        """Waits until background work has ended. On a busy machine, a starved merge can pass for rest."""
        samples: deque[float] = deque(maxlen=round(REST_S / REST_SAMPLE_S) + 1)

        def is_resting() -> bool:
            samples.append(self.cpu_s())
            is_quiet = samples[-1] - samples[0] < REST_LOAD * REST_S * len(self.ports["smtp"])
            return len(samples) == samples.maxlen and is_quiet and not self.has_backlog()

        wait_for(f"{self.name} to rest", is_resting, REST_SAMPLE_S)

    def index_bytes(self) -> float:
        """The mean size of a node's full-text index."""
        files = filter(Path.is_file, self.directory.glob(self.index_pattern))
        return sum(file.stat().st_size for file in files) / len(self.ports["smtp"])


class Peer(Server):
    index_pattern = "mail/*/xapian-indexes/**/*"

    def start(self, users: int, cleanup: ExitStack) -> None:
        environment = {**os.environ, "PEER_RELAY": "[127.0.0.1]:9"}
        if self.name == "xapian":
            environment["PEER_FTS"] = "xapian"
        with ExitStack() as reserved:
            for service in ("smtp", "lmtp", "imap", "imaps", "pop3"):
                port = reserved.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
                self.ports[service].append(port)
                environment[f"PEER_{service.upper()}_PORT"] = str(port)
        cleanup.callback(subprocess.call, [PEER, "stop", self.directory])
        started = subprocess.check_output([PEER, "start", self.directory, str(users)], env=environment)
        self.pids = [int(pid) for pid in started.split()[2:4]]

    def has_backlog(self) -> bool:
        return any(any((self.directory / "spool" / queue).iterdir()) for queue in ("incoming", "active"))


class Cluster(Server):
    index_pattern = "*/search/**/*"

    def __init__(self, directory: Path, binary: Path, size: int, has_defaults: bool = False) -> None:
        """`has_defaults` leaves the spam filter as a new cluster has it: on, and untrained."""
        super().__init__(directory)
        self.binary, self.size, self.has_defaults = binary, size, has_defaults
        self.has_filter = self.name.startswith("filter")
        self.nodes: dict[int, Node] = {}
        # By node: a command that executes the node's command.
        self.launchers: dict[int, list[str]] = {}

    def start(self, users: int, cleanup: ExitStack) -> None:
        self.directory.mkdir()
        for node in range(self.size):
            self.start_node(node, cleanup)
        wait_for(f"{self.name} to balance its shards", self.is_balanced, 0.5)
        accounts = "".join(f"{address(user)},{PASSWORD}\n" for user in range(users))
        self.cli("account", "import", "-", text=f"address,password\n{accounts}")
        if self.has_defaults:
            self.cli("settings", "set", "junk-score", str(JUNK_SCORE))

    def network_flags(self, node: int) -> list[str]:
        return []

    def join_address(self) -> str:
        return self.nodes[0].addresses["cluster"]

    def new_node(self, node: int) -> Node:
        flags = ["--name", f"n{node}", "--hostname", f"n{node}.bench.test", "--domain", "bench.test"]
        flags += self.network_flags(node)
        if self.name == "scan1":
            flags += ["--search-index", "false"]

        # A release without the filter ignores the variable, but would reject the flag.
        environment = {**os.environ, "MAILNODE_SPAM_FILTER": str(self.has_filter).lower()}
        if self.has_defaults:
            del environment["MAILNODE_SPAM_FILTER"]

        data, launcher = self.directory / f"n{node}", self.launchers.get(node, [])
        return Node(self.binary, data, *flags, environment=environment, launcher=launcher)

    def start_node(self, node: int, cleanup: ExitStack) -> None:
        """Also starts a killed node again, with new ports for its clients."""
        is_joining = node > 0 and node not in self.nodes
        join = self.nodes[0].join_flags(self.join_address()) if is_joining else []
        started = self.nodes[node] = self.new_node(node).start(*join)
        cleanup.callback(started.kill)

        self.pids.append(started.process.pid)
        for service, port in started.ports.items():
            self.ports[service][node : node + 1] = [port]

    def kill(self, node: int) -> None:
        self.nodes[node].kill()
        self.pids.remove(self.nodes[node].process.pid)

    def living(self) -> list[int]:
        return [number for number, node in self.nodes.items() if node.process.pid in self.pids]

    def train(self, corpus: Path) -> None:
        self.cli("settings", "set", "junk-score", str(JUNK_SCORE))
        for flag, pattern in (("--ham", "*-ham-*/*.txt"), ("--spam", "spam-*/*.txt")):
            # By the checksum in their names, which mixes the kinds.
            paths = sorted(corpus.glob(pattern), key=lambda path: path.suffixes)[:SPAM_SAMPLES]
            self.cli("spam", "learn", flag, *map(str, paths))
        for node in range(self.size):
            status = self.nodes[node].listing("spam", "status")
            if not (status["enabled"] and status["ready"]):
                raise RuntimeError(f"{self.name} has no trained filter: {status}")

    def cli(self, *arguments: str, text: str = "") -> str:
        return self.nodes[0].cli(*arguments, text=text)

    def is_balanced(self) -> bool:
        shards = self.nodes[0].listing("status")["shards"]
        voters = {sum(replica["voter"] and replica["lag"] == 0 for replica in shard["replicas"]) for shard in shards}
        leaders = Counter(str(shard["leader"]) for shard in shards)
        return min(voters) >= min(self.size, REPLICAS) and self.is_even(leaders)

    def is_even(self, leaders: Counter[str]) -> bool:
        # With more nodes than replicas, a node can lead only some of the shards.
        return self.size > REPLICAS or max(leaders.values()) <= leaders.total() // self.size + 1

    def has_backlog(self) -> bool:
        return any("search index:" in self.nodes[node].cli("status") for node in self.living())
