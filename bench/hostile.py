#!/usr/bin/env python3
"""100 hostile clients of each kind against one node, and what others see of it.

  bench/hostile.py MAILNODE [--addresses N] [--seconds S] [--each C]

Starts the binary MAILNODE in a temporary directory, with a PROXY protocol header in front of every connection so that
clients may come from any address. While C clients of each kind from N addresses (each in a network of its own) do their
worst, others deliver by SMTP, log in to IMAP and ask /readyz; medians and p99 are printed for four phases: before,
the onset (the first 5 s), during the rest, and 60 s after. Prints JSON; exits 1 when a legitimate request fails.
"""
import argparse, asyncio, base64, json, os, random, socket, ssl, sys, tempfile, time
from pathlib import Path

from harness.clients import TLS
from harness.node import Node

PASSWORD = "benchmark-secret"


def user(number):
    return f"u{number}@bench.test"


USER = user(0)


class World:
    def __init__(self, binary, directory, addresses):
        flags = ["--domain", "bench.test", "--proxy-protocol-from", "127.0.0.0/8"]
        self.node = Node(binary, Path(directory, "data"), *flags).start()
        self.ports = self.node.ports
        # Each phase logs in to accounts of its own, whose passwords the node does not remember yet.
        users = "address,password\n" + "".join(f"{user(number)},{PASSWORD}\n" for number in range(1000))
        self.node.cli("account", "import", "-", text=users)
        # Hosts of this world: one per network.
        self.hostile = [f"10.{n // 256}.{n % 256}.7" for n in range(addresses)]

    async def connect(self, service, host, tls=False):
        loop = asyncio.get_running_loop()
        connection = socket.socket()
        connection.setblocking(False)
        await loop.sock_connect(connection, ("127.0.0.1", self.ports[service]))
        await loop.sock_sendall(connection, f"PROXY TCP4 {host} 198.51.100.1 4660 25\r\n".encode())
        extra = {"ssl": TLS, "server_hostname": ""} if tls else {}
        return await asyncio.open_connection(sock=connection, **extra)


async def reply(reader):
    line = await reader.readline()
    if not line:
        raise ConnectionError("closed")
    return line.decode("latin-1")


async def smtp_reply(reader):
    while True:
        line = await reply(reader)
        if line[3:4] != "-":
            return line


# What others do. Each raises or returns False when it is not served.

async def deliver(world, host, account):
    reader, writer = await world.connect("smtp", host)
    try:
        assert (await smtp_reply(reader)).startswith("220")
        for line in ["EHLO client", "MAIL FROM:<bob@example.net>", f"RCPT TO:<{account}>", "DATA", "Subject: x\r\n\r\ny\r\n."]:
            writer.write(line.encode() + b"\r\n")
            said = await smtp_reply(reader)
            assert said[:1] in "23", said
    finally:
        writer.close()


async def log_in(world, host, account):
    reader, writer = await world.connect("imaps", host, tls=True)
    try:
        await reply(reader)
        writer.write(f'a LOGIN {account} "{PASSWORD}"\r\n'.encode())
        said = await reply(reader)
        while not said.startswith("a "):
            said = await reply(reader)
        assert said.startswith("a OK"), said
    finally:
        writer.close()


