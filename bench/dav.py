#!/usr/bin/env python3
"""CalDAV beside Radicale, and with ten times the events. Prints one line of JSON for each ratio; fails if one misses.

    bench/dav.py BINARY [--events 10000] [--rounds 5] [--radicale PROGRAM]

Needs Radicale: pip install radicale==3.9.5. A first sync, a month's query and a PUT must be 5 times as fast as there.
With ten times the events over ten times the years, a month's query and an empty sync may take twice as long.

Events are generated, with a time zone, descriptions, attendees and alarms; a tenth are finite weekly series with
exceptions. The user attends none, so a PUT sends no mail. Radicale has neither TLS nor a password check; the node has
both. Connecting is not timed, and an untimed round fills the caches. Both must find the same events in the month.
"""

import argparse
import base64
import json
import random
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from datetime import datetime, timedelta
from http.client import HTTPConnection, HTTPSConnection
from itertools import count
from pathlib import Path
from statistics import median
from xml.etree import ElementTree
from xml.sax.saxutils import escape

from harness.clients import TLS
from harness.node import Node
from nodes import PASSWORD, new_node

SPEEDUP_MIN, SLOWDOWN_MAX, GROWTH = 5, 2, 10
EVENTS_PER_YEAR = 1000
EVENTS_PER_IMPORT = 10_000
# Radicale refuses a multiget of all 10,000.
EVENTS_PER_MULTIGET = 500
# The ratio of two requests of a millisecond needs many samples.
GROWTH_SAMPLES_PER_ROUND = 20
# Radicale parses every file for its first answer.
TIMEOUT_S = 1800
# The day of event 0, and the month that is queried.
ORIGIN = datetime.fromisoformat("2023-03-01")
MONTH = 'start="20230301T000000Z" end="20230401T000000Z"'
NAMESPACES = 'xmlns="DAV:" xmlns:c="urn:ietf:params:xml:ns:caldav"'
WITH_DATA = "<prop><getetag/><c:calendar-data/></prop>"
WORDS = ["budget", "review", "planning", "customer", "release", "dentist", "lunch", "roadmap", "Übergabe", "workshop"]
HEAD = """BEGIN:VCALENDAR
VERSION:2.0
PRODID:-//mailnode//bench//EN
BEGIN:VTIMEZONE
TZID:Europe/Berlin
BEGIN:DAYLIGHT
TZOFFSETFROM:+0100
TZOFFSETTO:+0200
DTSTART:19700329T020000
RRULE:FREQ=YEARLY;BYMONTH=3;BYDAY=-1SU
END:DAYLIGHT
BEGIN:STANDARD
TZOFFSETFROM:+0200
TZOFFSETTO:+0100
DTSTART:19701025T030000
RRULE:FREQ=YEARLY;BYMONTH=10;BYDAY=-1SU
END:STANDARD
END:VTIMEZONE""".splitlines()


def zoned(name: str, at: datetime) -> str:
    return f"{name};TZID=Europe/Berlin:{at:%Y%m%dT%H%M%S}"


