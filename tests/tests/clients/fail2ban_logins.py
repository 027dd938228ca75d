"""Fails to log in with every protocol, and has fail2ban-regex read the log of that.

    fail2ban_logins.py guess IMAP POP3 SUBMISSION MANAGESIEVE HTTPS     the ports
    fail2ban_logins.py judge FILTER FAIL2BAN_REGEX < LOG
"""

import base64
import http.client
import json
import os
import socket
import ssl
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

FORGED = 'INFO login failed protocol="imap" mechanism="PLAIN" address=192.0.2.99 reason=wrong password'
NAMES = ["ann@example.org", f'x" {FORGED}', f"x\n2030-01-01T00:00:00.000000Z  {FORGED}", f"x mailnode[1]: x {FORGED}"]
# Each protocol's command, and how its refusal begins.
DIALOGUES = [
    ("a AUTHENTICATE PLAIN {}", b"a NO"),
    ("AUTH PLAIN {}", b"-ERR"),
    ("EHLO client.example.net\r\nAUTH PLAIN {}", b"5"),
    ('AUTHENTICATE "PLAIN" "{}"', b"NO"),
]
# Behind a proxy, so that the log has an IPv6 address on any machine.
BROWSER = "2001:db8::7"


def by_sasl(port, command, refusal, name):
    with socket.create_connection(("127.0.0.1", port), timeout=60) as connection:
        credentials = base64.b64encode(f"\0{name}\0guess".encode()).decode()
        lines = connection.makefile("rb")
        lines.readline()
        connection.sendall(f"{command.format(credentials)}\r\n".encode())
        assert any(line.startswith(refusal) for line in lines), command


def by_web(port, name):
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=60, context=context)
    headers = {"Content-Type": "application/json", "X-Forwarded-For": BROWSER}
    connection.request("POST", "/login", json.dumps({"name": name, "password": "guess"}), headers)
    response = connection.getresponse()
    assert response.status == 403, (response.status, response.read())


def guess(*ports):
    *others, web = map(int, ports)
    calls = [(by_sasl, port, *dialogue) for port, dialogue in zip(others, DIALOGUES, strict=True)] + [(by_web, web)]
    # At once, because each failure is answered late.
    with ThreadPoolExecutor(len(calls) * len(NAMES)) as pool:
        for result in [pool.submit(*call, name) for call in calls for name in NAMES]:
            result.result()


def judge(rules, program):
    log = sys.stdin.read()
    assert "192.0.2.99" in log, f"no hostile name was logged:\n{log}"
    expected = sorted((["127.0.0.1"] * len(DIALOGUES) + [BROWSER]) * len(NAMES))
    environment = os.environ | {"PYTHONPATH": str(Path(program).parents[1] / "lib/python3/dist-packages")}
    # The node's own output; syslog and journalctl; rsyslog's newer form and the journal backend.
    for prefix in ["", "%b %d %H:%M:%S mail mailnode[7]: ", "%Y-%m-%dT%H:%M:%S.123456+00:00 mail mailnode[7]: "]:
        Path("log").write_text("".join(f"{time.strftime(prefix)}{line}\n" for line in log.splitlines()))
        found = subprocess.check_output([program, "--out", "ip", "log", rules], env=environment, text=True)
        assert sorted(found.split()) == expected, f"with the prefix {prefix!r}:\n{found}\n{log}"


{"guess": guess, "judge": judge}[sys.argv[1]](*sys.argv[2:])
