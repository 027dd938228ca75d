//! The vacation response of an account (RFC 8621 section 8) as a script: one that answers, and decides nothing else.

use chrono::DateTime;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::objects;
use model::{AccountId, Read, ReadError, UnixMillis};
use protocols_base::mime::write::base64_lines;
use protocols_sieve::{Script, ScriptError, compile};
use serde::Deserialize;

/// What JMAP keeps of it.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Response {
    is_enabled: bool,
    from_date: Option<String>,
    to_date: Option<String>,
    subject: Option<String>,
    text_body: Option<String>,
    html_body: Option<String>,
}

/// The script of a response that is on now, or its errors.
///
/// # Errors
/// When a row cannot be read.
pub fn script(
    rows: &dyn Read,
    account: AccountId,
    now: UnixMillis,
) -> Result<Option<Result<Script, Vec<ScriptError>>>, ReadError> {
    if journal::kind(rows, account, Kind::VACATION)?.count == 0 {
        return Ok(None);
    }
    let kept = objects(rows, account, Kind::VACATION, None, 1)?;
    let response: Option<Response> = kept.first().and_then(|(_, row)| serde_json::from_slice(&row.value).ok());
    Ok(response.filter(|response| response.is_on(now)).map(|response| compile(response.text().as_bytes())))
}

/// Whether a response is on now.
///
/// # Errors
/// When a row cannot be read.
pub fn has_vacation_reply(rows: &dyn Read, account: AccountId, now: UnixMillis) -> Result<bool, ReadError> {
    Ok(script(rows, account, now)?.is_some())
}

impl Response {
    fn is_on(&self, now: UnixMillis) -> bool {
        let now = i64::try_from(now).unwrap_or(i64::MAX);
        // JMAP takes no other dates.
        let is_past = |date: &String| DateTime::parse_from_rfc3339(date).is_ok_and(|at| at.timestamp_millis() <= now);
        let began = self.from_date.as_ref().is_none_or(is_past);
        let ended = self.to_date.as_ref().is_some_and(is_past);
        self.is_enabled && began && !ended
    }

    fn text(&self) -> String {
        let subject = self.subject.as_ref().map(|subject| format!(" :subject {}", string(subject))).unwrap_or_default();
        let plain = self.text_body.as_deref();
        let (kind, body) = match (plain, &self.html_body) {
            (None, Some(html)) => (" :mime", html_entity(html)),
            // A text is written for them when there is none (RFC 8621 section 8).
            _ => ("", plain.unwrap_or("I am away and will read your message when I am back.").to_owned()),
        };
        // All texts of one response count as one answer, so that a corrected text is not sent to everybody again.
        format!("require \"vacation\";\r\nvacation :handle \"jmap\"{subject}{kind} {};\r\n", string(&body))
    }
}

/// In base64: editors write HTML as one long line.
fn html_entity(html: &str) -> String {
    let header = "Content-Type: text/html; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n";
    header.to_owned() + &base64_lines(html.as_bytes())
}

/// A quoted string (RFC 5228 section 2.4.2), which can hold neither NUL nor a lone CR.
fn string(text: &str) -> String {
    let text = text.replace('\0', "").replace("\r\n", "\n").replace(['\r', '\n'], "\r\n");
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn response(json: &str) -> Response {
        serde_json::from_str(json).unwrap()
    }

    #[test]
    fn any_text_makes_a_script() {
        for text in ["plain", "a \"quote\" and a \\", "two\r\nlines\r\n.\r\n", "${x} caf\u{e9}", "", "a\0b\rc\nd"] {
            let of = |text_body, html_body| {
                let subject = Some(text.to_owned());
                Response { subject, text_body, html_body, ..Response::default() }.text()
            };
            for script in [of(Some(text.to_owned()), None), of(None, Some(text.to_owned())), of(None, None)] {
                assert!(compile(script.as_bytes()).is_ok(), "{script}");
            }
        }
    }

    #[test]
    fn it_is_on_between_its_dates() {
        let off = response(r#"{"isEnabled": false, "fromDate": null}"#);
        let on = response(
            r#"{"isEnabled": true, "fromDate": "1970-01-01T00:00:01Z", "toDate": "1970-01-01T02:00:02+02:00"}"#,
        );
        assert_eq!([999, 1_000, 1_999, 2_000].map(|now| on.is_on(now)), [false, true, true, false]);
        assert!(!off.is_on(1_000));
    }
}
