//! What the page's own views need of an Email, by JMAP: the node's side of pages knows no other way to mail.

use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use mail_api::mail::MailAccount;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// An EmailBodyPart (RFC 8621 section 4.1.4).
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Part {
    pub part_id: Option<String>,
    pub blob_id: Option<String>,
    pub name: Option<String>,
    #[serde(rename = "type")]
    pub media_type: String,
    pub cid: Option<String>,
    pub location: Option<String>,
}

impl Part {
    pub fn is_text(&self) -> bool {
        self.media_type.starts_with("text/")
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Text {
    pub value: String,
    pub is_truncated: bool,
}

/// The parts that are shown as HTML, and the others.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Body {
    pub html_body: Vec<Part>,
    pub attachments: Vec<Part>,
}

impl Body {
    /// All parts that can be saved. Pictures, sounds and videos between texts are not among JMAP's `attachments`.
    pub fn into_files(self) -> Vec<Part> {
        let mut blobs = HashSet::new();
        let between = self.html_body.into_iter().filter(|part| !part.is_text());
        between.chain(self.attachments).filter(|part| blobs.insert(part.blob_id.clone())).collect()
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Texts {
    body_values: HashMap<String, Text>,
}

/// Properties of one Email or of the message in a blob, or the response when there is none.
async fn get<T: DeserializeOwned>(
    account: Arc<dyn MailAccount>,
    (owner, email): (&str, &str),
    more: Value,
) -> Result<T, Response> {
    // The ids of an Email's blobs begin with this letter, and no id of an Email does.
    let (method, ids, result) = match email.starts_with('B') {
        true => ("Email/parse", "blobIds", format!("/1/parsed/{email}")),
        false => ("Email/get", "ids", "/1/list/0".to_owned()),
    };
    let mut arguments = Map::from_iter([("accountId".to_owned(), json!(owner)), (ids.to_owned(), json!([email]))]);
    arguments.extend(more.as_object().cloned().unwrap_or_default());
    let using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];
    let request = json!({ "using": using, "methodCalls": [[method, arguments, "e"]] });
    let answer = account.request(request.to_string().into_bytes()).await;
    if answer.status != 200 {
        return Err(crate::handler::respond(answer));
    }
    let mut response: Value = serde_json::from_slice(&answer.body).unwrap_or_default();
    let call = response.pointer_mut("/methodResponses/0").map(Value::take).unwrap_or_default();
    // Ids of others, or no ids at all, are those of no message.
    let is_trouble = |error: &Value| !matches!(error.as_str(), Some("accountNotFound" | "invalidArguments"));
    if call.get(0).is_some_and(|name| name == "error") && call.pointer("/1/type").is_none_or(is_trouble) {
        return Err((StatusCode::SERVICE_UNAVAILABLE, "cannot read the message right now\n").into_response());
    }
    let found = call.pointer(&result).cloned().and_then(|email| serde_json::from_value(email).ok());
    found.ok_or_else(|| (StatusCode::NOT_FOUND, "message not found\n").into_response())
}

/// The parts of an Email, without their texts.
pub async fn body(account: Arc<dyn MailAccount>, of: (&str, &str)) -> Result<Body, Response> {
    let parts = ["partId", "blobId", "name", "type", "cid", "location"];
    get(account, of, json!({ "properties": ["htmlBody", "attachments"], "bodyProperties": parts })).await
}

/// The texts of the parts that are shown as HTML, each cut to so many bytes.
pub async fn texts(
    account: Arc<dyn MailAccount>,
    of: (&str, &str),
    bytes_max: usize,
) -> Result<HashMap<String, Text>, Response> {
    let wanted = json!({ "properties": ["bodyValues"], "fetchHTMLBodyValues": true, "maxBodyValueBytes": bytes_max });
    let texts: Texts = get(account, of, wanted).await?;
    Ok(texts.body_values)
}

/// A header field in one of its forms (RFC 8621 section 4.1.2), such as `header:List-Unsubscribe:asURLs`.
pub async fn headers(
    account: Arc<dyn MailAccount>,
    of: (&str, &str),
    names: &[&str],
) -> Result<Map<String, Value>, Response> {
    get(account, of, json!({ "properties": names })).await
}
