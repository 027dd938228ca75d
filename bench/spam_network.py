"""The Internet as a node of `bench/spam.py` sees it, on loopback: a name server and a sending host."""

import contextlib
import email.parser
import email.utils
import enum
import re
import smtplib
import socket
import socketserver
import struct
import threading
from collections.abc import Iterator

# The sending host only claims its address, in a PROXY header.
HOST, HOST_ADDRESS, BALANCER = "mail.sender.example", "11.0.0.1", "127.0.0.2"
A, PTR, TXT = 1, 12, 16
DNS_HEADER_BYTES = 12


class Delivery(enum.StrEnum):
    # From loopback, so without sender checks.
    LOCAL = "local"
    # From a public address with a reverse name. SPF and DMARC pass.
    AUTHENTICATED = "authenticated"
    # From the same host. No domain has a record for SPF or DMARC.
    UNAUTHENTICATED = "unauthenticated"


def counted(*texts: str) -> bytes:
    return b"".join(bytes([len(text)]) + text.encode() for text in texts)


def record(name: str, kind: int, delivery: Delivery) -> bytes | None:
    if kind == A and name == HOST:
        return socket.inet_aton(HOST_ADDRESS)
    if kind == PTR and name.endswith(".in-addr.arpa"):
        return counted(*HOST.split("."), "")
    if kind == TXT and delivery is Delivery.AUTHENTICATED and "_domainkey" not in name:
        return counted("v=DMARC1; p=none" if name.startswith("_dmarc.") else f"v=spf1 ip4:{HOST_ADDRESS} -all")
    return None


def response(query: bytes, delivery: Delivery) -> bytes:
    labels, at = [], DNS_HEADER_BYTES
    while length := query[at]:
        labels.append(query[at + 1 : at + 1 + length].decode("latin-1").lower())
        at += 1 + length
    kind = int.from_bytes(query[at + 1 : at + 3])
    data = record(".".join(labels), kind, delivery)
    answer = struct.pack("!HHHIH", 0xC000 + DNS_HEADER_BYTES, kind, 1, 3600, len(data)) + data if data else b""
    return query[:2] + struct.pack("!5H", 0x8180, 1, bool(data), 0, 0) + query[DNS_HEADER_BYTES : at + 5] + answer


@contextlib.contextmanager
def network(delivery: Delivery) -> Iterator[list[str]]:
    """The flags of a node. Its relay is a port that refuses connections."""

    class Handler(socketserver.DatagramRequestHandler):
        def handle(self) -> None:
            self.wfile.write(response(self.rfile.read(), delivery))

    with socketserver.UDPServer(("127.0.0.1", 0), Handler) as names, socket.socket() as relay:
        relay.bind(("127.0.0.1", 0))
        threading.Thread(target=names.serve_forever, daemon=True).start()
        try:
            yield [
                *("--dns", f"127.0.0.1:{names.server_address[1]}"),
                *("--relay", f"127.0.0.1:{relay.getsockname()[1]}"),
                *("--proxy-protocol-from", f"{BALANCER}/32"),
            ]
        finally:
            names.shutdown()


def connect(port: int, delivery: Delivery) -> smtplib.SMTP:
    if delivery is Delivery.LOCAL:
        return smtplib.SMTP("127.0.0.1", port, HOST)
    smtp = smtplib.SMTP(local_hostname=HOST)
    smtp.sock = socket.create_connection(("127.0.0.1", port), source_address=(BALANCER, 0))
    smtp.send(f"PROXY TCP4 {HOST_ADDRESS} 127.0.0.1 40000 25\r\n")
    smtp.getreply()
    return smtp


def envelope_sender(data: bytes) -> str:
    """The author, if SMTP can carry that address."""
    author = email.utils.parseaddr(email.parser.HeaderParser().parsestr(data.decode("latin-1")).get("From", ""))[1]
    is_plain = re.fullmatch(r"(?ai)[\w+=-]{1,32}(\.[\w+=-]{1,32})*@([a-z0-9]+(-+[a-z0-9]+)*\.)+[a-z]+", author)
    return author if is_plain else f"corpus@{HOST}"
