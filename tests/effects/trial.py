"""Plays one seed: sets its firm up, and runs each operation between observations."""

import json
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import Executor
from random import Random

import access
import judge
from facts import Observation
from firm import generate
from observer import addresses_of, observe
from operations import Administrator, Operation
from server import PASSWORD, Server
from users import log_in


class Trial:
    def __init__(self, server: Server, seed: int, pool: Executor, counts: Counter[str]) -> None:
        """`counts` gets the commands that ran and the kinds of effects that they listed."""
        self.server, self.pool, self.counts = server, pool, counts
        random = Random(seed)
        self.firm, self.administrator = generate(random), Administrator(server, random)
        # The firm and the steps so far.
        self.story = self.firm.describe()

        server.set_up(self.firm)
        self.last = observe(server, addresses_of(self.firm), set(), pool)

    def observe(self, operation: Operation) -> Observation:
        addresses = self.last.addresses | addresses_of(operation.after)
        absent = set(self.firm.accounts) ^ set(operation.after.accounts)
        self.last = observe(self.server, addresses, absent, self.pool)
        return self.last

    def step(self) -> Iterator[str]:
        """Yields the differences."""
        enabled = {fact.subject for fact in self.last.facts if fact.kind == "login"}
        disabled = [account for account in self.firm.accounts if account not in enabled]
        operation = self.administrator.choose(self.firm, disabled)
        self.story.append(f"$ mailnode {' '.join(operation.arguments)}")
        yield from self.run_with_effects(operation) if operation.lists_effects() else self.add_namesake(operation)

    def run(self, operation: Operation, *flags: str) -> dict | None:
        """The reply, unless the command is refused."""
        done = self.server.node.run(*operation.arguments, *flags, "--json")
        if done.returncode == 1:
            self.story.append(f"  refused{' as a dry run' if flags else ''}: {done.stderr.strip()}")
            return None
        if done.returncode:
            raise RuntimeError(f"exit code {done.returncode}: {done.stderr}")
        return json.loads(done.stdout)

    def finish(self, operation: Operation) -> Observation:
        if operation.created:
            self.server.node.cli("account", "password", operation.created, "--password-stdin", text=PASSWORD)
        after = self.observe(operation)
        self.firm = operation.after
        self.counts[operation.name()] += 1
        return after

    def run_with_effects(self, operation: Operation) -> Iterator[str]:
        earlier, announcement = self.last, self.run(operation, "--dry-run")
        before = self.observe(operation)
        yield from judge.unchanged(earlier, before)

        reply = self.run(operation)
        if (announcement is None) != (reply is None):
            yield "only one of the dry run and the real run is refused"
        if reply is None:
            self.counts["refused"] += 1
            yield from judge.unchanged(before, self.observe(operation))
            return

        if operation.created and (session := log_in(self.server, operation.created)):
            with session:
                yield f"{operation.created} returns with its old password"

        firm, listed, after = self.firm, judge.listed_in(reply), self.finish(operation)
        yield from access.after(operation, firm, before.facts, after.facts)
        self.counts.update(f"{change.fact.kind} {change.change}" for change in listed)
        if not reply["effects_complete"]:
            yield "the list is incomplete"
        if announcement:
            yield from judge.as_announced(judge.listed_in(announcement), listed)
        yield from judge.as_listed(before.facts, after.facts, operation.renames, listed)

    def add_namesake(self, operation: Operation) -> Iterator[str]:
        before = self.last
        done = self.server.node.run(*operation.arguments)
        if done.returncode == 1 and "former holder" in done.stderr:
            self.story.append(f"  refused: {done.stderr.strip()}")
            self.counts["refused"] += 1
            yield from judge.unchanged(before, self.observe(operation))
            return
        if done.returncode:
            raise RuntimeError(f"exit code {done.returncode}: {done.stderr}")

        yield from judge.inherits_nothing(before.facts, self.finish(operation).facts, operation.created, self.firm)
