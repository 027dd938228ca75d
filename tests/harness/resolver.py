"""A name server on loopback, whose answers a function gives. It asks no other server."""

import enum
import socketserver
import struct
import threading
from collections.abc import Callable

A, PTR, MX, TXT = 1, 12, 15, 16
HEADER_BYTES = 12
TTL_S = 3600


class Empty(enum.IntEnum):
    """The codes of a response without a record (RFC 1035 section 4.1.1)."""

    NODATA = 0
    SERVFAIL = 2
    NXDOMAIN = 3


# From a name in lower case and a type to the RDATA of one record.
Lookup = Callable[[str, int], bytes | Empty]


def response(query: bytes, lookup: Lookup) -> bytes:
    labels, at = [], HEADER_BYTES
    while length := query[at]:
        labels.append(query[at + 1 : at + 1 + length].decode("latin-1").lower())
        at += 1 + length
    kind, question = int.from_bytes(query[at + 1 : at + 3]), query[HEADER_BYTES : at + 5]

    found = lookup(".".join(labels), kind)
    if isinstance(found, Empty):
        return query[:2] + struct.pack("!5H", 0x8180 | found, 1, 0, 0, 0) + question
    answer = struct.pack("!HHHIH", 0xC000 + HEADER_BYTES, kind, 1, TTL_S, len(found)) + found
    return query[:2] + struct.pack("!5H", 0x8180, 1, 1, 0, 0) + question + answer


class Resolver(socketserver.UDPServer):
    """Serves until its `with` ends. By default it knows no name. `address` is the value for `--dns`."""

    def __init__(self, lookup: Lookup = lambda _name, _kind: Empty.NXDOMAIN) -> None:
        class Handler(socketserver.DatagramRequestHandler):
            def handle(self) -> None:
                self.wfile.write(response(self.rfile.read(), lookup))

        super().__init__(("127.0.0.1", 0), Handler)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()