def event(number: int) -> list[str]:
    """A tenth last all day, and a tenth are weekly series with exceptions. The user attends none, so none is mailed."""
    chance = random.Random(str(number))
    day = ORIGIN + timedelta(days=number * 365 // EVENTS_PER_YEAR)
    start, length = day + timedelta(minutes=30 * chance.randrange(16, 34)), timedelta(minutes=chance.choice([30, 60]))
    common = [f"UID:event{number}@bench.test", "DTSTAMP:20230101T120000Z", f"LOCATION:Room {chance.randrange(40)}"]
    common += [f"SUMMARY:{' '.join(chance.sample(WORDS, 3))}", "DESCRIPTION:Agenda"]
    common += [f" \\n{' '.join(chance.choices(WORDS, k=6))}" for _ in range(chance.randrange(12))]
    if chance.random() < 0.4:
        common.append("ORGANIZER;CN=Zoe:mailto:zoe@outside.test")
        guests = chance.sample(range(100), chance.randrange(2, 9))
        common += [f"ATTENDEE;CN=Guest {guest};PARTSTAT=ACCEPTED:mailto:g{guest}@outside.test" for guest in guests]
    alarm = ["BEGIN:VALARM", "ACTION:DISPLAY", "DESCRIPTION:Reminder", "TRIGGER:-PT15M", "END:VALARM"]

    def instance(*times: str) -> list[str]:
        return ["BEGIN:VEVENT", *common, *times, *alarm, "END:VEVENT"]

    kind, times = chance.random(), [zoned("DTSTART", start), zoned("DTEND", start + length)]
    if kind < 0.1:
        return instance(f"DTSTART;VALUE=DATE:{day:%Y%m%d}", f"DTEND;VALUE=DATE:{day + timedelta(days=1):%Y%m%d}")
    if kind >= 0.2:
        return instance(*times)
    rule = [f"RRULE:FREQ=WEEKLY;COUNT={chance.randrange(4, 27)}", zoned("EXDATE", start + timedelta(weeks=1))]
    usual = start + timedelta(weeks=2)
    moved = [zoned("DTSTART", usual + length), zoned("DTEND", usual + 2 * length)]
    return instance(*times, *rule) + instance(zoned("RECURRENCE-ID", usual), *moved)


def ics(numbers: range) -> str:
    return "\r\n".join([*HEAD, *(line for number in numbers for line in event(number)), "END:VCALENDAR", ""])


def around_origin(events: int) -> range:
    return range(-events // 2, events // 2)


class Calendar:
    """A client of one calendar. Its measurements are seconds on the wire, without its own parsing."""

    def __init__(self, connection: HTTPConnection, user: str, path: str, numbers: range) -> None:
        self.connection, self.path, self.size = connection, path, len(numbers)
        self.login = "Basic " + base64.b64encode(f"{user}:{PASSWORD}".encode()).decode()
        # Far from the queried month, and from the events of the large calendar.
        self.new_numbers = count(GROWTH * len(numbers) + EVENTS_PER_YEAR)
        self.token = ""
        self.in_month: set[str] = set()

    def request(self, method: str, name: str, body: str, fields: dict[str, str], status: int) -> tuple[float, bytes]:
        # Either server may have closed an idle connection, and connecting is not timed.
        self.connection.close()
        self.connection.connect()
        self.connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        sent, begun = body.encode(), time.perf_counter()
        self.connection.request(method, self.path + name, sent, {"Authorization": self.login, **fields})
        response = self.connection.getresponse()
        received = response.read()
        if response.status != status:
            raise RuntimeError(f"{method} {self.path}{name}: {response.status} {received[:500]!r}")
        return time.perf_counter() - begun, received

    def report(self, name: str, content: str, depth: int) -> tuple[float, ElementTree.Element]:
        fields = {"Content-Type": "application/xml", "Depth": str(depth)}
        seconds, answer = self.request("REPORT", "", f"<{name} {NAMESPACES}>{content}</{name}>", fields, 207)
        return seconds, ElementTree.fromstring(answer)

    def sync(self, token: str, expected: int) -> tuple[float, list[str]]:
        content = f"<sync-token>{escape(token)}</sync-token><sync-level>1</sync-level><prop><getetag/></prop>"
        seconds, answer = self.report("sync-collection", content, 0)
        self.token = answer.findtext("{DAV:}sync-token", "")
        hrefs = [href.text or "" for href in answer.iterfind("{DAV:}response/{DAV:}href")]
        if len(hrefs) != expected:
            raise RuntimeError(f"a sync of {self.path} lists {len(hrefs)} events instead of {expected}")
        return seconds, hrefs

    def first_sync(self) -> float:
        seconds, hrefs = self.sync("", self.size)
        for first in range(0, len(hrefs), EVENTS_PER_MULTIGET):
            batch = hrefs[first : first + EVENTS_PER_MULTIGET]
            content = WITH_DATA + "".join(f"<href>{escape(href)}</href>" for href in batch)
            fetching, answer = self.report("c:calendar-multiget", content, 1)
            if len(uids(answer)) != len(batch):
                raise RuntimeError(f"a multiget of {self.path} lacks events")
            seconds += fetching
        return seconds

    def empty_sync(self) -> float:
        return self.sync(self.token, 0)[0]

    def month(self) -> float:
        events = f'<c:comp-filter name="VEVENT"><c:time-range {MONTH}/></c:comp-filter>'
        content = f'{WITH_DATA}<c:filter><c:comp-filter name="VCALENDAR">{events}</c:comp-filter></c:filter>'
        seconds, answer = self.report("c:calendar-query", content, 1)
        self.in_month = uids(answer)
        return seconds

    def put(self) -> float:
        number, fields = next(self.new_numbers), {"Content-Type": "text/calendar", "If-None-Match": "*"}
        self.size += 1
        return self.request("PUT", f"event{number}.ics", ics(range(number, number + 1)), fields, 201)[0]


def uids(answer: ElementTree.Element) -> set[str]:
    texts = (data.text for data in answer.iterfind(".//{*}calendar-data") if data.text)
    return {text.partition("\nUID:")[2].partition("@")[0] for text in texts}


def start_radicale(program: str, directory: Path, numbers: range, cleanup: ExitStack) -> Calendar:
    """With its default settings, but without TLS or a check of passwords."""
    folder = directory / "collection-root/ann/calendar"
    folder.mkdir(parents=True)
    (folder / ".Radicale.props").write_text('{"tag": "VCALENDAR"}')
    for number in numbers:
        (folder / f"event{number}.ics").write_bytes(ics(range(number, number + 1)).encode())
    with socket.create_server(("127.0.0.1", 0)) as reserved:
        port = reserved.getsockname()[1]
    command = [program, "--config", "", "--server-hosts", f"127.0.0.1:{port}", "--auth-type", "none"]
    process = subprocess.Popen([*command, "--storage-filesystem-folder", str(directory), "--logging-level", "error"])
    cleanup.callback(process.wait)
    cleanup.callback(process.kill)
    while process.poll() is None:
        with suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", port)):
            return Calendar(HTTPConnection("127.0.0.1", port, TIMEOUT_S), "ann", "/ann/calendar/", numbers)
        time.sleep(0.1)
    raise RuntimeError("Radicale did not start")


def add_account(node: Node, user: str, numbers: range) -> Calendar:
    node.cli("account", "import", "-", text=f"address,password\n{user},{PASSWORD}\n")
    for first in range(0, len(numbers), EVENTS_PER_IMPORT):
        text = ics(numbers[first : first + EVENTS_PER_IMPORT])
        node.cli("import", "calendar", user, "-", "--calendar", "calendar", text=text)
    connection = HTTPSConnection("127.0.0.1", node.ports["https"], timeout=TIMEOUT_S, context=TLS)
    return Calendar(connection, user, f"/dav/calendars/{user}/calendar/", numbers)


def ratio(measure: Callable[[Calendar], float], pair: dict[str, Calendar], rounds: int) -> dict[str, float]:
    """The median of the second's time over the first's, and each one's median. One more round warms both."""
    samples = [[measure(calendar) for calendar in pair.values()] for _ in range(rounds + 1)][1:]
    times = {f"{name}_ms": round(median(seconds) * 1000, 2) for name, seconds in zip(pair, zip(*samples))}
    return {**times, "ratio": median(second / first for first, second in samples)}


def report(what: str, figures: dict[str, float], is_met: bool) -> bool:
    print(json.dumps({"measured": what, **figures, "ratio": round(figures["ratio"], 2), "met": is_met}), flush=True)
    return is_met


def compare_speed(ours: Calendar, radicale: Calendar, rounds: int) -> list[bool]:
    verdicts = []
    for what, measure in {"first sync": Calendar.first_sync, "month": Calendar.month, "PUT": Calendar.put}.items():
        figures = ratio(measure, {"mailnode": ours, "radicale": radicale}, rounds)
        verdicts.append(report(what, figures, figures["ratio"] >= SPEEDUP_MIN))
    if differing := ours.in_month ^ radicale.in_month:
        raise RuntimeError(f"only one server finds these events in the month: {sorted(differing)}")
    return verdicts


def compare_growth(small: Calendar, large: Calendar, rounds: int) -> list[bool]:
    verdicts = []
    for calendar in (small, large):
        calendar.sync("", calendar.size)
    for what, measure in {"month": Calendar.month, "empty sync": Calendar.empty_sync}.items():
        figures = ratio(measure, {"small": small, "large": large}, rounds * GROWTH_SAMPLES_PER_ROUND)
        verdicts.append(report(f"{what}, {GROWTH} times the events", figures, figures["ratio"] <= SLOWDOWN_MAX))
    if missing := small.in_month - large.in_month:
        raise RuntimeError(f"the large calendar lacks these events in the month: {sorted(missing)}")
    return verdicts


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--events", type=int, default=10_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--radicale", default="radicale", metavar="PROGRAM")
    given = parser.parse_args()
    if not shutil.which(given.radicale):
        parser.error(f"{given.radicale} is not installed")
    with ExitStack() as cleanup:
        directory, numbers = cleanup.enter_context(tempfile.TemporaryDirectory()), around_origin(given.events)
        node = cleanup.enter_context(new_node(given.binary, directory, 1))
        ours = add_account(node, "ann@bench.test", numbers)
        radicale = start_radicale(given.radicale, Path(directory, "radicale"), numbers, cleanup)
        verdicts = compare_speed(ours, radicale, given.rounds)
        large = add_account(node, "bob@bench.test", around_origin(GROWTH * given.events))
        verdicts += compare_growth(ours, large, given.rounds)
    return int(not all(verdicts))


if __name__ == "__main__":
    sys.exit(main())
