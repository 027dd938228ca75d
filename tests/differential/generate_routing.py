"""Makes the site and the case of a seed for `--routing`: a site of `generate`, with routes for scripts and quotas."""

from dataclasses import replace
from random import Random

import generate
from generate import CASES_PER_SITE, OUTSIDE, UNKNOWN, some, weighted
from scenario import (
    DOMAIN,
    DOWN,
    FOLDERS,
    GONE,
    LMTP_HOPS,
    OUTSIDE_SENDER,
    SMTP_HOPS,
    SUBMITTER,
    TRUSTED_NETWORK,
    Account,
    Case,
    Route,
)

# Sites share one table, so patterns name only domains that `names.real` makes their own.
RELAYED, LISTED, PARTNER, BULK = "relay.example.org", "listed.example.org", "partner.example.com", "bulk.example.com"
# Hops refuse every address that begins with "gone". `rules.PLUS_FOLDERS` leaves names with a digit alone.
ON_OLD_SERVER = [f"{name}@{DOMAIN}" for name in ("old1", "old2", "gone1")]
ROUTED = [f"{name}@{DOMAIN}" for name in ("list1", "list2")]
# Local addresses without an account or alias.
UNNAMED = [*ON_OLD_SERVER, *ROUTED, UNKNOWN[0]]
REMOTE = [
    *(f"{name}@{domain}" for name in ("kim", "Lou", "gone") for domain in (RELAYED, LISTED)),
    *(f"kim@{domain}" for domain in (f"sub.{RELAYED}", f"x{RELAYED}", PARTNER, f"sub.{PARTNER}")),
    f"max@{PARTNER}",
]
SENDERS = [f"{name}@{BULK}" for name in ("ads", "boss", "boss+x")] + [f"ads@news.{BULK}"]
VAULT = f"vault@{DOMAIN}"
# Reaches the hop as it is, like Mailman's. No list gets it, so a copy with it is that of a direct recipient.
TOKEN = "+Token-7"
CLIENTS = {"trusted": "127.0.1.127", "next to the trusted": "127.0.1.128", "local": "127.0.0.1"}


def hop_of(random, *others):
    return weighted(random, (8, random.choice(SMTP_HOPS + LMTP_HOPS)), *((1, other) for other in others))


def recipient_routes(random, site):
    for chance, kind, pattern, others in [
        (0.5, "", DOMAIN, [DOWN] * 2),
        (0.7, "", ROUTED[0], ["discard", DOWN]),
        (0.3, "", ROUTED[1], ["discard"] * 8),
        (0.3, "", random.choice([address for address in site.addresses() if address != SUBMITTER]), ["discard"]),
        (0.7, "relay", RELAYED, [DOWN]),
        (0.4, "relay", f"*.{RELAYED}", []),
        (0.3, "relay", f"kim@{RELAYED}", []),
        (0.6, "relay", f"kim@{LISTED}", [DOWN]),
        (0.3, "relay", f"gone@{LISTED}", []),
        (0.5, "", PARTNER, ["discard", DOWN]),
        (0.3, "", f"*.{PARTNER}", ["discard"]),
        (0.4, "", f"max@{PARTNER}", ["discard"]),
    ]:
        if random.random() < chance:
            yield Route(kind, pattern, hop_of(random, *others))


def sender_routes(random):
    # Postfix relays by sender only over SMTP.
    for pattern in (DOMAIN, SUBMITTER):
        if random.random() < 0.4:
            yield Route("from", pattern, random.choice(SMTP_HOPS))
    if action := weighted(random, (5, "reject"), (2, random.choice(SMTP_HOPS)), (2, None)):
        yield Route("from", BULK, action)
    if random.random() < 0.4:
        yield Route("from", f"*.{BULK}", "reject")
    if random.random() < 0.6:
        yield Route("from", f"boss@{BULK}", "accept" if action == "reject" else "reject")


def archive_routes(random, site):
    # One archive for the site, since Postfix has one entry for each address.
    archive = weighted(random, (3, VAULT), (2, "vault@example.net"), (1, "gone2@example.net"))
    local = random.choice([DOMAIN, SUBMITTER, site.accounts[0].address, site.aliases[0].address])
    for pattern in (local, random.choice([RELAYED, BULK, f"max@{PARTNER}"])):
        if random.random() < 0.35:
            yield Route("archive", pattern, archive)


def site_of(seed):
    random, site = Random(f"routes {seed // CASES_PER_SITE}"), generate.site_of(seed)
    routes = (*recipient_routes(random, site), *sender_routes(random), *archive_routes(random, site))
    site = replace(site, routes=routes, has_alias_domain=False, settings=(("trusted-network", (TRUSTED_NETWORK,)),))
    members = [*filter(site.recipient_route, ROUTED + ON_OLD_SERVER), f"kim@{RELAYED}", f"max@{PARTNER}"]

    def widened(targets):
        return (*targets, random.choice(members)) if random.random() < 0.5 else targets

    accounts = [
        replace(one, rules=(), quota=None, forward=one.forward and widened(one.forward)) for one in site.accounts
    ]
    aliases = [replace(alias, targets=widened(alias.targets)) for alias in site.aliases]
    return replace(site, accounts=(*accounts, Account(VAULT)), aliases=tuple(aliases))


def recipient_of(random, site, address):
    if random.random() < 0.7:
        return address
    if site.recipient_route(address):
        return address.replace("@", f"{TOKEN}@")
    return address.replace("@", f"+{random.choice(FOLDERS)}@") if address in site.addresses() else address


def case_of(seed, site):
    random = Random(f"routed case {seed}")
    service, client = weighted(random, (1, ("submission", "local")), (3, ("smtp", random.choice(list(CLIENTS)))))
    sender = weighted(random, (4, OUTSIDE_SENDER), (4, random.choice(SENDERS)), (1, ""))
    if service == "submission" or (client == "trusted" and random.random() < 0.4):
        sender = SUBMITTER
    known = [address for address in site.addresses() if address not in (SUBMITTER, VAULT)]
    groups = (known, UNNAMED, REMOTE, [*OUTSIDE, GONE])
    pool = [address for group in groups for address in some(random, group, 2)]
    recipients = tuple(recipient_of(random, site, address) for address in some(random, pool, 5))
    return Case(service, sender, recipients, known[0], "red", client=CLIENTS[client])
