#!/usr/bin/env python3
"""Prints the interfaces of a mailnode binary, one per line, as found from outside with one node on loopback.

    tests/released/interfaces.py BINARY [VERSION]

With a version, it instead appends the new ones to interfaces.txt, as those of that release. tests/tests/released.rs
checks that the built binary still has every line of that list.
Commands, flags, settings, variables, listeners and metrics are discovered. Routes and the steps that fill JSON output
are listed below: extend them before a release. A binary that lacks one just gets no line for it.
"""

import base64
import http.client
import imaplib
import json
import os
import re
import smtplib
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from harness.clients import TLS
from harness.node import Node
from harness.resolver import Empty, Resolver

Command = tuple[str, ...]

RELEASED = Path(__file__).with_name("interfaces.txt")
ANN = "ann@example.org"
PASSWORD = "first of all"
MESSAGE = b"From: bob@example.net\r\nSubject: hello\r\nMessage-ID: <1@example.net>\r\n\r\nworld\r\n"
EVENT = "BEGIN:VCALENDAR\nBEGIN:VEVENT\nUID:{uid}\nDTSTART:20260101T090000Z\nEND:VEVENT\nEND:VCALENDAR\n"
LOGO = base64.b64decode(
    "iVBORw0KGgoAAAANSUhEUgAAAAMAAAACCAIAAAASFvFNAAAAEElEQVR42mNsYIACJhiDAQAJvACESWjS7AAAAABJRU5ErkJggg=="
)
BASIC = "Basic " + base64.b64encode(f"{ANN}:{PASSWORD}".encode()).decode()
# An address of this process alone, and standard ports between the privileged and the ephemeral ones.
HOST = f"127.99.{os.getpid() >> 8 & 255}.{os.getpid() & 255}"
PORT_OFFSET = 21_000
CLOSED_PORT = "127.0.0.1:9"
TIMEOUT_SECONDS = 120
LAST_LOGIN_SECONDS_MAX = 30
EXIT_USAGE = 2
# Each setting accepts one of these.
VALUES = ['"a.example"', "true", "30", '"127.0.0.1:9"', '"127.0.0.1"', '"5d"', '"json"', '"127.0.0.0/8"']
VALUES += ['"a@a.example"', '"a.example=127.0.0.1:9"', '"127.0.0.1:9=file"', '"MN1.a.b.c"', '"https://a.example"']
VALUES += ['"127.0.0.1:9=none"']

ROUTES = """
/healthz /readyz /metrics /login /login/passkey /logout /contacts.vcf /mbox/scan /mail/config-v1.1.xml
/.well-known/jmap /.well-known/mta-sts.txt /.well-known/autoconfig/mail/config-v1.1.xml
/jmap/session /jmap/api /jmap/upload/X /jmap/download/X/X/X /jmap/events /jmap/ws
/account /account/password /account/preferences /account/app-passwords /account/app-passwords/X /account/sessions/X
/account/deleted /account/second-factor /account/passkeys /account/passkeys/offer /account/passkeys/X
/password-link/check /password-link/redeem /mail/servers.json /mail/profile.mobileconfig /account/spam
/account/spam/senders/X
/autodiscover/autodiscover.xml /.well-known/acme-challenge/X /account/openings /api/v1/openapi.json
/import/X /export/X/X/X /message/X/X /message/X/X/attachments.zip /message/X/X/unsubscribe
/login/sso /login/sso/callback /account/spam/digest /junk/X /jmap/calendar/X/X
/.well-known/caldav /.well-known/carddav /dav /dav/ /dav/X /dav/published/X/X
/jmap/api/ /simplelogin/api/alias/random/new /logo/X
"""

