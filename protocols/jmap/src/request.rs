//! A request as it comes (RFC 8620 section 3.3), and what the core capability promises of it.

use super::capability::Capability;
use super::error::RequestError;
use crate::limits::jmap::{CALLS_IN_REQUEST_MAX, REQUEST_BYTES_MAX};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// A method call.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Call {
    /// Its name, such as `Email/get`.
    pub method: String,
    /// As they came: references are not resolved.
    pub arguments: Map<String, Value>,
    /// The client's name for the call.
    pub id: String,
}

/// A request.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Request {
    /// What it may use.
    pub using: Vec<Capability>,
    /// Set by the server: methods are served even if `using` lacks their capability.
    pub is_lenient: bool,
    /// Its calls, in order.
    pub calls: Vec<Call>,
    /// Ids of objects that were created under names of the client; `None` when it does not want them back.
    pub created: Option<BTreeMap<String, String>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Raw {
    using: Vec<String>,
    method_calls: Vec<(String, Map<String, Value>, String)>,
    created_ids: Option<BTreeMap<String, String>>,
}

impl Request {
    /// Reads a request.
    ///
    /// # Errors
    /// [`RequestError`]; nothing of it is carried out then.
    pub fn parse(bytes: &[u8]) -> Result<Request, RequestError> {
        if bytes.len() > REQUEST_BYTES_MAX {
            return Err(RequestError::Limit("maxSizeRequest"));
        }
        Request::from_value(serde_json::from_slice(bytes).map_err(|error| RequestError::NotJson(error.to_string()))?)
    }

    /// Reads a request that is parsed JSON.
    pub(super) fn from_value(value: Value) -> Result<Request, RequestError> {
        let raw: Raw = serde_json::from_value(value).map_err(|error| RequestError::NotRequest(error.to_string()))?;
        if raw.method_calls.len() > CALLS_IN_REQUEST_MAX {
            return Err(RequestError::Limit("maxCallsInRequest"));
        }
        let offered = |name: &String| Capability::ALL.into_iter().find(|capability| capability.uri() == name);
        let known = |name: &String| offered(name).ok_or_else(|| RequestError::UnknownCapability(name.clone()));
        let using = raw.using.iter().map(known).collect::<Result<_, _>>()?;
        let calls = raw.method_calls.into_iter().map(|(method, arguments, id)| Call { method, arguments, id });
        Ok(Request { using, is_lenient: false, calls: calls.collect(), created: raw.created_ids })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(text: &str) -> &'static str {
        let problem = Request::parse(text.as_bytes()).unwrap_err().to_problem();
        let kind = problem["type"].as_str().unwrap().rsplit(':').next().unwrap().to_owned();
        ["notJSON", "notRequest", "unknownCapability", "limit"].into_iter().find(|known| *known == kind).unwrap()
    }

    #[test]
    fn requests_are_read_and_others_refused_with_the_reason() {
        let text = r#"{"using":["urn:ietf:params:jmap:core"],"methodCalls":[["Core/echo",{"a":1},"c0"]],"x":true}"#;
        let request = Request::parse(text.as_bytes()).unwrap();
        assert_eq!((request.using, request.calls[0].method.as_str()), (vec![Capability::Core], "Core/echo"));
        assert_eq!(error("{"), "notJSON");
        assert_eq!(error(&"[".repeat(10_000)), "notJSON");
        for text in ["[]", "7", r#"{"using":[]}"#, r#"{"using":[],"methodCalls":[["a",[],"0"]]}"#] {
            assert_eq!(error(text), "notRequest", "{text}");
        }
        assert_eq!(error(r#"{"using":["urn:x"],"methodCalls":[]}"#), "unknownCapability");
        let many = vec![r#"["Core/echo",{},"0"]"#; CALLS_IN_REQUEST_MAX + 1].join(",");
        assert_eq!(error(&format!(r#"{{"using":[],"methodCalls":[{many}]}}"#)), "limit");
    }
}
