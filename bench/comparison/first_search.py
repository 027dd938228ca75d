"""Kills the one of three nodes that has indexed an account, and times searches of it through another: before, first
after the failover, right after that, and at rest. Each pair has a new account. Fails if the answers differ.

The time in which the other nodes notice the death is left out.
"""

import json
import time
from contextlib import suppress

import columns
import linked
from clients import Imap
from columns import positive
from harness.waiting import wait_for
from linked import LinkedCluster
from mix import Message, Mix
from table import Table, progress

NODES = 3
# The others have given up on a dead node by then, whether it led the shard or not.
NOTICED_S = 3


def indexed(cluster: LinkedCluster) -> list[int]:
    """The messages in each node's index, as of its last commit."""
    counts = [0] * NODES
    for node in range(NODES):
        for meta in cluster.directory.glob(f"n{node}/search/*/meta.json"):
            counts[node] += sum(segment["max_doc"] for segment in json.loads(meta.read_text())["segments"])
    return counts


def can_read(inbox: Imap) -> bool:
    with suppress(RuntimeError):
        return inbox.count() > 0
    return False


def fail_over(cluster: LinkedCluster, user: int, messages: list[Message], word: str) -> dict[str, float]:
    before = indexed(cluster)
    cluster.fill(0, user, messages)

    def indexers() -> list[int]:
        return [node for node, count in enumerate(indexed(cluster)) if count - before[node] >= len(messages)]

    wait_for("an index of the account", lambda: bool(indexers()))
    cluster.rest()
    victim, answers = indexers()[0], []
    figures: dict[str, float] = {"nodes that had indexed the account": len(indexers())}
    with cluster.imap_at((victim + 1) % NODES, user) as inbox:

        def search(when: str) -> None:
            start = time.perf_counter()
            answers.append(inbox.search("TEXT", word))
            figures[f"search {when}, ms"] = (time.perf_counter() - start) * 1000

        inbox.select()
        search("before")
        cluster.kill(victim)
        # `rest` measures the failover itself.
        time.sleep(NOTICED_S)
        wait_for("a new leader", lambda: can_read(inbox), 0.05)
        search("first after the failover")
        search("right after that")
        cluster.rest()
        search("at rest")
    if any(answer != answers[0] for answer in answers):
        raise RuntimeError(f"searches for {word} find {[len(answer) for answer in answers]} messages")
    return figures


def main() -> None:
    parser = linked.new_parser("first-search", __doc__, pairs=3)
    columns.add_corpus(parser)
    parser.add_argument("--messages", type=positive, default=1000, help="of real sizes, in each account")
    options = parser.parse_args()
    columns.check_corpus(parser, options.corpus)
    mix = Mix(options.corpus, 1)
    words = mix.vocabulary().rare
    with linked.running(options, NODES, options.pairs) as [cluster]:
        table = Table([cluster.name])
        for user in range(options.pairs):
            for node in set(range(NODES)) - set(cluster.living()):
                cluster.restart(node)
                cluster.settle()
            figures = fail_over(cluster, user, mix.take(options.messages), words[user % len(words)])
            progress(f"pair {user + 1}", figures)
            table.add(cluster.name, figures)
        table.print()


if __name__ == "__main__":
    main()
