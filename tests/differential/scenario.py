"""What a test consists of: a site, and a case to send to it. Addresses are those of reports; see `names`."""

from dataclasses import dataclass

DOMAIN, ALIAS_DOMAIN = "example.org", "example.com"
OUTSIDE_SENDER = "joe@sender.example"
# The relay refuses it.
GONE = "gone@example.net"
# Logs in to submit. He has no rules, so that a bounce to him stays in his inbox.
SUBMITTER = f"sam@{DOMAIN}"
REJECTION = "Not wanted"
# Every account has these, and the special ones.
FOLDERS = ("Work", "Lists")
SPECIAL_FOLDERS = ("Sent", "Drafts", "Trash", "Junk")
# Next hops; see `relay.Hops`. The first is the setting `relay`, and nothing listens at the second.
RELAY, DOWN, UNIX_HOP = "RELAY", "DOWN", "LMTP-SOCKET"
SMTP_HOPS, LMTP_HOPS = ("SMTP-1", "SMTP-2", "SMTP-3"), ("LMTP", UNIX_HOP)
TRUSTED_NETWORK = "127.0.1.0/25"
# Connections from here start with a PROXY header.
PROXY = "127.0.3.1"


@dataclass(frozen=True)
class Rule:
    test: str
    actions: tuple[str, ...]

    def __str__(self):
        actions = " ".join(f"{action};" for action in self.actions)
        return actions if self.test == "true" else f"if {self.test} {{ {actions} }}"


@dataclass(frozen=True)
class Account:
    address: str
    rules: tuple[Rule, ...] = ()
    forward: tuple[str, ...] = ()
    keeps_copy: bool = True
    # None, "roomy" or "full". No case changes that, so the cases of a site do not depend on each other.
    quota: str | None = None
    send_as: tuple[str, ...] = ()

    def script(self):
        require = (
            'require ["copy", "envelope", "fileinto", "imap4flags", "mailbox", "reject", "subaddress", "vacation"];'
        )
        return "".join(f"{line}\r\n" for line in (require, *self.rules))

    def actions(self, verb):
        return [action for rule in self.rules for action in rule.actions if action.startswith(verb)]

    def redirects(self):
        return {action.split('"')[1] for action in self.actions("redirect")}


@dataclass(frozen=True)
class Alias:
    address: str
    targets: tuple[str, ...]


@dataclass(frozen=True)
class Route:
    # "", "relay", "from" or "archive"
    kind: str
    pattern: str
    action: str

    def __str__(self):
        return f"{self.kind}:{self.pattern}={self.action}".removeprefix(":")


@dataclass(frozen=True)
class Site:
    accounts: tuple[Account, ...]
    aliases: tuple[Alias, ...] = ()
    catch_all: str | None = None
    has_alias_domain: bool = False
    routes: tuple[Route, ...] = ()
    # Pairs of a name and its values, which may be none.
    settings: tuple[tuple[str, tuple[str, ...]], ...] = ()

    def is_split(self):
        return any((route.kind, route.pattern) == ("", DOMAIN) for route in self.routes)

    def recipient_route(self, address):
        """The route that names this address, or its domain unless an account or alias has the address."""
        address = self.plain(address)
        routes = {route.pattern: route for route in self.routes if route.kind in ("", "relay")}
        return routes.get(address) or (None if address in self.addresses() else routes.get(address.partition("@")[2]))

    def account(self, address):
        return next((account for account in self.accounts if account.address == address), None)

    def addresses(self):
        return [entry.address for entry in self.accounts + self.aliases]

    def plain(self, address):
        """Without its sub-address, and in the main domain."""
        local, _, domain = address.lower().partition("@")
        return f"{local.partition('+')[0]}@{DOMAIN if domain == ALIAS_DOMAIN and self.has_alias_domain else domain}"

    def only_catch_all_takes(self, address):
        address = self.plain(address)
        is_unknown = address not in self.addresses() and not self.recipient_route(address)
        return bool(self.catch_all) and address.endswith(f"@{DOMAIN}") and is_unknown

    def leads_to(self, address):
        """The accounts and outside addresses that get mail for this address, before any script runs."""
        if self.only_catch_all_takes(address):
            return self.leads_to(self.catch_all)
        address = self.plain(address)
        if self.recipient_route(address):
            return {address}
        targets = [target for alias in self.aliases if alias.address == address for target in alias.targets]
        ends = set() if targets else {address}
        if (account := self.account(address)) and account.forward:
            targets, ends = account.forward, ends if account.keeps_copy else set()
        return ends.union(*map(self.leads_to, targets))

    def redirects_after(self, recipients):
        """Each pair of account and target that mail for these recipients may be redirected along."""
        found, waiting = set(), list(recipients)
        while waiting:
            for account in filter(None, map(self.account, self.leads_to(waiting.pop()))):
                new = {(account.address, target) for target in account.redirects()} - found
                found |= new
                waiting += [target for _, target in new]
        return found

    def ways_to(self, owner, recipients, passed=()):
        """Each chain of redirects, the empty one included, by which mail for these recipients may reach an account."""
        for recipient in recipients:
            for account in filter(None, map(self.account, self.leads_to(recipient))):
                if account.address == owner:
                    yield passed
                if account.address not in passed:
                    yield from self.ways_to(owner, account.redirects(), (*passed, account.address))

    def describe(self):
        for account in self.accounts:
            copy = "with" if account.keeps_copy else "without"
            forward = f", forwards to {', '.join(account.forward)} {copy} a copy" if account.forward else ""
            yield f"account {account.address}{forward}" + (f", quota {account.quota}" if account.quota else "")
            yield from (f"    {rule}" for rule in account.rules)
            yield from (f"    may send as {sender}" for sender in account.send_as)
        yield from (f"alias {alias.address}: {', '.join(alias.targets)}" for alias in self.aliases)
        if self.catch_all:
            yield f"catch-all {self.catch_all}"
        if self.has_alias_domain:
            yield f"domain alias {ALIAS_DOMAIN}"
        yield from (f"route {route}" for route in self.routes)
        yield from (f"{name} {' '.join(values)}" for name, values in self.settings if values)


@dataclass(frozen=True)
class Case:
    # "smtp", "submission", "lmtp" or "jmap"
    service: str
    sender: str
    recipients: tuple[str, ...]
    # The header fields To and X-Topic.
    to: str
    topic: str
    # Names from `dialogue.QUIRKS` and `message.QUIRKS`, or from `stranger`.
    quirks: tuple[str, ...] = ()
    client: str = "127.0.0.1"

    def describe(self):
        yield f"{self.service} from <{self.sender}> at {self.client} to {', '.join(self.recipients)}"
        yield f"    To: {self.to}; X-Topic: {self.topic}" + "".join(f"; {quirk}" for quirk in self.quirks)
