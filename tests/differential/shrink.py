"""Takes parts away from a failing site and case for as long as it fails in the same way."""

from dataclasses import replace

from batch import Trial
from scenario import ALIAS_DOMAIN, DOMAIN, OUTSIDE_SENDER, SUBMITTER

# Candidates that run in one batch.
WIDTH = 4


def without_each(items):
    return [items[:index] + items[index + 1 :] for index in range(len(items))]


def with_each(items, smaller):
    return [(*items[:at], new, *items[at + 1 :]) for at, item in enumerate(items) for new in smaller(item)]


def smaller_cases(case):
    yield from (replace(case, quirks=quirks) for quirks in without_each(case.quirks))
    yield from (replace(case, recipients=recipients) for recipients in without_each(case.recipients) if recipients)
    if (case.service, case.sender) != ("smtp", OUTSIDE_SENDER) and not case.quirks:
        yield replace(case, service="smtp", sender=OUTSIDE_SENDER)


def smaller_rules(rule):
    yield from (replace(rule, actions=actions) for actions in without_each(rule.actions) if actions)
    # A vacation rule needs its test; see `generate.rule_of`.
    if rule.test != "true" and not rule.actions[0].startswith("vacation"):
        yield replace(rule, test="true")


def smaller_accounts(account):
    if account.quota:
        yield replace(account, quota=None)
    yield from (replace(account, forward=forward) for forward in without_each(account.forward))
    for rules in without_each(account.rules) + with_each(account.rules, smaller_rules):
        yield replace(account, rules=rules)


def smaller_aliases(alias):
    return [replace(alias, targets=targets) for targets in without_each(alias.targets) if targets]


def smaller_sites(site, case):
    # Without its route, a member in the local domain would be unknown.
    members = [target for alias in site.aliases for target in alias.targets]
    members += [target for account in site.accounts for target in account.forward]
    needed = {site.recipient_route(to) for to in members if to.endswith(f"@{DOMAIN}") and to not in site.addresses()}
    yield from (replace(site, routes=rest) for rest in without_each(site.routes) if needed - {None} <= set(rest))
    if site.catch_all:
        yield replace(site, catch_all=None)
    if site.has_alias_domain and not any(address.endswith(ALIAS_DOMAIN) for address in case.recipients):
        yield replace(site, has_alias_domain=False)
    yield from (replace(site, aliases=aliases) for aliases in with_each(site.aliases, smaller_aliases))
    yield from (replace(site, accounts=accounts) for accounts in with_each(site.accounts, smaller_accounts))


def pruned(site, case):
    """Without the accounts and aliases that nothing names."""
    named, waiting = set(), [SUBMITTER, *case.recipients, *filter(None, [site.catch_all])]
    waiting += [route.action for route in site.routes if route.kind == "archive"]
    while waiting:
        if (address := site.plain(waiting.pop())) not in named:
            named.add(address)
            waiting += [target for alias in site.aliases if alias.address == address for target in alias.targets]
            if account := site.account(address):
                waiting += [*account.forward, *account.redirects()]
    accounts, aliases = (tuple(e for e in entries if e.address in named) for entries in (site.accounts, site.aliases))
    return replace(site, accounts=accounts, aliases=aliases)


def candidates(trial):
    site, case = trial.site, trial.case
    pairs = [(site, case), *((site, other) for other in smaller_cases(case))]
    pairs += [(other, case) for other in smaller_sites(site, case)]
    pairs = dict.fromkeys((pruned(*pair), pair[1]) for pair in pairs)
    return [Trial(trial.seed, *pair) for pair in pairs if pair != (site, case)]


def shrink(trial, run):
    kind, position, has_shrunk = trial.differences[0].kind, 0, False
    while True:
        chunk = candidates(trial)[position : position + WIDTH]
        if not chunk:
            if not has_shrunk:
                return trial
            position, has_shrunk = 0, False
            continue
        run(chunk)
        failing = [other for other in chunk if any(difference.kind == kind for difference in other.differences)]
        # Go on at the same position: what came before it has just been tried.
        position += chunk.index(failing[0]) if failing else WIDTH
        if failing:
            trial, has_shrunk = failing[0], True
