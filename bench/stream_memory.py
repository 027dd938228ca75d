#!/usr/bin/env python3
"""Memory that an open event stream of JMAP takes in a node: the difference between few and many idle ones, over HTTP/1.1 and HTTP/2.

    bench/stream_memory.py BINARY [--few 1000] [--many 5000]

Starts a node without mail for each protocol, so that no cache grows meanwhile. Prints one line of JSON for each.
"""

import argparse
import json
import os
import resource
import ssl
import struct
import tempfile
import time

from jmap_bench import LOGIN, PASSWORD, USER, Node, connect, stream

PATH = "/jmap/events?types=*&closeafter=no&ping=0"
HTTP2 = ssl.create_default_context()
HTTP2.check_hostname, HTTP2.verify_mode = False, ssl.CERT_NONE
HTTP2.set_alpn_protocols(["h2"])
HEADERS, SETTINGS = 1, 4
ACK, END_STREAM, END_HEADERS = 1, 1, 4


def frame(kind, flags, number, content=b""):
    """RFC 9113 section 4.1."""
    return struct.pack(">I", len(content))[1:] + struct.pack(">BBI", kind, flags, number) + content


def field(name, value):
    """A literal field without indexing (RFC 7541 section 6.2.2), its length in the prefix of seven bits."""
    text = lambda text: bytes([len(text)]) + text.encode()
    return b"\0" + text(name) + text(value)


def http2_stream(node, number):
    """An event stream on an HTTP/2 connection of its own, as a page has it."""
    secure = HTTP2.wrap_socket(connect(node, number))
    assert secure.selected_alpn_protocol() == "h2"
    fields = {":method": "GET", ":scheme": "https", ":authority": "x", ":path": PATH, "authorization": LOGIN["Authorization"]}
    request = b"".join(field(name, value) for name, value in fields.items())
    secure.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0))
    secure.sendall(frame(HEADERS, END_STREAM | END_HEADERS, 1, request))
    come = b""
    while True:
        while len(come) < 9 or len(come) < 9 + int.from_bytes(come[:3], "big"):
            piece = secure.recv(65536)
            assert piece, "closed"
            come += piece
        length, kind, flags = int.from_bytes(come[:3], "big"), come[3], come[4]
        if kind == SETTINGS and not flags & ACK:
            secure.sendall(frame(SETTINGS, ACK, 0))
        if kind == HEADERS:
            # `:status: 200` of the static table (RFC 7541 appendix A).
            assert come[9] == 0x88, come
            return secure
        come = come[9 + length :]


def settled_kb(node):
    """Resident memory when it does not change any more."""
    last = node.resident_kb()
    while True:
        time.sleep(2)
        now = node.resident_kb()
        if abs(now - last) < 100:
            return now
        last = now


def measure(binary, protocol, open_stream, few, many):
    with tempfile.TemporaryDirectory() as directory:
        node = Node(binary, directory, 1)
        try:
            node.cli("account", "add", USER, "--password-stdin", text=PASSWORD + "\n")
            streams = [open_stream(node, number) for number in range(1, few + 1)]
            before = settled_kb(node)
            streams += [open_stream(node, number) for number in range(few + 1, many + 1)]
            after = settled_kb(node)
            connections = len(os.listdir(f"/proc/{node.process.pid}/fd"))
            assert connections > many, f"the node has closed some: {connections} are left"
        finally:
            node.process.terminate()
            node.process.wait()
    figures = {"few_kb": before, "many_kb": after, "kb_each": round((after - before) / (many - few), 1)}
    print(json.dumps({"measured": f"an idle event stream over {protocol}", "streams": len(streams), **figures}), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary")
    parser.add_argument("--few", type=int, default=1_000)
    parser.add_argument("--many", type=int, default=5_000)
    given = parser.parse_args()
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    for protocol, open_stream in [("HTTP/1.1", stream), ("HTTP/2", http2_stream)]:
        measure(os.path.abspath(given.binary), protocol, open_stream, given.few, given.many)


if __name__ == "__main__":
    main()
