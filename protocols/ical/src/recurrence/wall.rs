//! Wall-clock time as seconds since 1970-01-01T00:00 on the same clock. Rules run on it, so every day has 24 hours.

use crate::time::{Duration, Form, Time};
use crate::zone::Zones;

pub use crate::time::{DAY_SECONDS as DAY, civil as local, seconds as of};

/// The first and last second of the years 0000 to 9999, which iCalendar can write.
pub const MIN: i64 = -62_167_219_200;
pub const MAX: i64 = 253_402_300_799;

pub fn midnight(wall: i64) -> i64 {
    wall - wall.rem_euclid(DAY)
}

/// Monday is 0.
pub fn weekday(wall: i64) -> i64 {
    (wall.div_euclid(DAY) + 3).rem_euclid(7)
}

pub fn time(wall: i64, form: &Form) -> Time {
    let wall = wall.clamp(MIN, MAX);
    Time { local: local(if *form == Form::Date { midnight(wall) } else { wall }), form: form.clone() }
}

/// `instant` in this form, or in UTC for the second pass of a repeated hour, which local time cannot name.
pub fn naming(zones: &Zones, instant: i64, form: &Form) -> Time {
    let local = time(of(zones.local(instant, form)), form);
    if matches!(form, Form::Zoned(_)) && zones.resolve(&local) != instant { Time::utc(instant) } else { local }
}

/// `duration` after `start`, which is at `instant`. Days are nominal, and seconds exact (RFC 5545 section 3.3.6).
pub fn after(zones: &Zones, start: &Time, instant: i64, duration: Duration) -> i64 {
    let day = match duration.days {
        0 => instant,
        days => zones.resolve(&time(of(start.local).saturating_add(days.saturating_mul(DAY)), &start.form)),
    };
    day.saturating_add(duration.seconds)
}

/// No earlier wall-clock time resolves to `instant` or later.
pub fn earliest(zones: &Zones, instant: i64, form: &Form) -> i64 {
    let [before, after] = readings(zones, instant, form);
    before.min(after)
}

/// No later wall-clock time resolves to `instant` or earlier.
pub fn latest(zones: &Zones, instant: i64, form: &Form) -> i64 {
    let [before, after] = readings(zones, instant, form);
    before.max(after) + if *form == Form::Date { DAY } else { 0 }
}

/// What the clock shows at `instant` with the offsets of the day before and the day after, which differ near a change.
fn readings(zones: &Zones, instant: i64, form: &Form) -> [i64; 2] {
    if instant < MIN + 4 * DAY {
        return [MIN, MIN + 5 * DAY];
    }
    if instant > MAX - 4 * DAY {
        return [MAX - 5 * DAY, MAX];
    }
    [-DAY, DAY].map(|distance| of(zones.local(instant + distance, form)) - distance)
}
