"""Asserts that nobody keeps or gains access unless a flag asked for it. Each function yields violations, in words.

Unlike `judge`, it ignores what a command says about itself: a leak that is listed is still a leak.
"""

from collections.abc import Iterator

from facts import Fact, renamed
from firm import OUTSIDE, Firm, Share, person_of
from operations import Operation


def after(operation: Operation, firm: Firm, before: set[Fact], now: set[Fact]) -> Iterator[str]:
    """`firm` is the one before the operation."""
    before, now = ({renamed(fact, operation.renames) for fact in side} for side in (before, now))
    yield from reading(operation.after, now)
    yield from gains(operation, before, now)

    match operation.arguments:
        case ("account", "leave", account, *flags):
            yield from leaver(account, flags, firm, now)
        case ("account", "enable", account) if account in firm.answering and Fact("reply", account) in now:
            yield f"{account} is back, and still answers that it has left"
        case (_, "rename", *rest) if "--end-archiving" not in rest:
            yield from (f"a rename ends the archiving of {account}" for account in archived(before) - archived(now))


def reading(firm: Firm, facts: set[Fact]) -> Iterator[str]:
    """Whoever reads something of another has a share or a hand-over that is still in force."""
    for _, reader, thing in sorted(fact for fact in facts if fact.kind == "reads"):
        owner, kind, name = thing.split(" ", 2)
        shares = [it for it in firm.shares if (person_of(it.owner), it.kind, it.name) == (person_of(owner), kind, name)]
        is_handed_over = [owner, reader] in firm.hand_overs and kind != "address-book"
        if not is_handed_over and not any(covers(share, owner, reader, firm) for share in shares):
            yield f"{reader} has no reason to read {thing}"


def covers(share: Share, owner: str, reader: str, firm: Firm) -> bool:
    if share.guest == "anyone":
        return firm.are_neighbours(owner, reader)
    group = share.guest.removeprefix("group:")
    guests = [share.guest] if group == share.guest else firm.groups.get(group, [])
    return person_of(reader) in map(person_of, guests)


def gains(operation: Operation, before: set[Fact], now: set[Fact]) -> Iterator[str]:
    """Only enabling gives a role, and only the account that returns can log in anew."""
    enabled = operation.arguments[2] if operation.name() == "account enable" else None
    begun = now - before
    allowed = {"role": {enabled}, "login": {enabled, operation.created}}
    if operation.name() == "domain rename":
        # A domain's administrators get its new name too.
        old, new = operation.arguments[2:]
        begun -= {fact._replace(object=fact.object.replace(old, new)) for fact in before if fact.kind == "role"}

    for fact in sorted(begun):
        if fact.kind in allowed and fact.subject not in allowed[fact.kind]:
            yield f"nothing has asked for: {' '.join(fact)}"


def leaver(account: str, flags: list[str], firm: Firm, facts: set[Fact]) -> Iterator[str]:
    kept = {fact for fact in facts if fact.subject == account and fact.kind in ("login", "role", "reads", "send-as")}

    # Another account of the same person may still send there.
    is_alone = [person_of(other) for other in firm.accounts].count(person_of(account)) == 1
    if is_alone and "--keep-forwarding" not in flags:
        home = f"{person_of(account)}.home@{OUTSIDE}"
        kept |= {fact for fact in facts if fact.kind == "mail" and fact.object == home}
    return (f"a leaver keeps: {' '.join(fact)}" for fact in sorted(kept))


def archived(facts: set[Fact]) -> set[str]:
    return {fact.subject for fact in facts if fact.kind == "archive"}
