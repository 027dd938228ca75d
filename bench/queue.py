#!/usr/bin/env python3
"""100,000 queued messages to 1,000 dead destinations, and what mail to living ones notices.

  bench/queue.py MAILNODE [--messages N] [--destinations N] [--seconds S]

Starts the binary MAILNODE in a temporary directory, with a name server and mail hosts on port 25 of addresses in 127.77.0.0/16
and 127.78.0.0/16. Of the dead hosts a third refuses connections, a third accepts them and says nothing, and a third does not
accept them. While their mail waits, single messages go to a host that has answered before and to names that are new. Then the
node is killed and started again: the new leader of all shards finds the whole queue. The memory of the scheduler is measured after a
further, clean restart. Prints JSON.
Needs root for port 25.
"""
import argparse, asyncio, base64, json, os, signal, socket, subprocess, sys, tempfile, threading, time, urllib.request

PASSWORD = "benchmark-secret"
# Sessions of an account are few.
ACCOUNTS, SESSIONS = 10, 20
WARM = 5_000


def dead_address(number):
    return f"127.77.{number // 250}.{number % 250 + 1}"


class World:
    """Name server and hosts, in a thread of their own."""

    def __init__(self, destinations):
        self.arrived, self.sockets = {}, []
        self.dns = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.dns.bind(("127.0.0.1", 0))
        threading.Thread(target=self.answer, daemon=True).start()
        for number in range(destinations):
            if number % 3 == 0:
                continue
            # A backlog of 0 takes one connection; the kernel drops what comes then.
            self.sockets.append(socket.create_server((dead_address(number), 25), backlog=0 if number % 3 == 1 else 512))
        living = socket.create_server(("127.78.0.1", 25), backlog=512)
        threading.Thread(target=lambda: asyncio.run(self.live(living)), daemon=True).start()

    def answer(self):
        while True:
            query, peer = self.dns.recvfrom(512)
            label = query[13:13 + query[12]].decode("latin-1")
            end = query.index(0, 12) + 5
            is_address = query[end - 4:end - 2] == b"\0\1" and label[:1] in ("d", "l") and label[1:].isdigit()
            answer = query[:2] + b"\x81\x80\0\1" + (b"\0\1" if is_address else b"\0\0") + b"\0\0\0\0" + query[12:end]
            if is_address:
                address = dead_address(int(label[1:])) if label[0] == "d" else "127.78.0.1"
                answer += b"\xc0\x0c\0\1\0\1\0\0\0\x3c\0\4" + socket.inet_aton(address)
            self.dns.sendto(answer, peer)

    async def live(self, listener):
        async def talk(reader, writer):
            writer.write(b"220 host ESMTP\r\n")
            recipient, is_content = None, False
            while line := await read_line(reader):
                if is_content and line != b".\r\n":
                    continue
                if is_content:
                    self.arrived[recipient], is_content = time.time(), False
                if line.upper().startswith(b"RCPT TO:"):
                    recipient = line.decode().split("<")[1].split(">")[0]
                is_content = line.upper().startswith(b"DATA")
                writer.write(b"354 go\r\n" if is_content else b"250 ok\r\n")
            writer.close()
        async with await asyncio.start_server(talk, sock=listener) as server:
            await server.serve_forever()


class Node:
    def __init__(self, binary, directory, dns):
        self.binary, self.data = binary, directory + "/data"
        self.arguments = [binary, "--data", self.data, "--bind", "127.0.0.1", "--ephemeral-ports", "--domain", "bench.test",
                          "--dns", f"127.0.0.1:{dns}", "--recipients-per-hour", "0"]
        self.log = open(directory + "/log", "w")
        self.start()

    def start(self):
        path = self.data + "/listeners.json"
        if os.path.exists(path):
            os.remove(path)
        self.process = subprocess.Popen(self.arguments, stdout=self.log, stderr=self.log)
        while not os.path.exists(path) or self.cli("status").returncode != 0:
            if self.process.poll() is not None:
                sys.exit("the node did not start: " + self.log.name)
            time.sleep(0.05)
        listeners = json.load(open(path))["listeners"]
        ports = {item["name"]: int(item["address"].rsplit(":", 1)[1]) for item in listeners}
        self.port, self.metrics = ports["submission"], f"http://127.0.0.1:{ports['metrics']}/metrics"

    def cli(self, *arguments, text=None):
        return subprocess.run([self.binary, "--data", self.data, *arguments], input=text, capture_output=True, text=True)

    def memory_mb(self):
        """All that is resident, and that without RocksDB's write buffers and cache, which any mail fills to their bounds."""
        with open(f"/proc/{self.process.pid}/status") as status:
            resident = next(int(line.split()[1]) / 1024 for line in status if line.startswith("VmRSS"))
        with urllib.request.urlopen(self.metrics) as lines:
            storage = [float(line.split()[1]) for line in lines if line.startswith((b"mailnode_write_buffer_bytes ", b"mailnode_block_cache_bytes "))]
        return resident, resident - sum(storage) / 2**20

    def cpu_s(self):
        with open(f"/proc/{self.process.pid}/stat") as stat:
            fields = stat.read().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


async def read_line(reader):
    try:
        return await reader.readline()
    except ConnectionError:
        return b""


async def reply(reader, code):
    while (line := await reader.readline())[3:4] == b"-":
        pass
    assert line.startswith(code), line