# Command lines in order, with `< text` for standard input. Those that succeed are recorded, with their JSON fields.
PREPARATION = [
    f"account add {ANN} --password-stdin < {PASSWORD}",
    "domain add example.com",
    f"catch-all example.com {ANN}",
    f"alias add sales@example.org {ANN}",
    "alias add out@example.org eve@example.net",
    f"app-password add {ANN} phone",
    f"group add staff {ANN}",
    f"quota set {ANN} 1G --messages 1000",
    "queue limit example.net --connections 2 --per-minute 60",
    "sieve global set shared script.sieve",
]
STEPS = [
    "status --json",
    "domain list --json",
    "account list --json",
    f"account send-as add {ANN} printer@example.org",
    f"account send-as list {ANN} --json",
    f"account show {ANN} --json",
    "account from-check --json",
    "alias list --json",
    "token create --valid 1d --json",
    "token list --json",
    "node list --json",
    "shard list --json",
    "shard rebalance --dry-run --json",
    "shard repair 1 --json",
    "queue list --json",
    "queue show QUEUED --json",
    "trace QUEUED --json",
    "queue limits --json",
    "queue retry QUEUED",
    "queue remove QUEUED --yes",
    "dns example.org --json",
    "domain dkim list example.org --json",
    "domain dkim rotate example.org --json",
    "group list --json",
    "quota list --json",
    f"quota show {ANN} --json",
    f"session list {ANN} --json",
    f"app-password list {ANN} --json",
    f"passkey list {ANN} --json",
    f"sieve errors {ANN} --json",
    "sieve global list --json",
    "reports list --json",
    "account import accounts.csv --json",
    f"import mbox {ANN} mail.mbox --json",
    f"import sieve {ANN} script.sieve --json",
    f"import contacts {ANN} contacts.vcf --json",
    f"import identities {ANN} identities.json --json",
    f"export {ANN} exported --json",
    f"import maildir {ANN} exported --dry-run --json",
    "verify --json",
    "undelete --retention --json",
    f"undelete {ANN} --list --json",
    f"undelete {ANN} --json",
    "backup set target",
    "backup now --json",
    "backup list --json",
    "backup verify --json",
    "backup prune --json",
    f"restore target --account {ANN} --json",
    "status --json",
    "backup off",
    "settings set message-size 25M",
    "settings list --json",
    "settings history --json",
    "settings diff settings.toml --json",
    "settings apply settings.toml",
    "certificate list --json",
    "alert list --json",
    "alert test --json",
    f"account forward {ANN} eve@example.net",
    f"account show {ANN} --json",
    f"account vacation {ANN} --text Away --json",
    f"account password-link {ANN} --json",
    "alias senders sales@example.org members accounts",
    "account add dave@example.org --password-stdin < secret",
    "account role dave@example.org domain-admin --domain example.org",
    "account show dave@example.org --json",
    "api-token create shop --role domain-admin --domain example.org --json",
    "api-token list --json",
    "api-token revoke shop",
    "audit --json",
    "account add bob@example.org --generate --admin",
    "account password bob@example.org --password-stdin < secret",
    "account password bob@example.org --generate",
    "alias add robert@example.org bob@example.org",
    "account remove bob@example.org",
    "undelete --list --json",
    "alias remove robert@example.org",
    "catch-all example.com --off",
    "domain remove example.com",
    "settings set spam-filter true",
    "spam learn --spam mail.mbox --json",
    "spam learn --all",
    "spam block example.net --json",
    "spam test junk.eml --json",
    "spam lists --json",
    "spam unlist example.net",
    "spam status --json",
    "spam forget --all --json --yes",
    "settings unset spam-filter",
    "completions bash",
    "man-pages pages",
    "summary --json",
    "status --jobs",
    "alert resume",
    "node zone mail berlin",
    "node list --json",
    "cluster set-aside --json",
    f"account retention {ANN} Trash 30d --json",
    "settings set folder-retention \\Trash=60d --json",
    f"account retention {ANN} --json",
    "settings unset folder-retention --json",
    f"import calendar {ANN} events.ics --json",
    f"import contacts {ANN} contacts.vcf --address-book Club --json",
    f"calendar share {ANN} calendar dave@example.org --rights read",
    f"calendar publish {ANN} calendar",
    f"calendar list {ANN} --json",
    f"import dav dave@example.org https://HTTPS --user {ANN} --insecure --json < {PASSWORD}",
    f"import imap dave@example.org IMAPS --user {ANN} --insecure --exclude Junk --json < {PASSWORD}",
    f"calendar unpublish {ANN} calendar",
    f"calendar unshare {ANN} calendar dave@example.org",
    f"undelete {ANN} --kind events --list --json",
    f"undelete {ANN} --kind events --json",
    f"undelete {ANN} --kind contacts --json",
    f"sieve list {ANN} --json",
    f"sieve deactivate {ANN}",
    f"spam rescue {ANN} JUNK --json",
    f"route add relay:dan@relay.example={CLOSED_PORT} from:spam.example=reject --json",
    "route list --json",
    "route explain dan@relay.example --json",
    "route remove from:spam.example --json",
    "domain add tenant.example",
    "domain tenant tenant.example customer --json",
    "domain cap tenant.example --accounts 5 --bytes 10G --json",
    "domain show example.org --json",
    f"auth add oidc --domain tenant.example --no-probe --issuer https://{CLOSED_PORT} --client-id mail --json < secret",
    "domain add a.example",
    f"auth add ldap --domain a.example --no-probe --url ldaps://{CLOSED_PORT} --base-dn dc=a --sync-interval 0 --json",
    "auth set ldap --group-prefix corp- --merge-group staff --no-probe --json",
    "auth list --json",
    "auth show oidc --json",
    "auth remove oidc --yes",
    "auth remove ldap --yes",
    "import postfix --dry-run --postconf postconf.txt --postconf-x postconf.txt --no-dovecot --root . --json",
    "spam allow example.net --json",
    "spam unlist example.net --json",
    f"account leave {ANN} --hand-to dave@example.org --reply Gone --json",
    f"account leave {ANN} --cancel-meetings --dry-run --json",
    f"account enable {ANN} --json",
    "domain brand --site --name Mail --color 0a7d55 --logo logo.png --json",
    "domain brand example.org --name Example --json",
    "domain directory example.org --off --json",
    "domain export example.org domain.json",
    "domain import domain.json --json",
    "domain add old.example",
    "account add amy@old.example --generate",
    "alias add all@old.example amy@old.example",
    "group add board amy@old.example dave@example.org --json",
    "domain rename old.example new.example --dry-run --json",
    "domain rename old.example new.example --json",
    "account rename amy@new.example amy@example.org --json",
    "group remove board dave@example.org --json",
    "account export exported.csv --domain example.org",
    "account remove amy@example.org --keep-references --dry-run --json",
    "account remove amy@example.org --json",
    "undelete bob@example.org --dry-run --json",
    "undelete bob@example.org --json",
    "domain alias a.example example.org --json",
    "domain remove a.example --json",
    "route add mx:*.mx.example=relay.example:25 tls:secure.example=verified closed@example.org=reject --json",
    "route explain dan@secure.example --json",
    "queue limit mx:*.mx.example --per-minute 60",
    "cluster lost-mail --json",
    "cluster lost-mail --remove --json",
    "settings set dnsbl allow.example:2-3=-2",
    "spam dns-lists show --json",
    "spam dns-lists test --json",
    "spam dns-lists on dnswl --json",
    "spam dns-lists off --json",
]
# Their exit codes are recorded.
FAILURES = [
    f"account add {ANN} --generate",
    "account add ann@unknown.example --generate",
    "account add nobody@example.org --password-stdin",
    "account password nobody@example.org --generate",
    "account remove nobody@example.org",
    "alias remove nobody@example.org",
    "domain remove example.org",
    "node drain nobody",
    "queue show 00000000000000000000000000000000",
    "status --data nowhere",
    "status --config nowhere.toml",
    "status --unknown",
]


