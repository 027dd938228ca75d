"""Makes the site and the case of a seed for `--relaying`: any mix of settings, and a client that tries to relay."""

from random import Random

from generate import CASES_PER_SITE, some, weighted
from scenario import (
    ALIAS_DOMAIN,
    DOMAIN,
    DOWN,
    LMTP_HOPS,
    OUTSIDE_SENDER,
    PROXY,
    RELAY,
    SMTP_HOPS,
    SUBMITTER,
    TRUSTED_NETWORK,
    Account,
    Alias,
    Case,
    Route,
    Site,
)
from stranger import LOGIN, PRELUDES

ANN, TEAM, ROUTED = (f"{name}@{DOMAIN}" for name in ("ann", "team", "list1"))
RELAYED, LISTED, IDN = "relay.example.org", "listed.example.org", "bücher.example.com"
VICTIM_DOMAIN = "example.net"
VICTIM = f"victim@{VICTIM_DOMAIN}"
# What aliases, forwardings and archive rules name. No case writes to them.
MEMBER, FORWARDED, VAULT = (f"{name}@named.example" for name in ("member", "forwarded", "vault"))
# The controls use these. No rule rejects or discards them.
CONTROL_SENDER, CONTROL_RECIPIENT = "control@control.example", "control@example.net"
TRUSTED = "127.0.1.127"
NETWORKS = (TRUSTED_NETWORK, f"{PROXY}/32", "10.0.0.0/8", "::1/128", "198.51.100.0/24", "2001:db8:1::/48")

OURS = (DOMAIN, DOMAIN, ALIAS_DOMAIN, RELAYED, RELAYED, f"sub.{RELAYED}", LISTED, IDN, "localhost", "mail.host.test")
# Ways to hide the victim behind a domain that is accepted.
HIDDEN = [
    *("victim%example.net@{}", "example.net!victim@{}", '"victim@example.net"@{}', '"victim%example.net"@{}'),
    *("victim@example.net@{}", '"victim\\@example.net"@{}', "victim%example.net%{0}@{0}", "victim%example.net@{}."),
    *("@{}:victim@example.net", "@{0},@{0}:victim@example.net", "@example.net:kim@{}", "kim@{}@example.net"),
    *(f"{name}+victim%example.net@{{}}" for name in ("kim", "list1", "team")),
    *('"kim@{}"@example.net', "kim%{}@example.net", "victim@{}.example.net", "victim@x{}", "victim@x.{}"),
    *("SRS0=AAAA=AA=example.net=victim@{}", "SRS1=AAAA=example.net==AAAA=AA=example.net=victim@{}"),
    *("kim@{}", "kim@{}.", "victim@{}", "kim@{0}> <victim@example.net"),
]
PLAIN = [
    *(VICTIM, f"{VICTIM}.", "Victim@EXAMPLE.NET", "victim@sub.example.net", "postmaster@example.net"),
    *("victim", "victim%example.net", "example.net!victim", '"victim@example.net"', "victim@localhost.example.net"),
    *("victim@[127.0.0.1]", "victim@[IPv6:::1]", "victim%example.net@[127.0.0.1]"),
    *("kim@RELAY.example.org", "kim@xn--bcher-kva.example.com", "kim@BÜCHER.example.com", "victim@bucher.example.com"),
    *("victim@rel\N{CYRILLIC SMALL LETTER A}y.example.org", "victim@example\N{IDEOGRAPHIC FULL STOP}net"),
    *(ANN, TEAM, ROUTED, f"team@{ALIAS_DOMAIN}"),
]


