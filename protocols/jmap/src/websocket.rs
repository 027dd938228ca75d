//! Messages of a JMAP WebSocket (RFC 8887 section 4.3): requests and push settings in, responses and errors out.

use super::error::RequestError;
use super::request::Request;
use crate::limits::jmap::REQUEST_BYTES_MAX;
use serde::Deserialize;
use serde_json::{Map, Value, json};

/// A message of the client.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// A request with the client's id for it, or the reason why it is rejected.
    Request {
        /// Returned with the response.
        id: Option<String>,
        /// What to carry out.
        request: Result<Request, RequestError>,
    },
    /// WebSocketPushEnable (section 4.3.5.2).
    PushEnable {
        /// Data types whose changes are pushed; `None` for all.
        types: Option<Vec<String>>,
        /// The last `pushState` that the client received: changes since then are pushed at once.
        since: Option<String>,
    },
    /// WebSocketPushDisable (section 4.3.5.3).
    PushDisable,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct PushEnable {
    data_types: Option<Vec<String>>,
    push_state: Option<String>,
}

impl Message {
    /// Parses a message. Anything that is not one becomes a rejected request.
    pub fn parse(text: &str) -> Message {
        let rejected = |id, error| Message::Request { id, request: Err(error) };
        if text.len() > REQUEST_BYTES_MAX {
            return rejected(None, RequestError::Limit("maxSizeRequest"));
        }
        let value: Value = match serde_json::from_str(text) {
            Ok(value) => value,
            Err(error) => return rejected(None, RequestError::NotJson(error.to_string())),
        };
        let member = |name: &str| value.get(name).and_then(Value::as_str).map(str::to_owned);
        let id = member("id");
        match member("@type").as_deref() {
            Some("Request") => Message::Request { id, request: Request::from_value(value) },
            Some("WebSocketPushEnable") => match PushEnable::deserialize(value) {
                Ok(PushEnable { data_types: types, push_state: since }) => Message::PushEnable { types, since },
                Err(error) => rejected(id, RequestError::NotRequest(error.to_string())),
            },
            Some("WebSocketPushDisable") => Message::PushDisable,
            _ => rejected(id, RequestError::NotRequest("invalid @type for a client message".to_owned())),
        }
    }
}

/// The message for a response (section 4.3.3).
pub fn response(response: Value, id: Option<String>) -> String {
    typed("Response", response, id.map(Value::String))
}

/// The message for a problem with a whole request (section 4.3.4), from the body that HTTP has for it.
pub fn error(problem: Value, id: Option<String>) -> String {
    typed("RequestError", problem, Some(json!(id)))
}

fn typed(name: &str, object: Value, id: Option<Value>) -> String {
    let mut members = if let Value::Object(members) = object { members } else { Map::new() };
    members.insert("@type".to_owned(), json!(name));
    members.extend(id.map(|id| ("requestId".to_owned(), id)));
    Value::Object(members).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rejected(text: &str) -> (Option<String>, RequestError) {
        let Message::Request { id, request: Err(error) } = Message::parse(text) else { panic!("{text}") };
        (id, error)
    }

    #[test]
    fn requests_and_push_settings_are_parsed() {
        let text = r#"{"@type":"Request","id":"R1","using":[],"methodCalls":[["Core/echo",{},"0"]]}"#;
        let Message::Request { id, request: Ok(request) } = Message::parse(text) else { panic!("no request") };
        assert_eq!((id.as_deref(), request.calls.len()), (Some("R1"), 1));
        let enable = |types, since| Message::PushEnable { types, since };
        let text = r#"{"@type":"WebSocketPushEnable","dataTypes":["Email"],"pushState":"aaa"}"#;
        assert_eq!(Message::parse(text), enable(Some(vec!["Email".into()]), Some("aaa".into())));
        assert_eq!(Message::parse(r#"{"@type":"WebSocketPushEnable","dataTypes":null}"#), enable(None, None));
        assert_eq!(Message::parse(r#"{"@type":"WebSocketPushDisable"}"#), Message::PushDisable);
    }

    #[test]
    fn other_texts_are_rejected_with_the_id_they_have() {
        assert!(matches!(rejected("The quick brown fox"), (None, RequestError::NotJson(_))));
        for text in [r#"{"id":"a"}"#, r#"{"id":"a","@type":"Request"}"#, r#"{"id":"a","@type":"Response"}"#] {
            assert!(matches!(rejected(text), (Some(id), RequestError::NotRequest(_)) if id == "a"), "{text}");
        }
        for text in ["7", "[]", r#"{"@type":"WebSocketPushEnable","dataTypes":7}"#] {
            assert!(matches!(rejected(text), (None, RequestError::NotRequest(_))), "{text}");
        }
        let large = " ".repeat(REQUEST_BYTES_MAX + 1);
        assert_eq!(rejected(&large), (None, RequestError::Limit("maxSizeRequest")));
    }

    #[test]
    fn answers_name_their_request() {
        let parsed = |text: String| serde_json::from_str::<Value>(&text).unwrap();
        assert_eq!(parsed(response(json!({}), Some("R1".into()))), json!({ "@type": "Response", "requestId": "R1" }));
        assert_eq!(parsed(response(json!({}), None)), json!({ "@type": "Response" }));
        let problem = error(RequestError::Limit("maxSizeRequest").to_problem(), None);
        assert_eq!((&parsed(problem.clone())["requestId"], &parsed(problem)["status"]), (&Value::Null, &json!(400)));
    }
}
