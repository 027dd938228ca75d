"""A site's routes as Postfix's tables. Postfix does the matching and decides the order."""

import rules
from generate_routing import UNNAMED
from scenario import DOMAIN

TABLES = ("transport", "relay-domains", "relay-recipients", "verified", "senders", "sender-relays", "from", "to")


def entries(site, hops):
    """Each table, key and value."""
    for route in site.routes:
        key = route.pattern.removeprefix("*")
        # Some tables write a domain with its at sign.
        mapped = key if "@" in key else f"@{key}"
        if route.kind == "archive":
            yield "from", mapped, route.action
            yield from (("to", to, route.action) for to in (mapped, *rules.leading_to(site, route.pattern, UNNAMED)))
        elif route.action in ("reject", "accept"):
            yield "senders", key, "REJECT" if route.action == "reject" else "OK"
        elif route.kind == "from":
            yield "sender-relays", mapped, hops.for_postfix(route.action).removeprefix("smtp:")
        else:
            yield "transport", key, hops.for_postfix(route.action)
            yield from acceptance(site, route, key)


def acceptance(site, route, key):
    if route.kind == "relay" and "@" in key:
        yield "relay-domains", key.partition("@")[2], "ok"
        yield "relay-recipients", key, "ok"
        yield "verified", key, "DUNNO"
    elif route.kind == "relay":
        yield "relay-domains", key, "ok"
        # This table knows no subdomains. Cases name only this one.
        yield "relay-recipients", f"@sub{key}" if key.startswith(".") else f"@{key}", "ok"
        yield "verified", key, rules.verification(route)
    elif key.endswith(f"@{DOMAIN}"):
        yield "mailboxes", key, "ok"
        yield "verified", key, "DUNNO"
    elif key == DOMAIN:
        yield "mailboxes", f"@{DOMAIN}", "ok"
        yield "verified", key, rules.verification(route)
        for address in site.addresses():
            if site.recipient_route(address) is None:
                yield "transport", address, ":"
                yield "verified", address, "DUNNO"