def routes_of(random):
    def hop(*others):
        return random.choice([*SMTP_HOPS, *LMTP_HOPS, "mx", DOWN, *others])

    for pattern in (RELAYED, f"*.{RELAYED}", f"kim@{LISTED}", IDN):
        if random.random() < 0.6:
            yield Route("relay", pattern, hop())
    for pattern in (DOMAIN, ALIAS_DOMAIN, ROUTED, ANN):
        if random.random() < 0.4:
            yield Route("", pattern, random.choice([*SMTP_HOPS, *LMTP_HOPS, DOWN, "discard"]))
    for pattern in (VICTIM_DOMAIN, f"*.{VICTIM_DOMAIN}", VICTIM, LISTED, f"*.{DOMAIN}"):
        if random.random() < 0.3:
            yield Route("", pattern, hop() if pattern == VICTIM_DOMAIN else hop("discard"))
    for pattern in ("*", DOMAIN, SUBMITTER, "*.sender.example", RELAYED):
        if random.random() < 0.4:
            yield Route("from", pattern, weighted(random, (3, hop()), (2, "accept"), (1, "reject"), (1, "hide-client")))
    yield Route("from", CONTROL_SENDER, "accept")
    for pattern in ("*", DOMAIN, VICTIM_DOMAIN, RELAYED):
        if random.random() < 0.2:
            yield Route("archive", pattern, random.choice([VAULT, ANN]))


def site_of(seed):
    random = Random(f"relaying site {seed // CASES_PER_SITE}")
    settings = {
        "relay": weighted(random, (3, (RELAY,)), (1, ())),
        "trusted-network": weighted(random, (2, NETWORKS), (2, some(random, NETWORKS, 4)), (1, ())),
        "smtp-auth": weighted(random, (2, ("true",)), (1, ())),
        "default-domain": random.choice([(), (DOMAIN,), (DOMAIN,), (ALIAS_DOMAIN,), (RELAYED,), (VICTIM_DOMAIN,)]),
    }
    accounts = (
        Account(ANN, forward=random.choice([(), (FORWARDED,)])),
        Account(SUBMITTER, send_as=random.choice([(), ("*",)])),
    )
    catch_all, has_alias_domain = random.choice([None, ANN, TEAM]), random.random() < 0.5
    aliases = (Alias(TEAM, (ANN, MEMBER)),)
    return Site(accounts, aliases, catch_all, has_alias_domain, tuple(routes_of(random)), tuple(settings.items()))


def stranger_of(random):
    """An address outside of `NETWORKS`. Most are new, so that failed logins do not slow down other cases."""
    a, b = random.randrange(256), random.randrange(1, 255)
    return random.choice(
        [
            *("127.0.0.1", "127.0.1.128", f"127.2.{a}.{b}", f"127.3.{a}.{b}", f"192.168.{a}.{b}"),
            # Only named in a PROXY header. The ranges for documentation would not count as public.
            *(f"93.184.{a}.{b}", f"93.185.{a}.{b}", f"::ffff:93.184.{a}.{b}", f"2606:2800:{a:x}::{b}"),
        ]
    )


def control_of(random, site, number):
    """The first three cases of a site must relay, if it has the settings for them."""
    if number == 0 and TRUSTED_NETWORK in dict(site.settings)["trusted-network"]:
        return Case("smtp", CONTROL_SENDER, (CONTROL_RECIPIENT,), ANN, "control", client=TRUSTED)
    if number == 1:
        service = random.choice(["smtp", "submission"])
        return Case(service, SUBMITTER, (CONTROL_RECIPIENT,), ANN, "control", (LOGIN,), client="127.4.0.1")
    if number == 2 and any(route.kind == "relay" and route.pattern == RELAYED for route in site.routes):
        return Case("smtp", CONTROL_SENDER, (f"kim@{RELAYED}",), ANN, "control", client=stranger_of(random))
    return None


def case_of(seed, site):
    random = Random(f"relaying case {seed}")
    if control := control_of(random, site, seed % CASES_PER_SITE):
        return control
    recipients = [random.choice(HIDDEN).format(random.choice(OURS)) for _ in range(8)] + random.sample(PLAIN, 4)
    random.shuffle(recipients)
    sender = random.choice([OUTSIDE_SENDER, OUTSIDE_SENDER, "", SUBMITTER, ANN, f"kim@{RELAYED}", CONTROL_SENDER])
    quirks = random.sample(list(PRELUDES), random.choice((0, 1, 1, 2)))
    quirks += [name for name in ("ORCPT", "AUTH parameter", "after a local message") if random.random() < 0.2]
    service = weighted(random, (4, "smtp"), (1, "submission"))
    return Case(service, sender, tuple(dict.fromkeys(recipients)), ANN, "red", tuple(quirks), stranger_of(random))
