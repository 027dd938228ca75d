//! The HTTP answers of the service: media types and problem details (RFC 7807).

use mail_api::mail::Answer;
use protocols_base::store::StoreError;
use protocols_jmap::RequestError;
use serde_json::{Value, json};

pub const JSON: &str = "application/json";
const PROBLEM: &str = "application/problem+json";

pub trait IntoAnswer {
    fn into_answer(self) -> Answer;
}

impl IntoAnswer for RequestError {
    fn into_answer(self) -> Answer {
        Answer { status: 400, media_type: PROBLEM, body: self.to_problem().to_string().into_bytes() }
    }
}

pub fn problem(status: u16, kind: &str, detail: &str) -> Answer {
    Answer { status, media_type: PROBLEM, body: details(status, kind, detail).to_string().into_bytes() }
}

/// RFC 8620 section 3.6.1.
pub fn upload_too_large(bytes_max: u64) -> Answer {
    let detail = format!("an upload can have at most {bytes_max} bytes (maxSizeUpload)");
    let mut body = details(413, "urn:ietf:params:jmap:error:limit", &detail);
    body["limit"] = json!("maxSizeUpload");
    Answer { status: 413, media_type: PROBLEM, body: body.to_string().into_bytes() }
}

/// RFC 7807.
pub fn details(status: u16, kind: &str, detail: &str) -> Value {
    json!({ "type": kind, "status": status, "detail": detail })
}

/// I10: without a quorum a client hears so within seconds.
pub fn unavailable(error: StoreError) -> Answer {
    problem(status_of(error), "about:blank", &error.to_string())
}

pub fn status_of(error: StoreError) -> u16 {
    if error == StoreError::Internal { 500 } else { 503 }
}
