"""The outside world: SMTP and LMTP servers that keep what they get, on loopback or a Unix socket."""

import re
import socket
import socketserver
import threading
from contextlib import suppress

import copies
from processes import reserved_port
from scenario import DOWN, LMTP_HOPS, RELAY, SMTP_HOPS, UNIX_HOP


class Handler(socketserver.StreamRequestHandler):
    def reply(self, text):
        self.wfile.write(f"{text}\r\n".encode())

    def read_data(self):
        lines = []
        # Like a careless server, it also stops at a dot with a bare LF, so that smuggling would show.
        while (line := self.rfile.readline()) not in (b".\r\n", b".\n", b""):
            lines.append(line.removeprefix(b"."))
        return b"".join(lines)

    def handle(self):
        # A client need not wait for the reply to QUIT.
        with suppress(ConnectionError):
            self.converse()

    def converse(self):
        hop, is_lmtp = self.server.hop, self.server.hop in LMTP_HOPS
        self.reply("220 relay.example.net")
        sender, recipients = "", []
        for line in self.rfile:
            verb, path = line[:4].upper(), re.search("<(.*?)>", line.decode(errors="replace"))
            answer = "250 2.0.0 Ok"
            if verb == (b"LHLO" if is_lmtp else b"EHLO"):
                answer = "250-relay.example.net\r\n250-DSN\r\n250-SMTPUTF8\r\n250 8BITMIME"
            elif verb in (b"LHLO", b"EHLO", b"HELO"):
                return self.reply("554 5.5.1 Wrong protocol")
            elif verb == b"MAIL":
                sender, recipients = path[1], []
            elif verb == b"RCPT" and path[1].startswith("gone"):
                answer = "550 5.1.1 No such user"
            elif verb == b"RCPT":
                recipients.append(path[1])
            elif verb == b"DATA":
                self.reply("354 Go ahead")
                data = self.read_data()
                self.server.received.extend([copies.sent(hop, sender, recipient, data) for recipient in recipients])
                answer = "\r\n".join([answer] * (len(recipients) if is_lmtp else 1))
            elif verb == b"QUIT":
                return self.reply("221 Bye")
            self.reply(answer)


class Sink(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 256

    def __init__(self, hop, address, received):
        self.address_family = socket.AF_UNIX if hop == UNIX_HOP else socket.AF_INET
        self.hop, self.received = hop, received
        super().__init__(address, Handler)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Hops:
    """A server for each hop that a site can name. `ports` has those on TCP."""

    def __init__(self, stack, socket_path):
        self.socket_path, self.received = socket_path, []
        self.ports = {DOWN: stack.enter_context(reserved_port())}
        for hop in (RELAY, *SMTP_HOPS, *LMTP_HOPS):
            address = str(socket_path) if hop == UNIX_HOP else ("127.0.0.1", 0)
            sink = stack.enter_context(Sink(hop, address, self.received))
            if hop != UNIX_HOP:
                self.ports[hop] = sink.server_address[1]
        # The mail servers give up root.
        socket_path.chmod(0o666)

    def for_mailnode(self, item):
        """An item of a setting, with the address of the hop that it names."""
        match, sign, hop = item.rpartition("=")
        if hop == UNIX_HOP:
            hop = f"lmtp:unix:{self.socket_path}"
        elif hop in self.ports:
            hop = f"{'lmtp:' if hop in LMTP_HOPS else ''}127.0.0.1:{self.ports[hop]}"
        return match + sign + hop

    def for_postfix(self, hop):
        """The transport and the next hop."""
        if hop == UNIX_HOP:
            return f"lmtp:unix:{self.socket_path}"
        if hop == "discard":
            return "discard:"
        return f"{'lmtp:inet' if hop in LMTP_HOPS else 'smtp'}:[127.0.0.1]:{self.ports[hop]}"

    def take(self):
        return [self.received.pop(0) for _ in range(len(self.received))]
