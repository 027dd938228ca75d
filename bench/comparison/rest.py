"""Measures three idle nodes, then kills one at a time and delivers to the accounts that it led. With --old, exits with
1 unless CPU time and traffic are at most a third of that binary's, and failover is as fast.

The bounds are for an --old release without idle groups, and failover may take 1.15 times as long. The idle periods of
both binaries are measured at the same time.
"""

import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from statistics import mean, median

import linked
from bars import Bars
from clients import Smtp
from columns import positive
from harness.waiting import TIMEOUT_S
from linked import LinkedCluster, small
from servers import concurrently
from table import Table, progress

NODES, USERS = 3, 20
CPU, TRAFFIC = "idle node, % of a core", "idle node, kB sent per second"
FAILOVER, SLOWEST = "failover of the median account, ms", "failover of the slowest account, ms"
IDLE_SHARE_MAX = 1 / 3
# Election timeouts are random, so equal binaries differ by this much.
FAILOVER_RATIO_MAX = 1.15
# After the last `status`, so that groups have gone quiet.
QUIET_S = 3
RETRY_S = 0.02
# The jobs of a new cluster have ended by then, such as its looks for accounts to index (INDEX_LOOKS).
STARTUP_S = 25
DAY_S = 86_400


def counters(cluster: LinkedCluster) -> tuple[float, ...]:
    return time.monotonic(), cluster.cpu_s(), *cluster.links.totals()


def idle(clusters: list[LinkedCluster], seconds: int, table: Table) -> None:
    """One period serves all clusters, so that they meet the same noise."""
    before = [counters(cluster) for cluster in clusters]
    time.sleep(seconds)
    for cluster, earlier in zip(clusters, before):
        elapsed_s, *used = (now - then for now, then in zip(counters(cluster), earlier))
        cpu_s, sent, packets = (amount / elapsed_s / NODES for amount in used)
        figures = {CPU: cpu_s * 100, TRAFFIC: sent / 1000, "idle node, packets sent per second": packets}
        figures["idle node, CPU minutes per day"] = cpu_s * DAY_S / 60
        figures["idle node, GB sent per day"] = sent * DAY_S / 1e9
        progress(cluster.name, figures)
        table.add(cluster.name, figures)


def accepted_at(cluster: LinkedCluster, node: int, user: int, smtp: Smtp) -> float:
    """Tries again at once after a refusal, in a new session."""
    deadline = time.monotonic() + TIMEOUT_S
    with ExitStack() as cleanup:
        while True:
            try:
                smtp.deliver(small(user))
            except RuntimeError:
                if time.monotonic() > deadline:
                    raise
                cleanup.close()
                time.sleep(RETRY_S)
                smtp = cleanup.enter_context(cluster.smtp_at(node))
            else:
                return time.monotonic()


def fail_over(cluster: LinkedCluster, table: Table) -> int:
    """Returns the node that it has killed: the one that led the most accounts."""
    leaders = [place.leader for place in cluster.places()]
    [(victim, _)] = Counter(leaders).most_common(1)
    users = [user for user, leader in enumerate(leaders) if leader == victim]
    node = (victim + 1) % len(cluster.ports["smtp"])
    with ExitStack() as cleanup, ThreadPoolExecutor(len(users)) as pool:
        sessions = [cleanup.enter_context(cluster.smtp_at(node)) for _ in users]
        time.sleep(QUIET_S)
        start = time.monotonic()
        cluster.kill(victim)
        ends = pool.map(lambda user, smtp: accepted_at(cluster, node, user, smtp), users, sessions)
        times_ms = [(end - start) * 1000 for end in ends]
    figures = {FAILOVER: median(times_ms), SLOWEST: max(times_ms)}
    progress(cluster.name, figures)
    table.add(cluster.name, figures)
    return victim


def judge(table: Table) -> int:
    bars, (old, new) = Bars(), table.columns
    for row in (CPU, TRAFFIC):
        bars.at_most(f"{new}/{old}, {row}", median(table.ratios(row, new, old)), IDLE_SHARE_MAX)
        # A median leaves out rare work.
        whole = mean(table.rows[row][new]) / mean(table.rows[row][old])
        bars.at_most(f"{new}/{old}, {row}, mean of all periods", whole, IDLE_SHARE_MAX)
    bars.at_most(f"{new}/{old}, {FAILOVER}", median(table.ratios(FAILOVER, new, old)), FAILOVER_RATIO_MAX)
    return bars.report()


def main() -> int:
    parser = linked.new_parser("rest", __doc__, pairs=5, has_old=True)
    parser.add_argument("--seconds", type=positive, default=12, help="of an idle period")
    options = parser.parse_args()
    with linked.running(options, NODES, USERS) as clusters:
        table = Table([cluster.name for cluster in clusters])
        concurrently(lambda cluster: cluster.deliver([small(user) for user in range(USERS)]), clusters)
        concurrently(LinkedCluster.rest, clusters)
        time.sleep(STARTUP_S)
        for _ in range(options.pairs):
            idle(clusters, options.seconds, table)
        for pair in range(options.pairs):
            victims = {cluster: fail_over(cluster, table) for cluster in (clusters[::-1] if pair % 2 else clusters)}
            if pair + 1 < options.pairs:
                for cluster, victim in victims.items():
                    cluster.restart(victim)
                concurrently(LinkedCluster.settle, clusters)
    table.print()
    return judge(table) if options.old else 0


if __name__ == "__main__":
    sys.exit(main())
