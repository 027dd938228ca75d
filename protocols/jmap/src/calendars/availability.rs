//! Principal/getAvailability, by address. The caller reads the busy time, which is in another account.

use crate::arguments::{self, Moment};
use crate::error::MethodError;
use chrono::DateTime;
use protocols_dav::limits::dav::FREE_BUSY_DAYS_MAX;
use protocols_dav::schedule::Availability;
use protocols_ical::free_busy::Busy;
use protocols_ical::time::{DAY_SECONDS, Range};
use serde::Deserialize;
use serde_json::{Map, Value, json};

pub struct GetAvailability {
    /// In lower case.
    pub address: String,
    pub range: Range,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arguments {
    email: String,
    utc_start: Moment,
    utc_end: Moment,
}

impl GetAvailability {
    pub fn parse(given: Map<String, Value>) -> Result<GetAvailability, MethodError> {
        let Arguments { email, utc_start, utc_end } = arguments::read(given)?;
        let range = Range { start: utc_start.0.div_euclid(1000), end: utc_end.0.div_euclid(1000) };
        if range.end <= range.start {
            return Err(MethodError::invalid_arguments("utcEnd must follow utcStart"));
        }
        if range.end - range.start > FREE_BUSY_DAYS_MAX * DAY_SECONDS {
            return Err(MethodError::new("tooLarge", format!("a call is limited to {FREE_BUSY_DAYS_MAX} days")));
        }
        Ok(GetAvailability { address: email.to_lowercase(), range })
    }

    pub fn response(found: Availability) -> Result<Value, MethodError> {
        match found {
            Availability::Known(busy) => Ok(json!({ "list": Vec::from_iter(busy.periods().into_iter().map(period)) })),
            Availability::Unknown => Err(MethodError::new("notFound", "no such user, or none whom you may ask about")),
            Availability::Unavailable => Err(MethodError::new("serverUnavailable", "cannot read the calendars now")),
        }
    }
}

fn period((start, end, busy): (i64, i64, Busy)) -> Value {
    let text = |instant| DateTime::from_timestamp(instant, 0).map(|at| at.format("%Y-%m-%dT%H:%M:%SZ").to_string());
    let status = match busy {
        Busy::Firm => "confirmed",
        Busy::Tentative => "tentative",
        Busy::Unavailable => "unavailable",
    };
    json!({ "utcStart": text(start), "utcEnd": text(end), "busyStatus": status })
}
