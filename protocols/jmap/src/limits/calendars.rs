//! Bounds of JMAP for calendars. Those of CalDAV apply too.

/// Occurrences of one series in an expanded query: an hourly one over two months. A denser series is listed once.
pub const OCCURRENCES_PER_SERIES_MAX: usize = 2_000;
/// Events and occurrences that one query sorts, about 100 bytes each: as many as an account can have events.
pub const QUERIED_EVENTS_MAX: usize = 250_000;
/// Bytes of the events in one response: each occurrence repeats the description of its series.
pub const SHOWN_EVENT_BYTES_MAX: usize = 50_000_000;
