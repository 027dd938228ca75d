"""A DNS server on loopback that knows no name. Questions for MX fail, so mail without a next hop stays in the queue."""

import socketserver
import threading

MX, SERVFAIL, NXDOMAIN = 15, 2, 3
HEADER_BYTES = 12


class Handler(socketserver.BaseRequestHandler):
    def handle(self):
        query, connection = self.request
        end = query.index(0, HEADER_BYTES) + 5
        code = SERVFAIL if int.from_bytes(query[end - 4 : end - 2]) == MX else NXDOMAIN
        header = query[:2] + bytes([0x81, 0x80 | code, 0, 1, 0, 0, 0, 0, 0, 0])
        connection.sendto(header + query[HEADER_BYTES:end], self.client_address)


class Resolver(socketserver.UDPServer):
    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.port = self.server_address[1]
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
