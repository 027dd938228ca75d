"""The outside world: SMTP and LMTP servers that keep what they get, on loopback or a Unix socket."""

from functools import partial

import copies
from harness.sink import Sink
from processes import reserved_port
from scenario import DOWN, LMTP_HOPS, RELAY, SMTP_HOPS, UNIX_HOP


class Hops:
    """A server for each hop that a site can name. `ports` has those on TCP."""

    def __init__(self, stack, socket_path):
        self.socket_path, self.received = socket_path, []
        self.ports = {DOWN: stack.enter_context(reserved_port())}
        for hop in (RELAY, *SMTP_HOPS, *LMTP_HOPS):
            path = socket_path if hop == UNIX_HOP else None
            sink = stack.enter_context(Sink(partial(self.keep, hop), path, is_lmtp=hop in LMTP_HOPS))
            if hop != UNIX_HOP:
                self.ports[hop] = sink.server_address[1]
        # The mail servers give up root.
        socket_path.chmod(0o666)

    def keep(self, hop, mail):
        self.received.extend([copies.sent(hop, mail.sender, recipient, mail.data) for recipient in mail.recipients])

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
