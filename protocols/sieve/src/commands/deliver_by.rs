//! Until when a redirected message is to be delivered: the tags of `redirect-deliverby` (RFC 6009 section 7).

use crate::compile::{Call, Template};
use crate::error::{ScriptError, quoted};
use crate::extension::Extension;
use crate::run::{Halt, Run};
use chrono::DateTime;
use model::queue::deliver_by::{ByMode, DeliverBy};

/// The tags as a script has them.
#[derive(Debug)]
pub(super) struct Limit {
    time: Time,
    mode: ByMode,
    trace: bool,
}

#[derive(Debug)]
enum Time {
    /// Seconds from the run on.
    Relative(u64),
    /// A date-time of RFC 3339.
    Absolute(Template),
}

impl Limit {
    /// ```text
    /// [:bytimerelative <rlimit: number> / :bytimeabsolute <alimit: string> [:bymode "notify"|"return"] [:bytrace]]
    /// ```
    pub(super) fn of(call: &mut Call<'_>) -> Result<Option<Limit>, ScriptError> {
        let needs = Some(Extension::RedirectDeliverBy);
        let relative = call.tagged_number("bytimerelative", needs)?;
        let absolute = call.tagged_text("bytimeabsolute", needs)?;
        let (mode, trace) = (call.tagged_constant("bymode", needs)?, call.flag("bytrace", needs)?);
        let wrong = |text: &str| Err(ScriptError::new(call.at, text));
        let time = match (relative, absolute) {
            (Some(_), Some(_)) => return wrong("redirect cannot have both :bytimerelative and :bytimeabsolute"),
            (Some(seconds), None) => Time::Relative(seconds),
            (None, Some(text)) => Time::Absolute(text),
            (None, None) if mode.is_some() || trace => {
                return wrong(":bymode and :bytrace require :bytimerelative or :bytimeabsolute");
            }
            (None, None) => return Ok(None),
        };
        if let Time::Absolute(Template::Constant(text)) = &time
            && milliseconds(text).is_none()
        {
            return wrong(&not_a_time(text));
        }
        let mode = match mode.map(|mode| mode.to_ascii_lowercase()).as_deref() {
            None | Some("return") => ByMode::Return,
            Some("notify") => ByMode::Notify,
            Some(_) => return wrong(":bymode must be \"notify\" or \"return\""),
        };
        Ok(Some(Limit { time, mode, trace }))
    }

    /// What they mean in this run.
    pub(super) fn meant(&self, run: &mut Run<'_>) -> Result<DeliverBy, Halt> {
        let at = match &self.time {
            Time::Relative(seconds) => {
                u64::try_from(run.occasion.now).unwrap_or_default().saturating_add(*seconds).saturating_mul(1000)
            }
            Time::Absolute(text) => {
                let text = run.text(text)?;
                milliseconds(&text).ok_or_else(|| Halt::error(not_a_time(&text)))?
            }
        };
        Ok(DeliverBy { at, mode: self.mode, trace: self.trace })
    }
}

/// The example of RFC 6009 section 7.2 has a zone without a colon, which RFC 3339 does not allow.
fn milliseconds(text: &str) -> Option<u64> {
    let time = DateTime::parse_from_rfc3339(text);
    let time = time.or_else(|_| DateTime::parse_from_str(text, "%Y-%m-%dT%H:%M:%S%z")).ok()?;
    u64::try_from(time.timestamp_millis()).ok()
}

fn not_a_time(text: &str) -> String {
    format!("{} is not a valid time: use the form \"2026-12-31T20:00:00+01:00\"", quoted(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_have_a_zone() {
        for same in ["1970-01-02T00:00:01Z", "1970-01-02T01:00:01+01:00", "1970-01-02T01:00:01+0100"] {
            assert_eq!(milliseconds(same), Some(86_401_000), "{same}");
        }
        for wrong in ["", "1970-01-02", "1970-01-02T00:00:01", "20:00", "1969-12-31T00:00:00Z"] {
            assert_eq!(milliseconds(wrong), None, "{wrong}");
        }
    }
}
