"""The judge: Postfix in front of Dovecot, with next hops of its own."""

from functools import partial

import dialogue
from dovecot import Dovecot
from names import HOST, HOST_DOMAIN, PASSWORD, real
from postfix import Postfix
from processes import reserved_port, wait_until_settled
from relay import Hops
from scenario import RELAY, TRUSTED_NETWORK


class Reference:
    def __init__(self, stack, directory, postfix_root):
        self.hops = Hops(stack, directory / "postfix.sock")
        self.ports = {name: stack.enter_context(reserved_port()) for name in ("SMTP", "SUBMISSION", "SIEVE", "LMTP")}
        values = self.ports | {"HOST": HOST, "HOST_DOMAIN": HOST_DOMAIN, "PASSWORD": PASSWORD}
        values |= {"RELAY": self.hops.ports[RELAY], "TRUSTED": TRUSTED_NETWORK, "DOVECOT": directory / "dovecot"}
        self.dovecot = Dovecot(stack, directory / "dovecot", values)
        self.postfix = Postfix(stack, directory / "postfix", postfix_root, values, self.hops)

    def configure(self, sites):
        for number, site in sites.items():
            self.dovecot.configure(number, site)
        self.postfix.configure(sites)

    def send(self, number, tag, case):
        port = self.ports[case.service.upper()]
        return dialogue.send(port, case, partial(real, site=number, tag=tag), PASSWORD)

    def collect(self, sites):
        """Waits until nothing moves, and returns every tag and copy."""
        wait_until_settled("Postfix's queue", self.postfix.is_quiet)
        addresses = [real(account.address, number) for number, site in sites.items() for account in site.accounts]
        stored = [found for address in addresses for found in self.dovecot.read(address)]
        return [*stored, *self.hops.take(), *self.postfix.take_deferred()]
