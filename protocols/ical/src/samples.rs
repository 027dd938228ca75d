//! Calendars in the manner of the common programs, for tests. They are also the seeds of the fuzz target `ical`.

pub const APPLE: &str = include_str!("../../../fuzz/corpus/ical/apple");
pub const GOOGLE: &str = include_str!("../../../fuzz/corpus/ical/google");
pub const OUTLOOK: &str = include_str!("../../../fuzz/corpus/ical/outlook");
pub const THUNDERBIRD: &str = include_str!("../../../fuzz/corpus/ical/thunderbird");
pub const EVOLUTION: &str = include_str!("../../../fuzz/corpus/ical/evolution");
pub const VCARD: &str = include_str!("../../../fuzz/corpus/ical/vcard");

pub fn calendar(components: &str) -> String {
    format!("BEGIN:VCALENDAR\nVERSION:2.0\n{components}END:VCALENDAR\n")
}
