"""Compares a CalDAV server's expansion of generated series with that of recurring-ical-events.

    expansion.py --url CALENDAR --user NAME --password PASSWORD

Needs recurring-ical-events and a current tzdata, and a calendar without a time zone of its own. A difference is settled
only if the library returns exactly the server's occurrences once its known departures from RFC 5545 are corrected.
"""

import argparse
import base64
import contextlib
import http.client
import itertools
import random
import re
import sys
import zoneinfo
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from enum import Enum
from unittest import mock
from urllib.parse import urlsplit
from xml.etree import ElementTree

import icalendar
import recurring_ical_events
from dateutil.rrule import rrulestr


class Departure(Enum):
    """Where the library departs from RFC 5545."""

    COUNT = "3.3.10: DTSTART counts as the first occurrence, also if it does not match the rule"
    MIXED_BYDAY = "3.3.10: BYDAY is a list, so days with and without an ordinal add up"
    BYWEEKNO = "3.3.10: BYWEEKNO without a day takes the weekday from DTSTART"
    FIRST_WEEK = "3.3.10: BYSETPOS counts from the beginning of the week, also in the first"
    PERIOD = "3.8.5.2, and RFC 4791 9.9: a period that starts before a range can overlap it"
    EXACT = "3.8.5.3, 3.3.6: DTEND and a DURATION's hours are exact over a clock change"
    DUPLICATE = "3.8.5.3, 3.3.5: a time in a gap and the same instant after it are one occurrence"
    INSTANT = "3.8.5.1, 3.8.4.4: EXDATE and RECURRENCE-ID name one instant, not also its digits in UTC"


def wall(text):
    """A wall-clock time, which has no zone."""
    return datetime.fromisoformat(text)


RULE_DEPARTURES = {Departure.COUNT, Departure.MIXED_BYDAY, Departure.BYWEEKNO, Departure.FIRST_WEEK}
WEEKDAYS = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"]
ZONES = [
    *("Europe/Berlin", "Europe/London", "America/New_York", "America/Vancouver", "America/Havana", "America/Santiago"),
    *("Africa/Casablanca", "Asia/Kathmandu", "Australia/Lord_Howe", "Pacific/Auckland"),
]
# Clock changes in these zones, the turn of the year, and a leap day.
BUSY_DAYS = [wall(f"2027{day}") for day in ("0314", "0328", "0404", "0905", "0926", "1003", "1031", "1107", "1231")]
BUSY_DAYS.append(wall("20280229"))
RANGES = [
    ("20270101T000000Z", "20280101T000000Z"),
    ("20270328T003000Z", "20270328T020000Z"),
    ("20271031T000000Z", "20271107T063000Z"),
    ("20271231T120000Z", "20280301T090000Z"),
    ("20321225T000000Z", "20330110T000000Z"),
]
HORIZON = wall("20330301")
REPORT = """<C:calendar-query xmlns:D="DAV:" xmlns:C="urn:ietf:params:xml:ns:caldav">
<D:prop><C:calendar-data><C:expand start="{0}" end="{1}"/></C:calendar-data></D:prop>
<C:filter><C:comp-filter name="VCALENDAR"><C:comp-filter name="VEVENT"><C:time-range start="{0}" end="{1}"/>
</C:comp-filter></C:comp-filter></C:filter></C:calendar-query>"""


@dataclass
class Event:
    """A master or an exception. Times are on the series' wall clock."""

    summary: str
    start: datetime
    length: timedelta
    end_as: str  # DTEND, DURATION, or empty for neither
    sequence: int
    original: datetime | None = None
    original_form: str = ""
    is_range: bool = False


