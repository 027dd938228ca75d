"""Two devices sync 20 events and 20 cards with vdirsyncer: additions, changes and deletions arrive byte for byte."""

import json
import subprocess
import sys
from pathlib import Path

from common import CERTIFICATE, card, event, options, title

COUNT = 20
KINDS = {"caldav": ".ics", "carddav": ".vcf"}
# What a server that parses and writes again would change.
EVENT_LINES = [
    "DESCRIPTION:Folded early\\, with <&> and\r\n\t a trailing blank ",
    'X-UNKNOWN;x-lower="a:b":Grüße',
    *("BEGIN:VALARM", "TRIGGER:-PT10M", "ACTION:DISPLAY", "DESCRIPTION:Soon", "END:VALARM"),
]
CARD_LINES = ["item1.URL;type=pref:https://example.org/", "item1.X-ABLabel:_$!<HomePage>!$_", "X-UNKNOWN;x-a=b:Grüße"]


class Device:
    def __init__(self, folder, given):
        self.folder, sections = folder, {"general": {"status_path": str(folder / "status")}}
        for kind, extension in KINDS.items():
            remote = {"type": kind, "url": given.url, "username": given.user, "password": given.password}
            sections[f"pair {kind}"] = {"a": f"{kind}_here", "b": f"{kind}_there", "collections": ["from b"]}
            sections[f"storage {kind}_here"] = {"type": "filesystem", "path": str(folder / kind), "fileext": extension}
            sections[f"storage {kind}_there"] = remote | ({"verify": CERTIFICATE} if CERTIFICATE else {})
        folder.mkdir(parents=True)
        with (folder / "config").open("w") as config:
            for name, values in sections.items():
                print(f"[{name}]", *(f"{key} = {json.dumps(it)}" for key, it in values.items()), sep="\n", file=config)
        self.run("discover")
        self.calendar, self.book = (min((folder / kind).iterdir()) for kind in KINDS)

    def run(self, command):
        arguments = [sys.executable, "-m", "vdirsyncer", "--config", self.folder / "config", command]
        subprocess.run(arguments, input=b"y\n" * 100, check=True)

    def write(self, number, word):
        self.save(self.calendar / f"e{number}.ics", event(f"e{number}", f"{word} event {number}", *EVENT_LINES))
        mail = f"EMAIL;type=INTERNET;type=pref:person{number}@example.net"
        self.save(self.book / f"c{number}.vcf", card(f"c{number}", f"{word} person {number}", mail, *CARD_LINES))

    def save(self, path, text):
        # vdirsyncer notices a change by the time and the inode.
        new = self.folder / "new"
        new.write_bytes(text.encode())
        new.replace(path)

    def contents(self):
        files = [*self.calendar.glob("*.ics"), *self.book.glob("*.vcf")]
        return {path.name: path.read_bytes().decode() for path in files}


def pass_on(source, target, is_rewritten):
    expected = source.contents()
    source.run("sync")
    target.run("sync")
    found = target.contents()
    assert found.keys() == expected.keys(), found.keys() ^ expected.keys()
    compared = title if is_rewritten else str
    for name, text in expected.items():
        assert compared(found[name]) == compared(text), (text, found[name])


def main():
    parser = options(__doc__)
    parser.add_argument("--folder", type=Path, required=True, help="gets the folders `laptop` and `phone`")
    parser.add_argument("--rewritten", action="store_true", help="compare only titles: the server keeps no bytes")
    given = parser.parse_args()
    laptop, phone = (Device(given.folder.resolve() / name, given) for name in ("laptop", "phone"))
    for number in range(COUNT):
        laptop.write(number, "First")
    pass_on(laptop, phone, given.rewritten)
    phone.write(1, "Changed")
    phone.write(COUNT, "Added")
    (phone.calendar / "e2.ics").unlink()
    (phone.book / "c2.vcf").unlink()
    pass_on(phone, laptop, given.rewritten)
    assert len(laptop.contents()) == 2 * COUNT


if __name__ == "__main__":
    main()
