"""Generates a small firm: domains, people, and everything that ties them to each other."""

from dataclasses import dataclass, field
from random import Random
from string import digits
from typing import NamedTuple

PEOPLE = ("ann", "bob", "cleo", "dan", "eve", "finn")
GROUPS = ("board", "sales")
LISTS = ("all", "orders", "info")
ROLES = ("admin", "help-desk", "read-only", "domain-admin")
# Nothing but archive rules names an address that begins so, which is how the observer knows an archive's copy.
VAULT = "vault"
OUTSIDE = "outside.example"


class Share(NamedTuple):
    owner: str
    # `folder`, `calendar` or `address-book`.
    kind: str
    name: str
    # An address, `group:NAME` or `anyone`.
    guest: str


@dataclass
class Firm:
    """Its names follow the operations. The last four fields say how it is set up."""

    # Each domain that has accounts, with its tenant.
    tenants: dict[str, str | None]
    # Each domain alias, with its main domain.
    domain_aliases: dict[str, str] = field(default_factory=dict)
    accounts: list[str] = field(default_factory=list)
    # Addresses of removed accounts that are free again.
    removed: list[str] = field(default_factory=list)
    groups: dict[str, list[str]] = field(default_factory=dict)
    # All that have ever been named.
    addresses: set[str] = field(default_factory=set)
    # Each leaver with a colleague who was handed the mailbox, until the account is enabled.
    hand_overs: list[list[str]] = field(default_factory=list)
    # The leavers who were given a reply, likewise.
    answering: list[str] = field(default_factory=list)

    commands: list[tuple[str, ...]] = field(default_factory=list)
    shares: list[Share] = field(default_factory=list)
    redirects: dict[str, str] = field(default_factory=dict)
    mask_owners: list[str] = field(default_factory=list)

    def people(self) -> list[str]:
        return [account for account in self.accounts if not account.startswith(VAULT)]

    def colleagues(self, account: str) -> list[str]:
        """The other people of its tenant."""
        tenant = self.tenants[domain_of(account)]
        return [other for other in self.people() if other != account and self.tenants[domain_of(other)] == tenant]

    def are_neighbours(self, one: str, other: str) -> bool:
        """Whether one's grant to `anyone` covers the other."""
        own, others = domain_of(one), domain_of(other)
        return own == others or self.tenants.get(own) is not None and self.tenants[own] == self.tenants.get(others)

    def rename(self, names: dict[str, str]) -> None:
        for accounts in (self.accounts, self.answering, *self.groups.values(), *self.hand_overs):
            accounts[:] = [names.get(account, account) for account in accounts]

    def end_arrangements(self, account: str) -> None:
        self.hand_overs = [pair for pair in self.hand_overs if pair[0] != account]
        self.answering = [other for other in self.answering if other != account]

    def describe(self) -> list[str]:
        return [
            f"domains and tenants: {self.tenants}, aliases: {self.domain_aliases}",
            f"accounts: {' '.join(self.accounts)}",
            *(" ".join(command) for command in self.commands),
            *(f"{share.owner} shares the {share.kind} {share.name} with {share.guest}" for share in self.shares),
            *(f"{owner} redirects to {target}" for owner, target in self.redirects.items()),
            *(f"{owner} has a mask" for owner in self.mask_owners),
        ]


def domain_of(address: str) -> str:
    return address.rpartition("@")[2]


def local_part(address: str) -> str:
    return address.rpartition("@")[0]


def person_of(address: str) -> str:
    """A person's later addresses differ only in a number and the domain."""
    return local_part(address).rstrip(digits)


def generate(random: Random) -> Firm:
    domains = ["one.example", "two.example", "three.example"][: random.randint(2, 3)]
    firm = Firm({domain: random.choice((None, None, "north", "north", "south")) for domain in domains})
    if random.random() < 0.5:
        firm.domain_aliases["alias.example"] = random.choice(domains)

    # The first domain is the largest, so that most people have colleagues.
    homes = [*domains, domains[0], *random.choices(domains, k=len(PEOPLE))]
    firm.accounts = [f"{name}@{home}" for name, home in zip(PEOPLE, homes)]

    for add in (add_groups, add_lists, add_forwardings, add_shares, add_rights, add_archives):
        add(firm, random)
    firm.addresses.update(firm.accounts)
    return firm