@dataclass
class Series:
    uid: str
    form: str  # date, floating, UTC, or the name of a zone
    events: list[Event]  # the master first
    rule: dict[str, str]
    rdates: list[datetime] = field(default_factory=list)
    periods: dict[datetime, timedelta] = field(default_factory=dict)
    exdates: list[tuple[datetime, str]] = field(default_factory=list)  # with the form to write

    def instant(self, time):
        return time.replace(tzinfo=zoneinfo.ZoneInfo(self.form) if self.form in ZONES else UTC).astimezone(UTC)

    def line(self, name, time, form=""):
        form = form or self.form
        if form == "date":
            return f"{name};VALUE=DATE:{time:%Y%m%d}"
        if form == "UTC":
            return f"{name}:{self.instant(time):%Y%m%dT%H%M%SZ}"
        return f"{name}{'' if form == 'floating' else f';TZID={form}'}:{time:%Y%m%dT%H%M%S}"

    def text(self):
        lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//mailnode//expansion//EN"]
        for event in self.events:
            lines += ["BEGIN:VEVENT", f"UID:{self.uid}", "DTSTAMP:20270101T000000Z", f"SUMMARY:{event.summary}"]
            lines += [f"SEQUENCE:{event.sequence}", self.line("DTSTART", event.start)]
            if event.end_as == "DTEND":
                lines.append(self.line("DTEND", event.start + event.length))
            elif event.end_as:
                lines.append(f"DURATION:{duration_text(event.length)}")
            if event.original:
                name = "RECURRENCE-ID;RANGE=THISANDFUTURE" if event.is_range else "RECURRENCE-ID"
                lines.append(self.line(name, event.original, event.original_form))
            else:
                lines += [f"RRULE:{rule_text(self.rule)}"] if self.rule else []
                lines += [self.line("RDATE", time) for time in self.rdates]
                for time, length in self.periods.items():
                    lines.append(f"{self.line('RDATE;VALUE=PERIOD', time)}/{duration_text(length)}")
                lines += [self.line("EXDATE", time, form) for time, form in self.exdates]
            lines.append("END:VEVENT")
        return "\r\n".join([*lines, "END:VCALENDAR", ""])


def duration_text(length):
    return f"P{length.days}D" + (f"T{length.seconds // 60}M" if length.seconds else "")


def rule_text(rule):
    return ";".join(f"{name}={value}" for name, value in rule.items())


def generate_parts(rng, frequency, start, is_timed):
    """BY parts that all admit `start`: dateutil searches up to the year 9999 for a rule that never matches."""

    def some(own, others):
        return ",".join(sorted({str(value) for value in [own, *rng.sample(list(others), rng.randint(0, 3))]}))

    day, in_year = WEEKDAYS[start.weekday()], start.timetuple().tm_yday
    month_left = ((start.replace(day=28) + timedelta(4)).replace(day=1) - start).days
    year_left = (start.replace(month=12, day=31) - start).days + 1
    parts = {}
    if rng.random() < (0.5 if frequency == "YEARLY" else 0.15):
        parts["BYMONTH"] = some(start.month, range(1, 13))
    choices = {"WEEKLY": ["", "day", "day"], "MONTHLY": ["", "day", "nth", "nth", "monthday", "day monthday"]}
    choices["YEARLY"] = [*choices["MONTHLY"], "yearday", "week", "week day"]
    chosen = rng.choice(choices.get(frequency, ["", "", "", "day", "monthday"])).split()
    if "day" in chosen:
        parts["BYDAY"] = some(day, WEEKDAYS)
    if "nth" in chosen:
        in_month = frequency == "MONTHLY" or "BYMONTH" in parts
        number, left = (start.day, month_left) if in_month else (in_year, year_left)
        others = [f"{ordinal}{name}" for ordinal in (1, 2, 5, -1, -2) for name in WEEKDAYS]
        parts["BYDAY"] = some(f"{rng.choice([(number + 6) // 7, -((left + 6) // 7)])}{day}", [*others, "WE"])
    if "monthday" in chosen:
        parts["BYMONTHDAY"] = some(rng.choice([start.day, -month_left]), [1, 13, 15, 29, 30, 31, -1, -2, -31])
    if "yearday" in chosen:
        parts["BYYEARDAY"] = some(rng.choice([in_year, -year_left]), [1, 60, 100, 365, 366, -1, -306, -366])
    if "week" in chosen:
        parts.pop("BYMONTH", None)
        parts["BYWEEKNO"] = some(start.isocalendar().week, [1, 2, 20, 52, 53, -1, -2])
    if is_timed and rng.random() < 0.2:
        parts["BYHOUR"] = some(start.hour, [0, 1, 2, 3, 9, 17, 23])
    if is_timed and rng.random() < 0.1:
        parts["BYMINUTE"] = f"{start.minute},45"
    if is_timed and rng.random() < 0.03:
        parts["BYSECOND"] = "0,30"
    if parts and "nth" not in chosen and rng.random() < 0.2:
        parts["BYSETPOS"] = some(rng.choice([1, -1]), [2, 3, -2])
    return parts


