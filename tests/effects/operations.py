"""Chooses what an administrator does next. An operation knows the names afterwards, but not its effects."""

import itertools
from copy import deepcopy
from dataclasses import dataclass, field
from random import Random

from firm import GROUPS, Firm, domain_of, local_part, person_of, some
from server import Server


@dataclass
class Operation:
    arguments: tuple[str, ...]
    # If the command succeeds.
    after: Firm
    # From old addresses to new ones.
    renames: dict[str, str] = field(default_factory=dict)
    # An account that gets a new password.
    created: str | None = None

    def name(self) -> str:
        return " ".join(itertools.takewhile(str.isalpha, self.arguments[:2]))

    def lists_effects(self) -> bool:
        return self.name() != "account add"


class Administrator:
    """Prefers the person that it dealt with last, so that she leaves, is removed and returns within a few steps."""

    def __init__(self, server: Server, random: Random) -> None:
        self.server, self.random = server, random
        self.person = ""
        self.numbers = itertools.count(2)
        # The moments up to which the backup was saved, each with the accounts of that time.
        self.moments: list[tuple[str, list[str]]] = []

    def choose(self, firm: Firm, disabled: list[str]) -> Operation:
        self.moments.append((self.server.node.listing("backup", "now")["until"], firm.accounts))
        removed = self.server.node.listing("undelete", "--list")
        has_people = len(firm.people()) > 2

        choices = [
            (3 * has_people, self.leave),
            (3 * bool(disabled), lambda after: self.enable(after, disabled)),
            (3, self.rename),
            (4 * has_people, self.remove),
            (5 * bool(removed), lambda after: self.undelete(after, removed)),
            (8 if firm.removed else 1, self.restore),
            (4 * bool(firm.removed), self.add_namesake),
            (2 * bool(firm.groups), self.remove_from_group),
            (4 * (len(firm.groups) < len(GROUPS)), self.add_group_again),
            (1.5, self.rename_domain),
        ]
        weights, makers = zip(*choices)
        return self.random.choices(makers, weights)[0](deepcopy(firm))

    def pick(self, addresses: list[str]) -> str:
        same = [address for address in addresses if person_of(address) == self.person]
        picked = self.random.choice(same if same and self.random.random() < 0.6 else addresses)
        self.person = person_of(picked)
        return picked

    def new_address(self, firm: Firm, old: str) -> str:
        domain = self.random.choice(list(firm.tenants))
        address = f"{local_part(old)}@{domain}"
        if address in firm.addresses:
            address = f"{person_of(old)}{next(self.numbers)}@{domain}"
        firm.addresses.add(address)
        return address

    def leave(self, firm: Firm) -> Operation:
        account, flags = self.pick(firm.people()), []
        colleagues = firm.colleagues(account)
        if colleagues and self.random.random() < 0.6:
            flags += [self.random.choice(("--hand-to", "--hand-to", "--take-from")), self.random.choice(colleagues)]
        if self.random.random() < 0.4:
            flags += ["--reply", "Gone."]
            firm.answering.append(account)
        if self.random.random() < 0.2:
            flags.append("--keep-forwarding")

        if "--hand-to" in flags:
            firm.hand_overs.append([account, flags[1]])
        elif "--take-from" in flags:
            firm.hand_overs = [pair for pair in firm.hand_overs if pair != [account, flags[1]]]
        return Operation(("account", "leave", account, *flags), firm)

    def enable(self, firm: Firm, disabled: list[str]) -> Operation:
        account = self.pick(disabled)
        firm.end_arrangements(account)
        return Operation(("account", "enable", account), firm)

    def perhaps(self, flag: str) -> tuple[str, ...]:
        return (flag,) if self.random.random() < 0.5 else ()

    def rename(self, firm: Firm) -> Operation:
        old = self.pick(firm.accounts)
        renames = {old: self.new_address(firm, old)}
        firm.rename(renames)
        return Operation(("account", "rename", old, renames[old], *self.perhaps("--end-archiving")), firm, renames)

    def remove(self, firm: Firm) -> Operation:
        account = self.pick(firm.accounts)
        firm.accounts.remove(account)
        firm.removed.append(account)
        firm.end_arrangements(account)
        return Operation(("account", "remove", account), firm)

    def undelete(self, firm: Firm, removed: list[dict]) -> Operation:
        address = self.pick([entry["address"] for entry in removed])
        number = self.random.choice([entry["id"] for entry in removed if entry["address"] == address])
        arguments = ("undelete", address, "--removed", str(number))
        if self.random.random() < 0.4:
            address = self.new_address(firm, address)
            arguments += ("--into", address)
        return self.bring_back(arguments, firm, address)

    def restore(self, firm: Firm) -> Operation:
        address = self.pick(firm.removed * 6 + firm.accounts)
        moments = [moment for moment, accounts in self.moments if address in accounts]
        flags = ("--at", self.random.choice(moments)) if moments and self.random.random() < 0.7 else ()
        return self.bring_back(("restore", self.server.backup, "--account", address, *flags), firm, address)

    def add_namesake(self, firm: Firm) -> Operation:
        address = self.pick(firm.removed)
        return self.bring_back(("account", "add", address, "--generate"), firm, address)

    def bring_back(self, arguments: tuple[str, ...], firm: Firm, address: str) -> Operation:
        if address in firm.accounts:
            return Operation(arguments, firm)
        firm.accounts.append(address)
        firm.removed = [other for other in firm.removed if other != address]
        return Operation(arguments, firm, created=address)

    def remove_from_group(self, firm: Firm) -> Operation:
        name = self.random.choice(list(firm.groups))
        members = [member for member in firm.groups[name] if member in firm.accounts]
        if len(members) < 2 or self.random.random() < 0.7:
            del firm.groups[name]
            return Operation(("group", "remove", name, "--all"), firm)

        member = self.pick(members)
        firm.groups[name].remove(member)
        return Operation(("group", "remove", name, member), firm)

    def add_group_again(self, firm: Firm) -> Operation:
        name = next(name for name in GROUPS if name not in firm.groups)
        firm.groups[name] = some(self.random, firm.people(), 1, 3)
        if not (flags := self.perhaps("--reuse")):
            firm.shares = [share for share in firm.shares if share.guest != f"group:{name}"]
        return Operation(("group", "add", name, *firm.groups[name], *flags), firm)

    def rename_domain(self, firm: Firm) -> Operation:
        old, new = self.random.choice(list(firm.tenants)), f"new{next(self.numbers)}.example"
        moved = {address: f"{local_part(address)}@{new}" for address in firm.addresses if domain_of(address) == old}

        firm.rename(moved)
        firm.addresses.update(moved.values())
        firm.removed = [moved.get(address, address) for address in firm.removed]
        firm.tenants[new] = firm.tenants.pop(old)
        firm.domain_aliases = {alias: new if main == old else main for alias, main in firm.domain_aliases.items()}
        firm.domain_aliases[old] = new
        return Operation(("domain", "rename", old, new), firm, moved)