def some(random: Random, items: list[str], least: int, most: int) -> list[str]:
    return random.sample(items, min(len(items), random.randint(least, most)))


def add_groups(firm: Firm, random: Random) -> None:
    for name in GROUPS:
        firm.groups[name] = some(random, firm.accounts, 1, 3)
        firm.commands.append(("group", "add", name, *firm.groups[name]))


def add_lists(firm: Firm, random: Random) -> None:
    targets = [*firm.accounts, *(f"group:{name}" for name in GROUPS), f"partner@{OUTSIDE}"]
    lists = []
    for name in LISTS:
        address = f"{name}@{random.choice(list(firm.tenants))}"
        firm.commands.append(("alias", "add", address, *some(random, targets + lists, 1, random.choice((1, 3)))))
        lists.append(address)
    firm.addresses.update(lists)

    for domain in firm.tenants:
        if random.random() < 0.3:
            firm.commands.append(("catch-all", domain, random.choice(firm.accounts + lists)))


def add_forwardings(firm: Firm, random: Random) -> None:
    def target(account: str) -> str:
        others = [other for other in firm.accounts if other != account]
        return random.choice((random.choice(others), f"{local_part(account)}.home@{OUTSIDE}"))

    # An account that keeps no copy can have no masks.
    keepers = list(firm.accounts)
    for account in some(random, firm.accounts, 1, 2):
        flags = random.choice(((), ("--no-copy",)))
        firm.commands.append(("account", "forward", account, target(account), *flags))
        if flags:
            keepers.remove(account)

    firm.redirects = {account: target(account) for account in some(random, firm.accounts, 1, 3)}
    firm.mask_owners = some(random, keepers, 1, 2)
    for account in some(random, firm.accounts, 0, 2):
        firm.commands.append(("account", "vacation", account, "--text", "Away."))


def add_shares(firm: Firm, random: Random) -> None:
    names = {"folder": ("INBOX", "Plans"), "calendar": ("Calendar",), "address-book": ("Contacts",)}
    for _ in range(random.randint(4, 8)):
        owner, kind = random.choice(firm.accounts), random.choice(("folder", *names))
        colleagues = firm.colleagues(owner)
        # A group without a member in the tenant is refused.
        groups = [f"group:{name}" for name, members in firm.groups.items() if set(members) & {owner, *colleagues}]
        guest = random.choice(random.choice((colleagues, colleagues, groups, groups, [])) or ["anyone"])
        firm.shares.append(Share(owner, kind, random.choice(names[kind]), guest))


def add_rights(firm: Firm, random: Random) -> None:
    senders = [*sorted(firm.addresses), *firm.accounts, *(f"@{domain}" for domain in firm.tenants), "*"]
    for account in some(random, firm.accounts, 1, 3):
        sender = random.choice([sender for sender in senders if sender != account])
        firm.commands.append(("account", "send-as", "add", account, sender))

    for account in some(random, firm.accounts, 1, 2):
        role = random.choice(ROLES)
        flags = ("--domain", domain_of(account)) if role == "domain-admin" else ()
        firm.commands.append(("account", "role", account, role, *flags))


def add_archives(firm: Firm, random: Random) -> None:
    vault = f"{VAULT}@{random.choice(list(firm.tenants))}"
    patterns = [*some(random, list(firm.tenants), 0, 1), *some(random, firm.accounts, 0, 2)]
    archives = [random.choice((vault, f"{VAULT}@{OUTSIDE}")) for _ in patterns]
    if vault in archives:
        firm.accounts.append(vault)
    firm.commands += [("route", "add", f"archive:{pattern}={archive}") for pattern, archive in zip(patterns, archives)]
