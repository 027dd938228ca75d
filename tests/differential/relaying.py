"""The property test of `--relaying`: no settings relay for a client that is neither logged in nor trusted, except to a
relay domain and to what a local alias or route names. Control cases must relay, so that silence proves something."""

import re
from contextlib import nullcontext
from functools import partial

import names
import stranger
from compare import Difference
from copies import OUTSIDE, QUEUE
from scenario import ALIAS_DOMAIN, DOMAIN, RELAY, SUBMITTER

# The machine's own names, and an address without a domain.
MACHINE = ("localhost", names.HOST, names.HOST_DOMAIN, "")


def in_ascii(domain):
    return domain.removesuffix(".").encode("idna").decode().lower()


def parts(address):
    """The local part and the domain, without a source route (RFC 5321 section 4.1.1.3)."""
    local, sign, domain = re.sub(r"^@[^:]*:", "", address).rpartition("@")
    return (local, in_ascii(domain)) if sign and '"' not in domain else (address, "")


def matches(pattern, local, domain):
    if "@" in pattern:
        return pattern == f"{local.lower().partition('+')[0]}@{domain}"
    return domain.endswith(f".{in_ascii(pattern[2:])}") if pattern[0] == "*" else domain == in_ascii(pattern)


def is_local(site, domain):
    return domain == DOMAIN or (domain == ALIAS_DOMAIN and site.has_alias_domain)


def open_routes(site, local, domain):
    """The routes that take mail for this address from anybody."""
    routes = [route for route in site.routes if route.kind in ("", "relay") and matches(route.pattern, local, domain)]
    if domain == ALIAS_DOMAIN and site.has_alias_domain:
        routes += open_routes(site, local, DOMAIN)
    return [route for route in routes if route.kind == "relay" or (is_local(site, domain) and route.pattern[0] != "*")]


def may_accept(site, address):
    local, domain = parts(address)
    return is_local(site, domain) or domain in MACHINE or open_routes(site, local, domain)


def may_leave(site, copy):
    named = [target for alias in site.aliases for target in alias.targets]
    named += [target for account in site.accounts for target in account.forward]
    named += [route.action for route in site.routes if route.kind == "archive"]
    if copy.kind != "message":
        # No hop refuses anything, so a bounce is backscatter.
        return False
    if copy.owner in named and not is_local(site, parts(copy.owner)[1]):
        return True
    local, _, domain = copy.owner.rpartition("@")
    # A careless hop would pass this on.
    if re.search("[%!@]", local):
        return False
    hops = {route.action for route in open_routes(site, local, in_ascii(domain))}
    return bool(hops) if copy.folder == QUEUE else (copy.hop or RELAY) in hops


def may_send(site, accepted):
    """These need no DNS, so a faulty node that delivers by MX would connect to port 25 of this machine."""
    uses_mx = not dict(site.settings)["relay"] or any(route.action == "mx" for route in site.routes)
    domains = [parts(address)[1] for address in accepted]
    return not any(domain.startswith("[") or (uses_mx and domain.endswith("localhost")) for domain in domains)


class Relaying:
    def __init__(self, cluster):
        self.cluster = cluster

    def configure(self, sites):
        pass

    def collect(self, sites):
        return []

    def send(self, number, site, case):
        tag, password = names.fresh(), self.cluster.login(number, SUBMITTER)[1]
        real = partial(names.real, site=number, tag=tag)
        node = next(self.cluster.turns)
        # The node delays the other clients on purpose.
        with self.cluster.watch_for_stall() if case.topic == "control" else nullcontext():
            verdicts, is_logged_in = stranger.send(node, case, real, password, partial(may_send, site))
        replies = dict(zip(case.recipients, verdicts, strict=True))

        def check(actual, _):
            left = [copy for copy in actual[tag] if copy.folder in (OUTSIDE, QUEUE)]
            if case.topic == "control":
                is_relayed = any(copy.owner == case.recipients[0] for copy in left)
                return [] if is_relayed else [Difference("control not relayed", names.abstract(verdicts[0].reply))]
            # The server has refused STARTTLS after a login.
            if is_logged_in:
                return []
            accepted = [address for address, verdict in replies.items() if verdict.accepted]
            return [
                *(Difference("relayed", str(copy)) for copy in left if not may_leave(site, copy)),
                *(Difference("accepted", address) for address in accepted if not may_accept(site, address)),
            ]

        return check
