"""What is tested: one or three nodes with a relay of their own. Connections go to each node in turn."""

import base64
import hashlib
import itertools
import json
import time
from contextlib import contextmanager
from functools import partial
from urllib.parse import quote

import copies
import dialogue
import message
from harness.resolver import MX, Empty, Resolver
from mailnode import Node
from names import PASSWORD, real, tag_in
from processes import wait_for, wait_until_settled
from relay import Hops
from scenario import ALIAS_DOMAIN, DOMAIN, FOLDERS, PROXY, RELAY, SUBMITTER

# An imported hash and an app password spare the slow hashing of a real password.
HASH = "{SHA256}" + base64.b64encode(hashlib.sha256(PASSWORD.encode()).digest()).decode()
# A full mailbox gets one message at the start.
MESSAGE_LIMITS = {"roomy": 100_000, "full": 1}
# Seconds. The node's shortest timeouts, for DNS and a PROXY header, and how long it avoids a hop after a callout's.
STALL, STALL_REMEMBERED = 5, 30


def no_name(_name, kind):
    """Questions for MX fail, so mail without a next hop stays in the queue."""
    return Empty.SERVFAIL if kind == MX else Empty.NXDOMAIN


def is_deferred(item, has_routes):
    """Mail waits for a full mailbox, or with routes for a hop that is down or has no MX record."""
    pending = [recipient for recipient in item["recipients"] if recipient["state"] == "pending"]
    reasons = [recipient["said"] for recipient in pending]
    # 4.3.0 is the node's own trouble, after which it tries again soon.
    is_lasting = [said and "4.3.0" not in said if has_routes else "4.2.2" in said for said in reasons]
    return not item["trying"] and pending and all(is_lasting)


class Cluster:
    def __init__(self, stack, directory, binary, size, pool):
        self.hops, self.pool, self.passwords = Hops(stack, directory / "node.sock"), pool, {}
        options = [f"--dns={stack.enter_context(Resolver(no_name)).address}", f"--proxy-protocol-from={PROXY}/32"]
        first = stack.enter_context(Node(binary, directory / "node1", options))
        self.token = first.cli("api-token", "create", "test", "--role", "admin").strip()
        self.nodes = [first]
        for number in range(2, size + 1):
            invitation = json.loads(first.cli("token", "create", "--json"))
            join = ["--join", invitation["address"], "--token", invitation["token"]]
            self.nodes.append(stack.enter_context(Node(binary, directory / f"node{number}", options + join)))
        self.turns, self.has_stalled = itertools.cycle(self.nodes), False
        if size > 1:
            wait_for("three replicas", lambda: self.api("GET", "/status")["health"]["can_lose"] == 1)

    def api(self, method, path, body=None):
        return next(self.turns).https(method, f"/api/v1{path}", f"Bearer {self.token}", body)

    @contextmanager
    def watch_for_stall(self):
        began = time.monotonic()
        yield
        if time.monotonic() - began >= STALL:
            self.has_stalled = True

    def login(self, number, address):
        return real(address, number), self.passwords[number, address]

    def set_settings(self, sites):
        """Replaces the settings by the routes of all these sites, and the other settings of the last."""
        values = {"relay": [RELAY], "route": []}
        for number, site in sites.items():
            values["route"] += [real(str(route), number) for route in site.routes]
            values |= {name: [real(item, number) for item in items] for name, items in site.settings}
        values = {name: [self.hops.for_mailnode(item) for item in items] for name, items in values.items()}
        self.api("PATCH", "/settings", {"values": values, "confirmed": True})

        def in_force():
            return str([item["value"] for item in self.api("GET", "/settings")["items"] if item["name"] in values])

        wait_for("the settings on all nodes", lambda: len({in_force() for _ in self.nodes}) == 1)

    def configure(self, number, site):
        """Returns the refusals of scripts."""

        def api(method, path, **body):
            return self.api(method, real(path, number), json.loads(real(json.dumps(body), number)))

        api("POST", "/domains", name=DOMAIN)
        if site.has_alias_domain:
            api("POST", "/domains", name=ALIAS_DOMAIN)
            api("PUT", f"/domains/{ALIAS_DOMAIN}/alias-of", target=DOMAIN)
        api("POST", "/account-batches", accounts=[{"address": entry.address, "hash": HASH} for entry in site.accounts])
        for alias in site.aliases:
            api("PUT", f"/aliases/{alias.address}", targets=alias.targets)
        if site.catch_all:
            api("PUT", f"/domains/{DOMAIN}/catch-all", target=site.catch_all)
        return [refusal for account in site.accounts if (refusal := self.configure_account(number, account, api))]

    def create_login(self, number, address):
        path = real(f"/accounts/{address}/app-passwords", number)
        self.passwords[number, address] = self.api("POST", path, {"name": "test"})["password"]
        return self.login(number, address)

    def configure_account(self, number, account, api):
        address, login = account.address, self.create_login(number, account.address)
        with next(self.turns).imap(login) as client:
            for folder in FOLDERS:
                client.create(folder)
            if account.quota == "full":
                client.append("INBOX", None, None, b"Subject: filler\r\n\r\nOld mail\r\n")
        refusal = account.rules and next(self.turns).put_script(login, real(account.script(), number))
        if account.forward:
            api("PUT", f"/accounts/{address}/forward", targets=account.forward, keeps_copy=account.keeps_copy)
        if account.send_as:
            api("POST", f"/accounts/{address}/send-as", senders=account.send_as)
        if account.quota:
            api("PUT", f"/quotas/{address}", messages=MESSAGE_LIMITS[account.quota])
        return refusal and f"{address}: {refusal}"

    def send(self, number, tag, case):
        node, translate, login = next(self.turns), partial(real, site=number, tag=tag), self.login(number, SUBMITTER)
        if case.service != "jmap":
            with self.watch_for_stall():
                return dialogue.send(node.ports[case.service], case, translate, login[1])
        data = translate(message.text_of(case)).encode("latin-1")
        refusal = node.submit_by_jmap(login, map(translate, case.recipients), data)
        return [dialogue.Verdict("the data", f"550 {refusal}" if refusal else "250 Ok")] * len(case.recipients)

    def queue(self):
        cursor = ""
        while cursor is not None:
            page = self.api("GET", "/queue?limit=100" + (cursor and f"&cursor={quote(cursor)}"))
            yield from page["items"]
            # What a shard without a leader holds is unknown, so it counts as moving.
            yield from ({"trying": True, "recipients": []} for _ in page["missing_shards"])
            cursor = page["next"]

    def trace(self, about):
        return self.api("GET", f"/trace?about={quote(about)}")["events"]

    def take_deferred(self, item):
        tag = tag_in(json.dumps(self.api("GET", f"/queue/{item['id']}")))
        self.api("DELETE", f"/queue/{item['id']}")
        return [copies.waiting(tag, entry["address"]) for entry in item["recipients"] if entry["state"] == "pending"]

    def collect(self, sites):
        """Waits until nothing moves, and returns every tag and copy."""
        has_routes = any(site.routes or site.settings for site in sites.values())
        wait_until_settled("mailnode's queue", lambda: all(is_deferred(item, has_routes) for item in self.queue()))
        logins = [self.login(number, account.address) for number, site in sites.items() for account in site.accounts]
        stored = self.pool.map(lambda login: list(next(self.turns).read(login)), logins)
        deferred = self.pool.map(self.take_deferred, list(self.queue()))
        return [*itertools.chain(*stored, *deferred), *self.hops.take()]

    def panics(self):
        return [line for node in self.nodes for line in node.log.read_text().splitlines() if "panicked at" in line]
