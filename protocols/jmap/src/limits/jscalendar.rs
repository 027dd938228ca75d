//! Bounds of the events that JMAP clients write.

/// Bytes of a new event's UID. RFC 5545 section 3.8.4.7 asks programs to keep 255.
pub const EVENT_UID_BYTES_MAX: usize = 255;

/// Alerts of an event, each of which an edit of the series copies into every exception. Clients offer five at most.
pub const ALERTS_MAX: usize = 100;

/// Bytes of an event's colour. The longest name in CSS has 20.
pub const COLOR_BYTES_MAX: usize = 32;
