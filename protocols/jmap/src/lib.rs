//! JMAP, and the formats that it reads for clients: vCard, iCalendar, TNEF and S/MIME.
//! No sockets, tasks, clocks, randomness or storage: time and random bytes are arguments.
#![forbid(unsafe_code)]

pub mod calendars;
pub mod invitation;
pub mod jmap;
pub mod jscalendar;
pub mod limits;
pub mod unpack;
pub mod vcard;