async def session(node, user=0):
    reader, writer = await asyncio.open_connection("127.0.0.1", node.port)
    await reply(reader, b"220")
    secret = base64.b64encode(f"\0u{user}@bench.test\0{PASSWORD}".encode()).decode()
    for line, code in [("EHLO bench", b"250"), (f"AUTH PLAIN {secret}", b"235")]:
        writer.write(line.encode() + b"\r\n")
        await reply(reader, code)
    return reader, writer


async def submit(reader, writer, recipient, user=0):
    writer.write(f"MAIL FROM:<u{user}@bench.test>\r\nRCPT TO:<{recipient}>\r\nDATA\r\n".encode())
    for code in [b"250", b"250", b"354"]:
        await reply(reader, code)
    writer.write(f"From: <u{user}@bench.test>\r\nSubject: one of many\r\n\r\nhello\r\n.\r\n".encode())
    await reply(reader, b"250")


async def fill(node, messages, recipient_of):
    numbers = iter(range(messages))

    async def work(user, reader, writer):
        for number in numbers:
            await submit(reader, writer, recipient_of(number), user)
        writer.close()
    # One login after the other: the node checks few passwords at a time.
    sessions = [(user, *await session(node, user)) for user in range(ACCOUNTS) for _ in range(SESSIONS)]
    began = time.time()
    await asyncio.gather(*(work(*one) for one in sessions))
    return time.time() - began


async def probe(node, world, recipients, patience=60):
    """Seconds from the end of DATA to the arrival of each, one after the other."""
    reader, writer = await session(node)
    took = []
    for recipient in recipients:
        began = time.time()
        await submit(reader, writer, recipient)
        while recipient not in world.arrived and time.time() < began + patience:
            await asyncio.sleep(0.005)
        took.append(round(world.arrived.get(recipient, began + patience) - began, 3))
    writer.close()
    return took


def peak_mb(node, seconds):
    """The most memory in the second half of so many seconds, without RocksDB's buffers and cache."""
    time.sleep(seconds / 2)
    return max(time.sleep(1) or node.memory_mb()[1] for _ in range(seconds // 2))


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("binary")
    parser.add_argument("--messages", type=int, default=100_000)
    parser.add_argument("--destinations", type=int, default=1_000)
    parser.add_argument("--seconds", type=int, default=30)
    options = parser.parse_args()
    world = World(options.destinations)
    with tempfile.TemporaryDirectory() as directory:
        node = Node(options.binary, directory, world.dns.getsockname()[1])
        try:
            figures = measure(node, world, options)
        finally:
            node.process.send_signal(signal.SIGKILL)
            node.process.wait()
    print(json.dumps(figures, indent=1))


def measure(node, world, options):
    # What the start has freed goes back to the system first.
    time.sleep(5)
    empty = node.memory_mb()
    added = node.cli("account", "import", "-", text="address,password\n" + "".join(f"u{user}@bench.test,{PASSWORD}\n" for user in range(ACCOUNTS)))
    assert added.returncode == 0, added.stderr
    asyncio.run(fill(node, WARM, lambda number: f"warm{number}@l0.test"))
    while len(world.arrived) < WARM:
        time.sleep(0.1)
    before = node.memory_mb()
    filled = asyncio.run(fill(node, options.messages, lambda number: f"x{number}@d{number % options.destinations}.test"))
    known, new, memory, cpu, end = [], [], [], node.cpu_s(), time.time() + options.seconds
    began = time.time()
    while time.time() < end:
        number = len(known) + 1
        known += asyncio.run(probe(node, world, [f"known{number}@l0.test"]))
        new += asyncio.run(probe(node, world, [f"new@l{number}.test"]))
        memory.append(node.memory_mb())
        time.sleep(0.2)
    cpu = (node.cpu_s() - cpu) / (time.time() - began)
    node.process.send_signal(signal.SIGKILL)
    node.process.wait()
    began = time.time()
    node.start()
    started = time.time() - began
    again = asyncio.run(probe(node, world, ["again@l0.test", "again@l999999.test"]))
    after_kill = peak_mb(node, options.seconds) - empty[1]
    # The next process accepts no mail, replays no log and checks no password: what it takes beyond an empty node is for scheduling
    # and deliveries. It has work: the attempts that the stop cuts are due at once, and so is the mail that waits behind them.
    node.process.terminate()
    node.process.wait()
    node.start()
    scheduler = peak_mb(node, options.seconds) - empty[1]
    open_files = len(os.listdir(f"/proc/{node.process.pid}/fd"))
    middle = lambda values: sorted(values)[len(values) // 2]
    return {
        "messages": options.messages, "destinations": options.destinations, "filled_per_s": round(options.messages / filled),
        "memory_before_mb": round(before[0]), "memory_growth_mb": round(max(one[0] for one in memory) - before[0]),
        "growth_without_rocksdb_mb": round(max(one[1] for one in memory) - before[1]), "scheduler_mb": round(scheduler),
        "open_files": open_files, "after_kill_mb": round(after_kill), "cpu_share": round(cpu, 2),
        "known_median_s": middle(known), "known_worst_s": max(known), "new_median_s": middle(new), "new_worst_s": max(new),
        "start_s": round(started, 2), "served_again_s": max(again),
    }


if __name__ == "__main__":
    main()
