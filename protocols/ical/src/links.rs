//! The web links of an event. Its writer chooses them, so only `http` and `https` pass.

use super::content::{Component, Property};
use crate::limits::ical::LINKS_MAX;

/// The properties that lead into a video call: RFC 7986's, then Google's and Microsoft's.
const OF_CALLS: [&str; 4] =
    ["CONFERENCE", "X-GOOGLE-CONFERENCE", "X-MICROSOFT-SKYPETEAMSMEETINGURL", "X-MICROSOFT-ONLINEMEETINGEXTERNALLINK"];
const OTHERS: [&str; 2] = ["URL", "ATTACH"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    pub url: String,
    /// The label of a call, or the name of a file.
    pub title: Option<String>,
    /// Whether it joins a call.
    pub is_call: bool,
}

/// Calls first, and each URL once.
pub fn of(instance: &Component) -> Vec<Link> {
    let mut links: Vec<Link> = Vec::new();
    for property in OF_CALLS.iter().chain(&OTHERS).flat_map(|name| instance.all(name)) {
        if let Some(link) = link(property)
            && links.len() < LINKS_MAX
            && links.iter().all(|known| known.url != link.url)
        {
            links.push(link);
        }
    }
    links
}

fn link(property: &Property) -> Option<Link> {
    let (scheme, _) = property.value().trim_start().split_once(':')?;
    if !["http", "https"].iter().any(|known| scheme.eq_ignore_ascii_case(known)) {
        return None;
    }

    let title = ["LABEL", "FILENAME", "X-FILENAME"].iter().find_map(|name| property.parameter(name));
    let url = property.text_value().trim().to_owned();
    Some(Link { url, title: title.map(str::to_owned), is_call: OF_CALLS.contains(&property.name()) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_come_first_and_only_web_links_pass() {
        let event = "BEGIN:VEVENT\nURL:https://a.example/\nATTACH;FILENAME=Plan:https://b.example/plan\n\
                     ATTACH:javascript:alert(1)\nCONFERENCE:tel:+15550100\nX-GOOGLE-CONFERENCE:https://a.example/\n\
                     END:VEVENT\n";
        let call = Link { url: "https://a.example/".into(), title: None, is_call: true };
        let file = Link { url: "https://b.example/plan".into(), title: Some("Plan".into()), is_call: false };
        assert_eq!(of(&Component::parse(event.as_bytes()).unwrap()), [call, file]);
    }
}
