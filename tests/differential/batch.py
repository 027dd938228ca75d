"""Runs cases of several sites at once, because waiting for the queues takes as long for one as for many."""

from collections import defaultdict
from dataclasses import dataclass, field

import names
from compare import Difference
from scenario import Case, Site


@dataclass
class Trial:
    seed: int
    site: Site
    case: Case
    differences: list[Difference] = field(default_factory=list)


def by_tag(found):
    copies = defaultdict(list)
    for tag, copy in found:
        copies[tag].append(copy)
    return copies


def run(trials, cluster, judge, pool):
    """Fills in the differences. `judge.send` returns a function that finds them in the copies of both sides."""
    numbers = {site: names.fresh() for site in dict.fromkeys(trial.site for trial in trials)}
    sites = {number: site for site, number in numbers.items()}
    cluster.set_settings(sites)
    refusals = pool.map(cluster.configure, sites, sites.values())
    judge.configure(sites)
    refusals = dict(zip(sites.values(), refusals, strict=True))
    for trial in trials:
        trial.differences = [Difference("script refused", refusal) for refusal in refusals[trial.site]]
    ready = [trial for trial in trials if not trial.differences]
    checks = list(pool.map(lambda trial: judge.send(numbers[trial.site], trial.site, trial.case), ready))
    actual, expected = by_tag(cluster.collect(sites)), by_tag(judge.collect(sites))
    for trial, differences in zip(ready, pool.map(lambda check: check(actual, expected), checks), strict=True):
        trial.differences = differences
    # Only a full mailbox has mail that belongs to no case: its filler, and a warning.
    full = {account.address for site in numbers for account in site.accounts if account.quota == "full"}
    strays = [copy for copy in actual[None] if copy.owner not in full or copy.folder != "INBOX"]
    trials[0].differences += [Difference("of no case in this batch", str(copy)) for copy in strays]


def run_by_site(trials, **arguments):
    """For sites whose settings would affect each other."""
    for site in dict.fromkeys(trial.site for trial in trials):
        run([trial for trial in trials if trial.site == site], **arguments)
