"""Compares what a command listed with what was observed. Each function yields the differences, in words."""

from collections.abc import Iterator

from facts import Change, Fact, Observation, address_for, changes, renamed
from firm import Firm, domain_of, person_of
from server import HOST_DOMAIN


def listed_in(reply: dict) -> set[Change]:
    """Without the host's own domain, which is not probed."""
    effects = [effect for effect in reply["effects"] if not is_of_host(effect["subject"], effect["object"])]
    return {Change(effect["change"], Fact(effect["kind"], effect["subject"], effect["object"])) for effect in effects}


def is_of_host(*names: str) -> bool:
    return any(domain_of(name) == HOST_DOMAIN for name in names)


def unchanged(before: Observation, after: Observation) -> Iterator[str]:
    """Addresses that only `after` has probed are not compared."""
    further = after.addresses - before.addresses
    compared = {fact for fact in after.facts if not {address_for(fact.subject), address_for(fact.object)} & further}
    known = {fact for fact in before.facts if not {address_for(fact.subject), address_for(fact.object)} & further}
    return (f"nothing should have changed, but: {change}" for change in sorted(changes(known, compared)))


def as_announced(announced: set[Change], listed: set[Change]) -> Iterator[str]:
    yield from (f"only the dry run lists: {change}" for change in sorted(announced - listed))
    yield from (f"only the real run lists: {change}" for change in sorted(listed - announced))


def wider(fact: Fact) -> list[Fact]:
    """The grants that include this one."""
    if fact.kind != "send-as":
        return []
    patterns = {f"@{domain_of(fact.object)}", "*"} - {fact.object}
    return [fact._replace(object=pattern) for pattern in patterns if fact.object != "*"]


def catching(fact: Fact, *sides: set[Fact]) -> list[Fact]:
    """The same fact of the catch-all, if the address is no mailbox and leads where the catch-all does on both sides."""
    if fact.kind not in ("mail", "unread") or fact.subject == fact.object:
        return []

    def destinations(address: str) -> list[set[str]]:
        return [{known.object for known in side if known[:2] == ("mail", address)} for side in sides]

    catch_all = f"@{domain_of(fact.subject)}"
    return [fact._replace(subject=catch_all)] if destinations(fact.subject) == destinations(catch_all) else []


def as_listed(before: set[Fact], after: set[Fact], renames: dict[str, str], listed: set[Change]) -> Iterator[str]:
    # An archive rule may go on naming the old address.
    before, after = ({renamed(fact, renames) for fact in side} for side in (before, after))
    listed = {change._replace(fact=renamed(change.fact, renames)) for change in listed}
    observed = changes(before, after)

    for change in sorted(observed - listed):
        covering = wider(change.fact) + catching(change.fact, before, after)
        if not any(Change(change.change, fact) in listed for fact in covering):
            yield f"observed, but not listed: {change}"

    for change in sorted(listed - observed):
        # An address that a wider grant covers anyway shows no change.
        side = before if change.change == "begins" else after
        is_covered = change.fact in before & after and any(grant in side for grant in wider(change.fact))
        if not is_covered:
            yield f"listed, but not observed: {change}"


def inherits_nothing(before: set[Fact], after: set[Fact], newcomer: str, firm: Firm) -> Iterator[str]:
    """`account add` lists nothing, so a namesake may get only what any new account gets."""
    person = person_of(newcomer)
    public = {
        (person_of(share.owner), f"{share.kind} {share.name}") for share in firm.shares if share.guest == "anyone"
    }
    # For a script of another tenant, the address is as good as an outside one.
    strangers = {person_of(other) for other in set(firm.people()) - {newcomer, *firm.colleagues(newcomer)}}
    redirecting = {person_of(owner) for owner, target in firm.redirects.items() if person_of(target) == person}
    redirecting &= strangers
    redirected = {fact.subject for fact in after if fact.kind == "mail" and person_of(fact.object) in redirecting}

    def is_expected(kind: str, subject: str, object_: str) -> bool:
        owner, _, collection = object_.partition(" ")
        match kind:
            case "mail":
                return object_ == newcomer and (person_of(subject) == person or subject in redirected)
            case "reads":
                return subject == newcomer and (person_of(owner), collection) in public
            case "send-as":
                return subject == newcomer and person_of(object_) == person
        return kind in ("login", "archive")

    return (f"a namesake inherits: {' '.join(fact)}" for fact in sorted(after - before) if not is_expected(*fact))