def generate_rule(rng, series):
    master, is_timed = series.events[0], series.form != "date"
    frequency = rng.choice(["YEARLY", "MONTHLY", "WEEKLY", "DAILY", *(["HOURLY"] if is_timed else [])])
    days = {"HOURLY": 3, "DAILY": 60, "WEEKLY": 400, "MONTHLY": 1200, "YEARLY": 8000}[frequency]
    if rng.random() < 0.8:
        master.start -= timedelta(rng.randrange(days // 2 + 1))
    interval = rng.choice([1, 1, 1, 2, 3, 5, 7])
    rule = {"FREQ": frequency, "INTERVAL": str(interval), **generate_parts(rng, frequency, master.start, is_timed)}
    if rng.random() < 0.3:
        rule["WKST"] = rng.choice(WEEKDAYS)
    if interval == 1 and rng.random() < 0.1:
        master.start -= timedelta(1)
    end = rng.random() * (0.8 if frequency == "HOURLY" else 0.9 if frequency == "DAILY" else 1.3)
    if end < 0.4:
        rule["COUNT"] = str(rng.randint(1, 40))
    elif end < 0.8:
        until = master.start + timedelta(rng.randint(1, 2 * days), rng.choice([0, 0, -1, 3600]))
        rule["UNTIL"] = series.line("", until, "UTC" if series.form in ZONES else "").split(":")[1]
    return rule


def generate_event(rng, series, summary, start):
    if series.form == "date":
        length, default = timedelta(rng.choice([1, 1, 2, 9])), timedelta(1)
    else:
        length, default = timedelta(minutes=rng.choice([90, 90, 120, 600, 1440, 3000])), timedelta()
    end_as = rng.choice(["DTEND", "DTEND", "DURATION", ""])
    return Event(summary, start, length if end_as else default, end_as, rng.randrange(3))


def generate(rng, uid):
    series = Series(uid, rng.choice(["date", "date", "date", "floating", "UTC", *ZONES]), [], {})
    is_timed, is_zoned = series.form != "date", series.form in ZONES
    start = rng.choice(BUSY_DAYS)
    if is_timed:
        start = start.replace(hour=rng.choice([0, 1, 2, 2, 3, 9, 14, 23]), minute=rng.choice([0, 0, 15, 30]))
    series.events.append(generate_event(rng, series, "master", start))
    series.rule = generate_rule(rng, series) if rng.random() < 0.95 else {}

    def moved(time):
        return time + timedelta(rng.choice([0, 1, -2, 30, -400]), rng.choice([0, 3600, -5400]) if is_timed else 0)

    if not series.rule or rng.random() < 0.2:
        series.rdates = sorted({moved(start) for _ in range(3)})
    if is_timed and rng.random() < 0.1:
        series.periods = {rng.choice(BUSY_DAYS) + timedelta(minutes=7): timedelta(hours=rng.choice([1, 5, 30]))}
    near = (time for time in rule_starts(series, set(Departure)) if time >= start - timedelta(3))
    known = {series.instant(time): time for time in [*itertools.islice(near, 12), *series.rdates]}
    for number, time in enumerate(rng.sample(list(known.values()), min(len(known), rng.choice([0, 0, 1, 2, 5])))):
        if rng.random() < 0.5:
            series.exdates.append((time, rng.choice(["", "", "UTC", "floating"]) if is_zoned else ""))
            continue
        event = generate_event(rng, series, f"exception {number}", moved(time))
        event.original, event.is_range = time, rng.random() < 0.15
        event.original_form = "UTC" if is_zoned and not event.is_range and rng.random() < 0.3 else ""
        series.events.append(event)
    return series


def rule_starts(series, corrected):
    """The rule's wall-clock times after DTSTART, by dateutil, which the library uses."""
    if not series.rule:
        return
    first, rule = series.events[0].start, dict(series.rule)
    count, until, begin = int(rule.pop("COUNT", sys.maxsize)), rule.pop("UNTIL", "99990101"), first
    if Departure.BYWEEKNO in corrected and "BYWEEKNO" in rule:
        rule.setdefault("BYDAY", WEEKDAYS[first.weekday()])
    if Departure.FIRST_WEEK in corrected and rule["FREQ"] == "WEEKLY":
        rule.setdefault("BYDAY", WEEKDAYS[first.weekday()])
        begin -= timedelta((first.weekday() - WEEKDAYS.index(rule.get("WKST", "MO"))) % 7)
    rules = [rule]
    if Departure.MIXED_BYDAY in corrected and re.search(r"\d", rule.get("BYDAY", "")):
        rules = [rule | {"BYDAY": day} for day in rule["BYDAY"].split(",")]
    text = "\n".join(f"RRULE:{rule_text(rule)}" for rule in rules)
    times = (time for time in rrulestr(text, dtstart=begin) if time >= first)
    if Departure.COUNT in corrected:
        times, count = (time for time in times if time > first), count - 1
    for time in itertools.islice(times, count):
        if time > HORIZON or series.instant(time) > instant(until) + timedelta(1):
            return
        if time > first and series.instant(time) <= instant(until):
            yield time


def instant(text):
    """Dates and floating times are in UTC."""
    return wall(text).replace(tzinfo=UTC)


def written(time):
    """As an expansion has it: zoned times in UTC, and others unchanged."""
    if not isinstance(time, datetime):
        return f"{time:%Y%m%d}"
    return f"{time.astimezone(UTC):%Y%m%dT%H%M%SZ}" if time.tzinfo else f"{time:%Y%m%dT%H%M%S}"


def exact_end(series, found):
    event = next(event for event in series.events if event.summary == found["SUMMARY"])
    start, original = found["DTSTART"].dt, written(found["RECURRENCE-ID"].dt)
    periods = (length for time, length in series.periods.items() if written(series.instant(time)) == original)
    length = next(periods, None)
    if length is None and event.end_as == "DTEND":
        exact = series.instant(event.start + event.length) - series.instant(event.start)
        return start.astimezone(UTC) + max(exact, timedelta())
    length = length or event.length
    return (start + timedelta(length.days)).astimezone(UTC) + timedelta(seconds=length.seconds)


def only_instant(time):
    return (time.astimezone(UTC).replace(tzinfo=None),)


def expected(series, corrected):
    """For each range, the library's occurrences as sorted (start, end, RECURRENCE-ID, SUMMARY)."""
    if corrected & RULE_DEPARTURES:
        series = replace(series, rule={}, rdates=[*series.rdates, *rule_starts(series, corrected)])
    is_exact = Departure.EXACT in corrected
    margin = timedelta(2 if is_exact or Departure.PERIOD in corrected else 0)
    with contextlib.ExitStack() as patches:
        if Departure.INSTANT in corrected:
            series = replace(series, exdates=[(time, "") for time, _ in series.exdates])
            for module in ("series.rrule", "adapters.component"):
                patches.enter_context(mock.patch(f"recurring_ical_events.{module}.to_recurrence_ids", only_instant))
        query = recurring_ical_events.of(icalendar.Calendar.from_ical(series.text()))
        answers = []
        for start, end in (map(instant, times) for times in RANGES):
            rows = []
            for found in query.between(start - margin, end + margin):
                first = written(found["DTSTART"].dt)
                last = written(exact_end(series, found) if is_exact else found["DTEND"].dt)
                if not margin or (instant(first) < end and (start < instant(last) or start <= instant(first))):
                    rows.append((first, last, written(found["RECURRENCE-ID"].dt), str(found["SUMMARY"])))
            if Departure.DUPLICATE in corrected:
                rows = {row[2]: row for row in reversed(rows)}.values()
            answers.append(sorted(rows))
        return answers


def possible_departures(series):
    rule, is_zoned = series.rule, series.form in ZONES
    days = rule.get("BYDAY", "").split(",")
    is_possible = {
        Departure.COUNT: "COUNT" in rule,
        Departure.MIXED_BYDAY: len({day in WEEKDAYS for day in days}) == 2,
        Departure.BYWEEKNO: "BYWEEKNO" in rule and "BYDAY" not in rule,
        Departure.FIRST_WEEK: rule.get("FREQ") == "WEEKLY" and "BYSETPOS" in rule,
        Departure.PERIOD: bool(series.periods),
        Departure.EXACT: is_zoned,
        Departure.DUPLICATE: is_zoned,
        Departure.INSTANT: is_zoned and bool(series.exdates or series.events[1:]),
    }
    return [departure for departure in Departure if is_possible[departure]]


def explain(series, answers):
    """The fewest corrections with which the library gives `answers`, or None."""
    possible = possible_departures(series)
    subsets = (subset for size in range(len(possible) + 1) for subset in itertools.combinations(possible, size))
    return next((subset for subset in subsets if expected(series, set(subset)) == answers), None)


def request(url, authorization, method, body, headers):
    parts = urlsplit(url)
    connect = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    with contextlib.closing(connect(parts.netloc, timeout=600)) as connection:
        connection.request(method, parts.path, body.encode(), {"Authorization": authorization, **headers})
        response = connection.getresponse()
        answer = response.read()
    if response.status not in (201, 204, 207):
        raise AssertionError(f"{method} {url}: {response.status} {answer[:500]!r}\n{body}")
    return answer


def served(multistatus):
    """The occurrences of each UID, as `expected` has them."""
    rows = defaultdict(list)
    for data in ElementTree.fromstring(multistatus).iter("{urn:ietf:params:xml:ns:caldav}calendar-data"):
        text = re.sub(r"\n[ \t]", "", (data.text or "").replace("\r", ""))
        for event in text.split("BEGIN:VEVENT")[1:]:
            values = dict(re.findall(r"^([A-Z-]+)[^:\n]*:(.*)$", event, re.MULTILINE))
            start = values["DTSTART"]
            is_date = "T" not in start
            length = icalendar.vDuration.from_ical(values.get("DURATION", "P1D" if is_date else "PT0S"))
            end = values.get("DTEND") or written((wall(start).date() if is_date else wall(start)) + length)
            rows[values["UID"]].append((start, end, values.get("RECURRENCE-ID", start), values.get("SUMMARY", "")))
    return rows


def describe(series, answers):
    lines = [series.text()]
    for times, got, wanted in zip(RANGES, answers, expected(series, set(possible_departures(series))), strict=True):
        for name, one, other in (("server", got, wanted), ("corrected library", wanted, got)):
            if extra := list((Counter(one) - Counter(other)).elements()):
                lines.append(f"{'/'.join(times)}: only the {name} has {len(extra)}: {extra[:3]}")
    return "\n".join(lines)


def compare(url, user, password, count=5000, seed=1):
    """Stores `count` series in the calendar at `url`, and prints a summary.

    Raises AssertionError if a request fails or a difference is not settled by the RFC.
    """
    # The system's zone data may be older than the tzdata package.
    zoneinfo.reset_tzpath([])
    zoneinfo.ZoneInfo.clear_cache()
    url = url.rstrip("/") + "/"
    authorization = "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()
    everything = [generate(random.Random(f"{seed}-{n}"), f"expansion-{seed}-{n}") for n in range(count)]

    def put(series):
        request(f"{url}{series.uid}.ics", authorization, "PUT", series.text(), {"Content-Type": "text/calendar"})

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(put, everything))
    headers = {"Content-Type": "application/xml", "Depth": "1"}
    reports = [served(request(url, authorization, "REPORT", REPORT.format(*times), headers)) for times in RANGES]

    settled, equal, unsettled = Counter(), 0, 0
    for series in everything:
        answers = [sorted(report[series.uid]) for report in reports]
        departures = explain(series, answers)
        if departures is None:
            unsettled += 1
            if unsettled <= 10:
                print(describe(series, answers), end="\n\n")
        elif departures:
            settled.update(departures)
        else:
            equal += 1
    total = sum(len(rows) for report in reports for rows in report.values())
    print(f"{count} series, {total} occurrences in {len(RANGES)} ranges: {equal} equal, {unsettled} unsettled")
    print(f"{count - equal - unsettled} differ where RFC 5545 decides against the library, some in several ways:")
    for departure, number in settled.most_common():
        print(f"{number:6}  section {departure.value}")
    if unsettled:
        raise AssertionError(f"{unsettled} series differ from recurring-ical-events (seed {seed})")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("--url", "--user", "--password"):
        parser.add_argument(name, required=True)
    parser.add_argument("--count", type=int, default=5000)
    parser.add_argument("--seed", type=int, default=1)
    try:
        compare(**vars(parser.parse_args()))
    except AssertionError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
