//! The body that a webhook's receiver takes, chosen by its URL. Pure.

use crate::limits::webhook::DISCORD_CHARS_MAX;
use protocols_base::address::is_at_or_below;
use serde_json::{Map, Value, json};
use url::Url;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Format {
    /// The notification's fields. Slack and its imitators show `text`.
    Json,
    Teams,
    Discord,
    GoogleChat,
    /// For ntfy.
    Text,
}

impl Format {
    /// By the fragment, which is never sent, or else by the host. A host loses the fields only if it refuses them:
    /// ntfy takes them, and its templates and subscribers may read them.
    pub fn of(url: &Url) -> Format {
        let is_at = |domain: &str| is_at_or_below(url.host_str().unwrap_or_default(), domain);
        let imitates_slack = url.path().trim_end_matches('/').ends_with("/slack");
        match url.fragment() {
            Some("json") => Format::Json,
            Some("teams") => Format::Teams,
            Some("discord") => Format::Discord,
            Some("google-chat") => Format::GoogleChat,
            Some("text") => Format::Text,
            _ if is_at("api.powerplatform.com") || is_at("logic.azure.com") => Format::Teams,
            _ if (is_at("discord.com") || is_at("discordapp.com")) && !imitates_slack => Format::Discord,
            _ if is_at("chat.googleapis.com") => Format::GoogleChat,
            _ => Format::Json,
        }
    }

    pub fn content_type(self) -> &'static str {
        if self == Format::Text { "text/plain; charset=utf-8" } else { "application/json" }
    }

    /// `json` is an object with a summary in `text`.
    pub fn body(self, json: String) -> Result<String, serde_json::Error> {
        let mut fields: Map<String, Value> = serde_json::from_str(&json)?;
        let text = fields.get("text").and_then(Value::as_str).unwrap_or_default().to_owned();
        Ok(match self {
            Format::Json => json,
            // Flows that are no Teams workflows have the same hosts, and read the fields.
            Format::Teams => {
                fields.insert("type".to_owned(), json!("message"));
                fields.insert("attachments".to_owned(), json!([adaptive_card(&text)]));
                Value::Object(fields).to_string()
            }
            // The text may quote another server, which must not ping @everyone.
            Format::Discord => {
                let content: String = text.chars().take(DISCORD_CHARS_MAX).collect();
                json!({ "content": content, "allowed_mentions": { "parse": [] } }).to_string()
            }
            // It rejects unknown fields.
            Format::GoogleChat => json!({ "text": text }).to_string(),
            Format::Text => text,
        })
    }
}

/// One block for each line, because Teams joins the lines within a block.
fn adaptive_card(text: &str) -> Value {
    let lines = text.lines().filter(|line| !line.is_empty());
    let body: Vec<Value> = lines.map(|line| json!({ "type": "TextBlock", "text": line, "wrap": true })).collect();
    json!({
        "contentType": "application/vnd.microsoft.card.adaptive",
        "content": { "type": "AdaptiveCard", "version": "1.2", "body": body },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_url_selects_the_format() {
        for (url, format) in [
            ("https://prod-1.westeurope.logic.azure.com:443/workflows/a", Format::Teams),
            ("https://a.0b.environment.api.powerplatform.com:443/powerautomate/a", Format::Teams),
            ("https://discord.com/api/webhooks/1/a", Format::Discord),
            ("https://discord.com/api/webhooks/1/a/slack", Format::Json),
            ("https://chat.googleapis.com/v1/spaces/a/messages?key=b", Format::GoogleChat),
            ("https://ntfy.sh/a", Format::Json),
            ("https://prod-1.westeurope.logic.azure.com/workflows/a#json", Format::Json),
            ("https://ntfy.example.org/a#text", Format::Text),
            ("https://notdiscord.com/a#other", Format::Json),
        ] {
            assert_eq!(Format::of(&url.parse().unwrap()), format, "{url}");
        }
    }

    #[test]
    fn each_receiver_gets_the_summary_where_it_looks() {
        let fields = json!({ "id": "1-begin", "text": "Alert\n\nlow" });
        let body = |format: Format| format.body(fields.to_string()).unwrap();
        let parsed = |format: Format| body(format).parse::<Value>().unwrap();
        assert_eq!(parsed(Format::Json), fields);
        assert_eq!(parsed(Format::GoogleChat), json!({ "text": "Alert\n\nlow" }));
        assert_eq!(parsed(Format::Discord)["content"], "Alert\n\nlow");
        assert_eq!(body(Format::Text), "Alert\n\nlow");
        let teams = parsed(Format::Teams);
        assert_eq!(teams["id"], "1-begin");
        assert_eq!(teams["attachments"][0]["content"]["body"][1]["text"], "low");
    }
}
