"""Python's caldav finds the account, makes a calendar, and expands, syncs, changes and completes what is in it."""

from datetime import UTC, datetime

import caldav
from common import CERTIFICATE, event, options


def day(number):
    return datetime(2027, 1, number, tzinfo=UTC)


def summaries(items):
    return sorted(str(item.component["SUMMARY"]) for item in items)


def check_events(calendar):
    calendar.add_event(event("weekly", "Weekly", "RRULE:FREQ=WEEKLY", "EXDATE:20270111T100000Z"))
    single = calendar.add_event(event("single", "Grüße & <more>"))
    assert summaries(calendar.search(event=True, start=day(4), end=day(5))) == ["Grüße & <more>", "Weekly"]
    assert calendar.search(event=True, start=day(11), end=day(12)) == []
    expanded = calendar.search(event=True, start=day(1), end=day(31), server_expand=True)
    assert sorted(item.component.start.day for item in expanded) == [4, 4, 18, 25], [item.data for item in expanded]

    copy = calendar.get_objects_by_sync_token(load_objects=True, disable_fallback=True)
    assert len(copy) == 2
    with single.edit_icalendar_component() as component:
        component["SUMMARY"] = "Changed"
    single.save()
    calendar.get_event_by_uid("weekly").delete()
    changed, deleted = copy.sync()
    assert (summaries(changed), len(deleted)) == (["Changed"], 1)
    assert copy.sync() == ([], [])


def check_tasks(calendar):
    task = calendar.add_todo(summary="Buy milk", due=day(6))
    assert summaries(calendar.get_todos()) == ["Buy milk"]
    task.complete()
    assert calendar.get_todos() == []
    assert summaries(calendar.get_todos(include_completed=True)) == ["Buy milk"]


def main():
    given = options(__doc__).parse_args()
    login = {"username": given.user, "password": given.password, "ssl_verify_cert": CERTIFICATE or True}
    with caldav.DAVClient(given.url, enable_rfc6764=False, **login) as client:
        principal = client.principal()
        calendar = principal.make_calendar(name="Python's", cal_id="python")
        assert "Python's" in [it.get_display_name() for it in principal.calendars()]
        check_events(calendar)
        check_tasks(calendar)
        calendar.delete()
        assert "Python's" not in [it.get_display_name() for it in principal.calendars()]


if __name__ == "__main__":
    main()
