"""A private Postfix, run from the unpacked package: its tables and its queue."""

import shutil
import subprocess
from contextlib import ExitStack
from pathlib import Path
from string import Template

import copies
import postfix_routes
import rules
from names import real, tag_in
from processes import greets, listens, server, wait_for
from scenario import ALIAS_DOMAIN, DOMAIN

QUEUES = ("incoming", "active", "deferred", "defer", "bounce", "trace", "flush", "hold", "corrupt")


def alias_table(site):
    for account in site.accounts:
        # An account must be its own alias, or the catch-all takes its mail.
        own = (account.address,) if account.keeps_copy or not account.forward else ()
        yield account.address, own + account.forward
        yield from rules.forwards_without_detail(account)
    yield from ((alias.address, alias.targets) for alias in site.aliases)
    if site.has_alias_domain:
        yield from ((address.replace(DOMAIN, ALIAS_DOMAIN), (address,)) for address in site.addresses())
    if site.catch_all:
        yield from ((f"@{domain}", (site.catch_all,)) for domain in (DOMAIN, ALIAS_DOMAIN))


def records(data):
    """The types and values in a queue file. A length has seven bits in each byte, the lowest first."""
    at = 0
    while at < len(data):
        kind, length, shift = chr(data[at]), 0, 0
        while True:
            at += 1
            length |= (data[at] & 0x7F) << shift
            shift += 7
            if data[at] < 0x80:
                break
        yield kind, data[at + 1 : at + 1 + length]
        at += 1 + length


class Postfix:
    def __init__(self, stack, directory, root, values, hops):
        self.hops, self.running = hops, stack.enter_context(ExitStack())
        self.ports = [values[name] for name in ("SMTP", "SUBMISSION", "SIEVE")]
        self.directory, self.root, self.spool = directory, root, directory / "spool"
        self.environment = {"MAIL_CONFIG": str(directory), "LD_LIBRARY_PATH": str(root / "usr/lib/postfix")}
        for folder in (directory / "data", *(self.spool / name for name in (*QUEUES, "private", "public", "pid"))):
            folder.mkdir(parents=True)
            shutil.chown(folder, "daemon")
        for name in ("main.cf", "master.cf"):
            template = Template(Path(__file__).with_name(name).read_text())
            text = template.substitute(values, DIRECTORY=directory, ROOT=root, UNLISTED=rules.UNLISTED_RECIPIENTS)
            (directory / name).write_text(text)
        (directory / "domains").write_text("/^s[0-9]+\\.example\\.(org|com)$/ local\n")
        (directory / "local-recipients").write_text("/@s[0-9]+\\.example\\.(org|com)$/ reject_unlisted_recipient\n")
        (directory / "canonical").write_text(rules.PLUS_FOLDERS)
        self.configure({})
        self.restart()

    def restart(self):
        log = self.directory / "log"
        self.running.close()
        wait_for("the end of Postfix", lambda: not any(map(listens, self.ports)), log)
        self.running.enter_context(server([self.root / "usr/lib/postfix/sbin/master"], log, self.environment))
        wait_for("Postfix", lambda: greets(self.ports[0]), log)

    def configure(self, sites):
        """Replaces the sites. Most of Postfix's processes notice the new tables before their next client."""
        tables = {name: [] for name in ("aliases", "mailboxes", *postfix_routes.TABLES)}
        for number, site in sites.items():
            aliases = rules.with_routed_addresses(site, alias_table(site))
            tables["aliases"] += [real(f"{key} {', '.join(targets)}\n", number) for key, targets in aliases]
            tables["mailboxes"] += [real(f"{account.address} ok\n", number) for account in site.accounts]
            for name, key, value in postfix_routes.entries(site, self.hops):
                tables[name].append(real(f"{key} {value}\n", number))
        for name, lines in tables.items():
            (self.directory / name).write_text("".join(dict.fromkeys(lines)))
            # Postfix would overlook a change in place within one second.
            (self.directory / f"{name}.db").unlink(missing_ok=True)
        paths = [f"hash:{self.directory / name}" for name in tables]
        subprocess.run([self.root / "usr/sbin/postmap", *paths], env=self.environment, check=True)
        # trivial-rewrite would go on routing by the old tables for some seconds.
        if any(site.routes for site in sites.values()):
            self.restart()

    def is_quiet(self):
        return not any(any((self.spool / name).iterdir()) for name in ("incoming", "active"))

    def take_deferred(self):
        for path in list((self.spool / "deferred").iterdir()):
            data = path.read_bytes()
            path.unlink()
            tag = tag_in(data.decode("latin-1"))
            yield from (copies.waiting(tag, value.decode()) for kind, value in records(data) if kind == "R")
