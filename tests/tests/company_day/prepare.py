"""The morning: accounts, aliases, quotas and scripts are set up, and the mail gets its numbers."""

import base64
import socket
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from company import (
    ANN,
    NODES,
    PASSWORD,
    PATIENCE_SECONDS,
    Jmap,
    address,
    cli,
    save,
    until,
)
from letters import letters
from staff import ACCOUNTS, ALIASES, COLLEAGUES, GLOBAL_SCRIPT, SCRIPTS, SILENT


def add_account(name):
    cli("account", "add", f"{name}@example.org", "--password-stdin", text=f"{PASSWORD}\n")
    if name not in SCRIPTS:
        return
    login = base64.b64encode(f"\0{name}@example.org\0{PASSWORD}".encode()).decode()
    put = f'PUTSCRIPT "day" {{{len(SCRIPTS[name])}+}}\r\n{SCRIPTS[name]}'
    with socket.create_connection(address(0, "managesieve"), PATIENCE_SECONDS) as connection:
        connection.sendall(f'AUTHENTICATE "PLAIN" "{login}"\r\n{put}\r\nSETACTIVE "day"\r\nLOGOUT\r\n'.encode())
        results = [line for line in connection.makefile() if not line.startswith('"')]
    assert len(results) == 5 and all(line.startswith("OK") for line in results), (name, results)


Path("sort.sieve").write_text(GLOBAL_SCRIPT)
cli("sieve", "global", "set", "sort", "sort.sieve")
with ThreadPoolExecutor(2) as pool:
    list(pool.map(add_account, ACCOUNTS))
cli("quota", "set", "default", "5G")
cli("quota", "set", "full@example.org", "--messages", "1")
Jmap(0, "away@example.org").call("VacationResponse/set", update={"singleton": {"isEnabled": True, "textBody": "Away."}})
for name, targets in ALIASES.items():
    cli("alias", "add", f"{name}@example.org", *targets)
for node in range(len(NODES)):
    until("every node has the last alias", lambda node=node: "team@example.org" in cli("alias", "list", node=node))

Path("mail").mkdir()
numbered = []
for number, (name, content, colleague) in enumerate(letters()):
    Path(f"mail/{number}.eml").write_bytes(b"X-Day: %d\r\n" % number + content)
    colleague = colleague or COLLEAGUES[number % len(COLLEAGUES)]
    names_ann = name.startswith("generated/") or ANN.encode() in content.partition(b"\r\n\r\n")[0].lower()
    # The claim of a killed node on outgoing mail lasts five minutes, so the mail of shift 1 causes none.
    shift = 1 if colleague in SILENT and not names_ann else number % 2 * 2
    letter = {"number": number, "name": name, "sender": f"s{number}@sender.example", "colleague": colleague}
    numbered.append(letter | {"names_ann": names_ann, "shift": shift})
save("letters", numbered)
print(len(numbered), "messages")