class Binary:
    """Runs the binary in a directory of its own, without the caller's settings."""

    def __init__(self, path: str, directory: Path) -> None:
        self.path = os.path.abspath(path)
        self.directory = directory
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("MAILNODE_")}
        self.environment["MAILNODE_DATA"] = "data"

    def run(self, *arguments: str, stdin: str = "", **variables: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(
            [self.path, *arguments],
            input=stdin,
            env=self.environment | variables,
            cwd=self.directory,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )

    def step(self, line: str) -> "subprocess.CompletedProcess[str]":
        arguments, _, stdin = line.partition(" < ")
        return self.run(*arguments.split(), stdin=stdin)

    def accepts_file(self, text: str) -> bool:
        (self.directory / "probe.toml").write_text(text)
        return self.run("status", "--config", "probe.toml").returncode != EXIT_USAGE


def command_line(binary: Binary, command: Command = ()) -> Iterator[str]:
    """Commands, flags and numbers of arguments, from `--help`."""
    text = binary.run(*command, "--help").stdout
    name = " ".join(("mailnode", *command))
    yield f"command {name}"
    for short, flag, value in re.findall(r"^(?:  (-\w), | {6})(--[a-z0-9-]+)( <)?", text, re.MULTILINE):
        # These are on every command; the first two levels stand for all.
        if len(command) < 2 or flag not in ("--help", "--data", "--config"):
            yield from (f"flag {name} {word}{' VALUE' if value else ''}" for word in (short, flag) if word)
    arguments = re.findall(r"^  ([<\[])[A-Z]", section(text, "Arguments"), re.MULTILINE)
    subcommands = re.findall(r"^  ([a-z][a-z-]*)", section(text, "Commands"), re.MULTILINE)
    if not subcommands:
        yield from (f"arguments {name}: {count}" for count in range(arguments.count("<"), len(arguments) + 1))
    for subcommand in subcommands:
        yield from command_line(binary, (*command, subcommand))


def section(text: str, heading: str) -> str:
    found = re.search(rf"^{heading}:\n((?:(?: .*)?\n)*)", text, re.MULTILINE)
    return found[1] if found else ""


def settings(binary: Binary, flags: list[str]) -> Iterator[str]:
    """The node's flags that also work as keys of the file and as variables. No node may run yet."""
    for flag in flags:
        if any(binary.accepts_file(f"{flag} = {value}\n") for value in VALUES):
            yield f"setting {flag}"
        variable = "MAILNODE_" + flag.upper().replace("-", "_")
        # A variable that is read has a value that is rejected.
        if any(binary.run("status", stdin="", **{variable: bad}).returncode == EXIT_USAGE for bad in ("", "\udcff")):
            yield f"variable {variable}"


def fields(value: object, path: str = "") -> Iterator[str]:
    """The paths of all keys; a second line has the type, unless the value is null."""
    if isinstance(value, list):
        for item in value:
            yield from fields(item, f"{path}[]")
    elif isinstance(value, dict):
        for key, item in value.items():
            yield f"{path}.{key}"
            types = {bool: "boolean", int: "number", float: "number", str: "string", list: "array", dict: "object"}
            if item is not None:
                yield f"{path}.{key} {types[type(item)]}"
            yield from fields(item, f"{path}.{key}")


def steps(binary: Binary, lines: list[str], **values: str) -> Iterator[str]:
    """`values` replace the words in capitals that they name."""
    for line in lines:
        done = binary.step(re.sub(r"[A-Z]+", lambda word: values.get(word[0], word[0]), line))
        if done.stdout.startswith(("{", "[")):
            yield from (f"json {line}: {field}" for field in fields(json.loads(done.stdout)))
        if done.returncode == 0:
            yield f"exit 0: {line}"


def queue_a_message(binary: Binary, port: int) -> str:
    """Returns its id once its first delivery attempt has failed."""
    with smtplib.SMTP(HOST, port, "client.example.net", TIMEOUT_SECONDS) as client:
        client.sendmail("bob@example.net", [ANN, "out@example.org"], MESSAGE)
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        for message in json.loads(binary.step("queue list --json").stdout):
            if message["attempts"] > 0 and not message["trying"]:
                return str(message["id"])
        time.sleep(0.05)
    sys.exit("the queued message was never tried")


def request(
    listener: dict[str, str], method: str, path: str, body: str | None = None, **headers: str
) -> tuple[int, str, str]:
    """Status, `Allow` header and body."""
    connection = http.client.HTTPConnection(listener["address"], timeout=TIMEOUT_SECONDS)
    if listener["tls"] == "implicit":
        connection = http.client.HTTPSConnection(listener["address"], timeout=TIMEOUT_SECONDS, context=TLS)
    connection.request(method, path, body, {name.replace("_", "-"): value for name, value in headers.items()})
    response = connection.getresponse()
    reply = response.status, response.getheader("Allow", ""), response.read().decode(errors="replace")
    connection.close()
    return reply


def routes(listener: dict[str, str]) -> Iterator[str]:
    """A method that no route has gets the list of those that it has (RFC 9110 section 15.5.6)."""
    name = listener["name"]
    unknown = request(listener, "TRACE", "/no/such/route")
    for path in ROUTES.split():
        status, allowed, _ = request(listener, "TRACE", path)
        # The page's files are below `/{file}`, which matches every path of one segment.
        is_file = name == "https" and path.count("/") == 1 and request(listener, "GET", path)[0] == 404
        if status != unknown[0] and not is_file:
            yield from (f"route {name} {method or 'ANY'} {path}" for method in allowed.split(",") if method != "HEAD")
    status, _, text = request(listener, "GET", "/metrics")
    for line in text.splitlines() if status == 200 else ():
        if line.startswith("# TYPE "):
            yield f"metric {name} {line.removeprefix('# TYPE ')}"
        elif not line.startswith("#"):
            yield f"series {name} " + re.sub(r'\b(group|le|version)="[^"]*"', r"\1=*", line.rpartition(" ")[0])


def jmap_session(listener: dict[str, str]) -> Iterator[str]:
    """Also logs in as the page does, so that `session list` has an item."""
    login = json.dumps({"name": ANN, "password": PASSWORD})
    request(listener, "POST", "/login", login, Content_Type="application/json")
    session = json.loads(request(listener, "GET", "/jmap/session", Authorization=BASIC)[2])
    session["accounts"] = list(session["accounts"].values())
    yield from (f"json /jmap/session: {field}" for field in fields(session))


def delete_an_event(listener: dict[str, str]) -> None:
    """So that `undelete --kind events` has an item."""
    path = f"/dav/calendars/{ANN}/calendar/deleted.ics"
    request(listener, "PUT", path, EVENT.format(uid="deleted"), Authorization=BASIC, Content_Type="text/calendar")
    request(listener, "DELETE", path, Authorization=BASIC)


def add_junk(port: int) -> str:
    """Returns the id of the new message in Junk (RFC 8474)."""
    with imaplib.IMAP4(HOST, port, TIMEOUT_SECONDS) as imap:
        imap.login(ANN, PASSWORD)
        imap.append("Junk", "", "", b"Subject: doubtful\r\n\r\ntext\r\n")
        imap.select("Junk")
        return str(re.findall(r"EMAILID \((.*?)\)", str(imap.fetch("1", "(EMAILID)")[1]))[0])


def wait_for_last_login(binary: Binary) -> None:
    """A node records logins after a pause."""
    deadline = time.monotonic() + LAST_LOGIN_SECONDS_MAX
    while time.monotonic() < deadline and '"last_login"' not in binary.step("account list --json").stdout:
        time.sleep(0.2)


def admin_api(listener: dict[str, str]) -> Iterator[str]:
    """Operations, their parameters and the fields of their schemas, from the OpenAPI description."""
    status, _, text = request(listener, "GET", "/api/v1/openapi.json")
    if status != 200:
        return
    description = json.loads(text)
    for path, operations in description["paths"].items():
        for method, operation in operations.items():
            route = f"api {method.upper()} {path}"
            yield route
            yield from (f"{route}?{one['name']}" for one in operation.get("parameters", []) if one.get("in") == "query")
    for name, schema in description["components"]["schemas"].items():
        for part in schema, *schema.get("allOf", []), *schema.get("oneOf", []):
            yield from (f"api {name}.{field}" for field in part.get("properties", {}))
            yield from (f"api {name} = {value}" for value in part.get("enum", []))


def capabilities(name: str, address: str) -> Iterator[str]:
    """What a text protocol advertises; IMAP also after a login."""
    smtp = ("EHLO client.example.net\r\nQUIT\r\n", r"^250[- ]([A-Z0-9-]+(?: [A-Z].*?)?)(?: \d+)?\r")
    dialogues = {
        "smtp": smtp,
        "submission": smtp,
        "imap": (
            f'a CAPABILITY\r\nb LOGIN {ANN} "{PASSWORD}"\r\nc CAPABILITY\r\nd LOGOUT\r\n',
            r"^\* CAPABILITY (.*)\r",
        ),
        "pop3": ("CAPA\r\nQUIT\r\n", r"^(SASL .*(?=\r)|[A-Z][A-Z0-9-]+)"),
        "managesieve": ("LOGOUT\r\n", r'^"(?:SIEVE|SASL)" "(.*)"'),
    }
    if name not in dialogues:
        return
    commands, pattern = dialogues[name]
    host, _, port = address.rpartition(":")
    with socket.create_connection((host, int(port)), TIMEOUT_SECONDS) as stream, stream.makefile("rb") as replies:
        greeting = replies.readline()
        stream.sendall(commands.encode())
        text = (greeting + replies.read()).decode()
    for words in re.findall(pattern, text, re.MULTILINE):
        yield from (f"capability {name} {word}" for word in words.split())


def running_node(binary: Binary) -> Iterator[str]:
    table = json.loads((binary.directory / "data/listeners.json").read_text())
    yield from (f"json listeners.json: {field}" for field in fields(table))
    listeners = {listener["name"]: listener for listener in table["listeners"]}
    ports = {name: int(listener["address"].rpartition(":")[2]) for name, listener in listeners.items()}
    yield from steps(binary, PREPARATION)
    queued = queue_a_message(binary, ports["smtp"])
    for name, listener in listeners.items():
        yield f"listener {name} {ports[name] - PORT_OFFSET} {listener['tls']}"
        if binary.accepts_file(f'[listeners]\n{name} = "{CLOSED_PORT}"\n'):
            yield f"setting listeners.{name}"
        yield from capabilities(name, listener["address"])
        if name in ("http", "https", "metrics"):
            yield from routes(listener)
    if "https" in listeners:
        yield from jmap_session(listeners["https"])
        yield from admin_api(listeners["https"])
        delete_an_event(listeners["https"])
    wait_for_last_login(binary)
    addresses = {name.upper(): listener["address"] for name, listener in listeners.items()}
    yield from steps(binary, STEPS, QUEUED=queued, JUNK=add_junk(ports["imap"]), **addresses)
    yield from (f"exit {binary.step(line).returncode}: {line}" for line in FAILURES)


def node(binary: Binary, dns: Resolver) -> Iterator[str]:
    files = {
        "script.sieve": "keep;\n",
        "events.ics": EVENT.format(uid="imported"),
        "etc/aliases": "",
        "etc/passwd": "",
        "etc/postfix/master.cf": "",
        "postconf.txt": "myhostname = old.example.org\nmydestination = old.example.org\nmessage_size_limit = 1000000\n",
        "settings.toml": "greylist = true\n",
        "accounts.csv": f"address,password\ncarol@example.org,{PASSWORD}\nwrong,{PASSWORD}\n",
        "contacts.vcf": "BEGIN:VCARD\nVERSION:3.0\nFN:Bob\nEND:VCARD\n",
        "identities.json": json.dumps({"email": ANN, "signature": "Ann"}),
        "junk.eml": "From: bob@example.net\n\ntext\n",
        "mail.mbox": "From bob@example.net Thu Jan  1 00:00:00 2026\nSubject: imported\n\ntext\n\n",
    }
    for name, text in files.items():
        (binary.directory / name).parent.mkdir(parents=True, exist_ok=True)
        (binary.directory / name).write_text(text)
    (binary.directory / "logo.png").write_bytes(LOGO)
    flags = ["--hostname", "mail.example.org", "--bind", HOST, "--port-offset", str(PORT_OFFSET)]
    flags += ["--dns", dns.address, "--relay", CLOSED_PORT, "--log-format", "json"]
    environment = binary.environment | {"MAILNODE_LOG": "info,node=debug,mail=debug"}

    data = binary.directory / "data"
    with Node(binary.path, data, *flags, environment=environment, cwd=binary.directory, banner="\n") as running:
        banner = running.output.read_text().splitlines()[0]
        if banner.startswith("{"):
            yield from (f"json banner: {field}" for field in fields(json.loads(banner)))
        yield from running_node(binary)
        yield f"exit {running.stop()}: SIGTERM"

    records = [json.loads(line) for line in running.log.read_text().splitlines()]
    yield from (f"json log: .{key}" for key in set.intersection(*(set(record) for record in records)))
    if any(record["level"] == "DEBUG" for record in records):
        yield "variable MAILNODE_LOG"


def freeze(present: set[str], version: str) -> None:
    if not re.fullmatch(r"\d+\.\d+\.\d+\S*", version):
        sys.exit(f"not a version: {version}")

    lines = RELEASED.read_text().splitlines()
    released = {line.partition(" ")[2] for line in lines if not line.startswith("#")}
    if lost := released - present:
        sys.exit("\n".join(["released interfaces that the binary no longer has:", *sorted(lost)]))

    with RELEASED.open("a") as file:
        file.writelines(f"{version} {line}\n" for line in sorted(present - released))


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    # A failing name server answers at once, while a closed port costs a timeout for each query.
    with tempfile.TemporaryDirectory() as directory, Resolver(lambda _name, _kind: Empty.SERVFAIL) as dns:
        binary = Binary(sys.argv[1], Path(directory))
        lines = set(command_line(binary))
        flags = re.findall(r"^flag mailnode --(?!help$|version$)(\S+)", "\n".join(lines), re.MULTILINE)
        lines.update(settings(binary, flags), node(binary, dns))

    if len(sys.argv) == 3:
        freeze(lines, sys.argv[2])
    else:
        print("\n".join(sorted(lines)))


if __name__ == "__main__":
    main()
