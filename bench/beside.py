"""For benchmarks that run Debian's Dovecot and a node side by side: Dovecot with a configuration of its own, an IMAP session, processor time.

Needs root and: apt-get install --no-install-recommends dovecot-imapd dovecot-pop3d dovecot-lmtpd dovecot-sieve
"""

import json
import os
import socket
import statistics
import subprocess
import time
from collections.abc import Sequence

from jmap_bench import PASSWORD, USER

PORTS = {"imap": 12143, "pop3": 12110, "lmtp": 12024}
CONFIGURATION = """
base_dir = {0}/run
state_dir = {0}/state
log_path = {0}/log
protocols = imap pop3 lmtp
listen = 127.0.0.1
ssl = no
disable_plaintext_auth = no
first_valid_uid = 1
mail_location = maildir:{0}/mail/%u
mail_max_userip_connections = 1000
postmaster_address = postmaster@bench.test
passdb {{
  driver = static
  args = nopassword=y
}}
userdb {{
  driver = static
  args = uid=nobody gid=nogroup home={0}/mail/%u allow_all_users=yes
}}
service imap-login {{
  inet_listener imap {{
    port = {imap}
  }}
  inet_listener imaps {{
    port = 0
  }}
}}
service pop3-login {{
  inet_listener pop3 {{
    port = {pop3}
  }}
  inet_listener pop3s {{
    port = 0
  }}
}}
service lmtp {{
  inet_listener lmtp {{
    port = {lmtp}
  }}
}}
protocol lmtp {{
  mail_plugins = sieve
}}
plugin {{
  sieve = file:{0}/sieve/rules.sieve
}}
"""


class Dovecot:
    """Runs from its creation to `stop`. What it has put into the directory serves the next run."""

    def __init__(self, directory, script=""):
        for folder in ("run", "state", "mail", "sieve"):
            os.makedirs(f"{directory}/{folder}", exist_ok=True)
        with open(f"{directory}/sieve/rules.sieve", "w") as file:
            file.write(script)
        subprocess.run(["chown", "nobody:nogroup", f"{directory}/mail", f"{directory}/sieve"], check=True)
        os.chmod(os.path.dirname(os.path.abspath(directory)), 0o755)
        self.configuration = f"{directory}/dovecot.conf"
        with open(self.configuration, "w") as file:
            file.write(CONFIGURATION.format(directory, **PORTS))
        subprocess.run(["sievec", "-c", self.configuration, f"{directory}/sieve/rules.sieve"], check=True)
        subprocess.run(["dovecot", "-c", self.configuration], check=True)
        # It returns before the master process has written its number.
        while not os.path.exists(f"{directory}/run/master.pid"):
            time.sleep(0.05)
        with open(f"{directory}/run/master.pid") as file:
            self.pid = int(file.read())

    def stop(self):
        subprocess.run(["doveadm", "-c", self.configuration, "stop"], check=False)


class Session:
    """An IMAP session."""

    def __init__(self, port, user=USER):
        self.stream = socket.create_connection(("127.0.0.1", port), timeout=600)
        self.stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.lines = self.stream.makefile("rb")
        self.lines.readline()
        self.command(f'LOGIN "{user}" "{PASSWORD}"'.encode())

    def command(self, text):
        """The untagged responses to a command that succeeds."""
        self.stream.sendall(b"a " + text + b"\r\n")
        untagged = []
        while not (line := self.lines.readline()).startswith(b"a "):
            assert line, "closed"
            untagged.append(line)
        assert line.startswith(b"a OK"), line
        return b"".join(untagged)

    def fill(self, texts, at_once=250):
        """A mailbox of an earlier run stays as it is."""
        if b"* 0 EXISTS" not in self.command(b"SELECT INBOX"):
            return
        for first in range(0, len(texts), at_once):
            some = texts[first : first + at_once]
            self.command(b"APPEND INBOX" + b"".join(b" {%d+}\r\n%s" % (len(text), text) for text in some))


def family(pid):
    """A process and all below it."""
    parents = {}
    for name in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{name}/stat") as stat:
                parents[int(name)] = int(stat.read().rpartition(")")[2].split()[1])
        except OSError:
            pass
    found = [pid]
    for each in found:
        found += [child for child, parent in parents.items() if parent == each]
    return found


def processor_ms(pid):
    """What a process and all below it have used, those that ended included, in steps of 10 ms."""
    ticks = 0
    for each in family(pid):
        try:
            with open(f"/proc/{each}/stat") as stat:
                ticks += sum(map(int, stat.read().rpartition(")")[2].split()[11:15]))
        except OSError:
            pass
    return ticks * 1000 / os.sysconf("SC_CLK_TCK")


def report(what: str, figure: float, **figures: float) -> None:
    print(json.dumps({"measured": what, **figures, "figure": round(figure, 2)}), flush=True)


def report_speedup(what: str, ours_ms: Sequence[float], dovecot_ms: Sequence[float]) -> None:
    ours, dovecot = statistics.median(ours_ms), statistics.median(dovecot_ms)
    report(what, dovecot / ours, mailnode_ms=round(ours, 1), dovecot_ms=round(dovecot, 1))