async def ready(world, host, _):
    reader, writer = await world.connect("http", host)
    try:
        writer.write(b"GET /readyz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
        said = await reply(reader)
        assert " 200 " in said, said
    finally:
        writer.close()


# What hostile clients do, again and again until they are cancelled.

async def wrong_logins(world, host, number):
    reader, writer = await world.connect("imaps", host, tls=True)
    try:
        await reply(reader)
        while True:
            writer.write(f'a LOGIN user{number}@bench.test guess{random.random()}\r\n'.encode())
            while not (await reply(reader)).startswith("a "):
                pass
    finally:
        writer.close()


async def wrong_proofs(world, host, number):
    reader, writer = await world.connect("imap", host)
    try:
        await reply(reader)
        while True:
            first = base64.b64encode(f"n,,n={USER},r=abc{number}".encode()).decode()
            writer.write(f"a AUTHENTICATE SCRAM-SHA-256 {first}\r\n".encode())
            said = await reply(reader)
            if said.startswith("+ "):
                nonce = base64.b64decode(said[2:]).decode().split(",")[0]
                final = f"c=biws,{nonce},p={base64.b64encode(bytes(32)).decode()}"
                writer.write(base64.b64encode(final.encode()) + b"\r\n")
                await reply(reader)
    finally:
        writer.close()


def idle(service):
    async def act(world, host, _):
        reader, writer = await world.connect(service, host)
        try:
            while True:
                await reply(reader)
        finally:
            writer.close()
    return act


async def slow_command(world, host, _):
    reader, writer = await world.connect("smtp", host)
    try:
        await reply(reader)
        while True:
            writer.write(b"N")
            await writer.drain()
            await asyncio.sleep(1)
    finally:
        writer.close()


async def slow_data(world, host, _):
    reader, writer = await world.connect("smtp", host)
    try:
        await reply(reader)
        for line in ["EHLO x", "MAIL FROM:<>", f"RCPT TO:<{USER}>", "DATA"]:
            writer.write(line.encode() + b"\r\n")
            await smtp_reply(reader)
        while True:
            writer.write(b"x")
            await writer.drain()
            await asyncio.sleep(1)
    finally:
        writer.close()


def endless_line(service):
    async def act(world, host, _):
        reader, writer = await world.connect(service, host)
        try:
            while True:
                writer.write(b"x" * 16384)
                await writer.drain()
                if reader.at_eof():
                    return
        finally:
            writer.close()
    return act


def http(service):
    async def act(world, host, _):
        reader, writer = await world.connect(service, host)
        try:
            writer.write(b"POST / HTTP/1.1\r\nHost: x\r\n\r\nEHLO x\r\n")
            while await reader.readline():
                pass
        finally:
            writer.close()
    return act


async def half_handshake(world, host, _):
    reader, writer = await world.connect("imaps", host)
    try:
        writer.write(b"\x16\x03\x01\x02\x00\x01")
        while await reader.read(100):
            pass
    finally:
        writer.close()


KINDS = {
    "wrong LOGIN": wrong_logins, "wrong SCRAM proof": wrong_proofs, "idle SMTP": idle("smtp"), "idle IMAP": idle("imap"),
    "idle submission": idle("submission"), "slow command": slow_command, "slow DATA": slow_data, "endless SMTP line": endless_line("smtp"),
    "endless IMAP line": endless_line("imap"), "HTTP to SMTP": http("smtp"), "HTTP to IMAP": http("imap"), "half a TLS handshake": half_handshake,
}


async def again(act, world, host, number, count):
    while True:
        try:
            await act(world, host, number)
        except (ConnectionError, OSError, asyncio.IncompleteReadError, ssl.SSLError):
            pass
        count[0] += 1
        await asyncio.sleep(0.05)


async def measure(world, seconds, first):
    """Every 100 ms one of each, each from an account and a network of its own, half of them new to the node."""
    times, failures, memory = {}, {}, 0
    async def once(name, act, number):
        started = time.monotonic()
        try:
            await asyncio.wait_for(act(world, f"172.16.{number // 2 % 250}.1", user(first + number // 2 % 300)), 30)
        except Exception as error:
            failures.setdefault(name, []).append(repr(error)[:100])
        times.setdefault(name, []).append((time.monotonic() - started) * 1000)
    tasks, end, number = [], time.monotonic() + seconds, 0
    while time.monotonic() < end:
        for name, act in [("deliver", deliver), ("log in", log_in), ("ready", ready)]:
            tasks.append(asyncio.create_task(once(name, act, number)))
        number += 1
        memory = max(memory, world.node.memory_kib() / 1024)
        await asyncio.sleep(0.1)
    await asyncio.gather(*tasks)
    result = {"memory_mb": round(memory)}
    for name, values in times.items():
        values.sort()
        result[name] = {"count": len(values), "median_ms": round(values[len(values) // 2], 1),
                        "p99_ms": round(values[int(len(values) * 0.99)], 1), "failed": failures.get(name, [])[:3],
                        "failures": len(failures.get(name, []))}
    return result


def attack(arguments, world):
    """In a process of its own, so that measuring is not held up by attacking."""
    async def run():
        # Referenced: the loop alone does not keep its tasks alive.
        tasks, counts = [], {name: [0] for name in KINDS}
        for name, act in KINDS.items():
            for number in range(arguments.each):
                tasks.append(asyncio.create_task(again(act, world, world.hostile[number % len(world.hostile)], number, counts[name])))
        await asyncio.sleep(arguments.seconds + 5)
        [task.cancel() for task in tasks]
        return {name: count[0] for name, count in counts.items()}
    print(json.dumps({"hostile rounds": asyncio.run(run())}))


async def main(arguments, world):
    report = {}
    report["before"] = await measure(world, min(10, arguments.seconds), 0)
    child = os.fork()
    if child == 0:
        os.execv(sys.executable, [sys.executable, __file__, arguments.mailnode, "--attack", json.dumps(world.ports), "--addresses",
                                  str(arguments.addresses), "--seconds", str(arguments.seconds), "--each", str(arguments.each)])
    report["onset"] = await measure(world, 5, 900)
    report["during"] = await measure(world, arguments.seconds, 300)
    os.waitpid(child, 0)
    await asyncio.sleep(60)
    report["after"] = await measure(world, min(10, arguments.seconds), 600)
    report["failures"] = sum(seen["failures"] for phase in report.values() for name, seen in phase.items() if name != "memory_mb")
    return report


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("mailnode")
    parser.add_argument("--addresses", type=int, default=10)
    parser.add_argument("--seconds", type=int, default=60)
    parser.add_argument("--each", type=int, default=100)
    parser.add_argument("--attack")
    arguments = parser.parse_args()
    if arguments.attack:
        world = World.__new__(World)
        world.ports = json.loads(arguments.attack)
        world.hostile = [f"10.{n // 256}.{n % 256}.7" for n in range(arguments.addresses)]
        attack(arguments, world)
        sys.exit(0)
    with tempfile.TemporaryDirectory(prefix="hc-hostile-") as directory:
        world = World(arguments.mailnode, directory, arguments.addresses)
        try:
            report = asyncio.run(main(arguments, world))
        finally:
            world.node.stop()
        report["log lines"] = sum(1 for _ in open(world.node.log))
        print(json.dumps(report, indent=1))
        sys.exit(1 if report["failures"] else 0)
