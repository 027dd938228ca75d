"""One node with a next hop and a backup of its own, in which a firm is set up."""

import base64
import json
from contextlib import ExitStack, closing
from http.client import HTTPResponse, HTTPSConnection
from pathlib import Path

from firm import OUTSIDE, Firm, Share
from harness.clients import TLS, Imap, Jmap
from harness.node import Node
from harness.resolver import Resolver
from harness.sink import Mail, Sink
from harness.waiting import TIMEOUT_S, wait_for

# Of every account, so that whoever could log in again is found.
PASSWORD = "correct horse battery"
# No rule of a firm names this domain.
HOST_DOMAIN = "host.example"
# An alias that leads outside.
EXIT = f"exit@{HOST_DOMAIN}"
MASKS = "https://www.fastmail.com/dev/maskedemail"
FLAGS = (
    *(f"--hostname=mail.{HOST_DOMAIN}", f"--domain={HOST_DOMAIN}"),
    *("--spam-filter=false", "--search-index=false", "--alert-to=none"),
)


class Https(HTTPSConnection):
    """Sends `credentials`, a header field, with each request."""

    def __init__(self, node: Node, credentials: dict[str, str]) -> None:
        super().__init__("127.0.0.1", node.ports["https"], timeout=TIMEOUT_S, context=TLS)
        self.credentials = credentials

    def ask(self, method: str, path: str, body: str = "", **headers: str) -> tuple[HTTPResponse, bytes]:
        fields = {name.replace("_", "-"): value for name, value in headers.items()}
        self.request(method, path, body.encode() or None, self.credentials | fields)
        response = self.getresponse()
        content = response.read()
        if response.status >= 500:
            raise RuntimeError(f"{method} {path}: {response.status} {content!r}")
        return response, content


def basic(account: str) -> dict[str, str]:
    return {"Authorization": "Basic " + base64.b64encode(f"{account}:{PASSWORD}".encode()).decode()}


class Server:
    def __init__(self, stack: ExitStack, binary: Path, directory: Path) -> None:
        self.directory, self.backup = directory, str(directory / "backup")
        # What has left the node.
        self.relayed: list[Mail] = []

        sink, resolver = stack.enter_context(Sink(self.relayed.append)), stack.enter_context(Resolver())
        outside = (f"--relay=127.0.0.1:{sink.server_address[1]}", f"--dns={resolver.address}")
        node = Node(binary, directory / "node", *FLAGS, *outside, environment={}, banner="Try next:")
        self.node = stack.enter_context(node)
        self.token = self.node.cli("api-token", "create", "test", "--role", "read-only").strip()

    def imap(self, account: str) -> Imap:
        return Imap(self.node.ports["imap"], account, PASSWORD, has_tls=False)

    def accounts(self) -> dict[int, str]:
        """The addresses by id, which is how DAV and the Maildir name an account."""
        return {account["id"]: account["address"] for account in self.node.listing("account", "list")}

    def set_up(self, firm: Firm) -> None:
        cli = self.node.cli
        # The firm's administrators are then the postmasters.
        cli("account", "remove", f"admin@{HOST_DOMAIN}")
        cli("undelete", f"admin@{HOST_DOMAIN}", "--purge", "--yes")
        cli("alias", "add", EXIT, f"exit@{OUTSIDE}")
        for domain, tenant in firm.tenants.items():
            cli("domain", "add", domain)
            if tenant:
                cli("domain", "tenant", domain, tenant)
        for alias, domain in firm.domain_aliases.items():
            cli("domain", "alias", alias, domain)

        for account in firm.accounts:
            cli("account", "add", account, "--password-stdin", text=PASSWORD)
        for command in firm.commands:
            cli(*command)
        for share in firm.shares:
            self.share(share)
        for owner, target in firm.redirects.items():
            script = self.directory / "main.sieve"
            script.write_text(f'require "copy"; redirect :copy "{target}";')
            cli("import", "sieve", owner, str(script))
        firm.addresses.update(self.create_mask(owner) for owner in firm.mask_owners)

        cli("backup", "set", self.backup)

    def share(self, share: Share) -> None:
        if share.kind != "folder":
            flags = ("--address-book",) if share.kind == "address-book" else ()
            self.node.cli("calendar", "share", share.owner, share.name, share.guest, "--rights", "read", *flags)
            return

        with self.imap(share.owner) as imap:
            if not imap.command(f'LIST "" {share.name}'):
                imap.command(f"CREATE {share.name}")
            imap.command(f"SETACL {share.name} {share.guest} lrs")

    def create_mask(self, owner: str) -> str:
        with closing(Jmap(self.node.ports["https"], owner, PASSWORD)) as jmap:
            jmap.using.append(MASKS)
            created = jmap.call("MaskedEmail/set", create={"mask": {"state": "enabled", "emailPrefix": "shop"}})
            return created["created"]["mask"]["email"]

    def wait_until_delivered(self) -> None:
        with closing(Https(self.node, {"Authorization": f"Bearer {self.token}"})) as api:

            def is_empty() -> bool:
                page = json.loads(api.ask("GET", "/api/v1/queue")[1])
                return not (page["items"] or page["missing_shards"] or page["next"])

            # The shards are not read atomically, so one look can miss mail that moves between them.
            wait_for("an empty queue", lambda: all(is_empty() for _ in range(3)), 0.05, log=self.node.log)

    def panics(self) -> list[str]:
        return [line for line in self.node.log.read_text().splitlines() if "panicked at" in line]
