//! No part of a message is hidden (I17): each leaf is in a list, and `hasAttachment` and its filter know of it.

use super::account::Account;
use model::Flags;
use serde_json::{Value, json};
use std::collections::BTreeSet;

fn multipart(subtype: &str, parts: &[&str]) -> String {
    let boundary = format!("b{}", parts.concat().len());
    let parts: String = parts.iter().map(|part| format!("--{boundary}\r\n{part}\r\n")).collect();
    format!("Content-Type: multipart/{subtype}; boundary={boundary}\r\n\r\n{parts}--{boundary}--\r\n")
}

fn html(content: &str) -> String {
    format!("Content-Type: text/html\r\n\r\n{content}")
}

fn file(kind: &str, disposition: &str, id: &str) -> String {
    let id = if id.is_empty() { String::new() } else { format!("Content-ID: <{id}>\r\n") };
    format!("Content-Type: {kind}\r\nContent-Disposition: {disposition}; filename=a\r\n{id}\r\nx")
}

const TEXT: &str = "Content-Type: text/plain\r\n\r\ntext";

fn leaves(part: &Value, found: &mut BTreeSet<String>) {
    found.extend(part["partId"].as_str().map(str::to_owned));
    part["subParts"].as_array().into_iter().flatten().for_each(|part| leaves(part, found));
}

/// The Email of a message, of which every leaf must be listed.
fn read(message: &str) -> Value {
    let mut account = Account::new();
    account.append("INBOX", Flags::NONE, 1, message);
    let ids = account.query(json!({}));
    let properties = ["hasAttachment", "bodyStructure", "textBody", "htmlBody", "attachments"];
    let asked = json!({ "ids": ids, "properties": properties, "bodyProperties": ["partId", "name"] });
    let email = account.call("Email/get", asked).unwrap()["list"][0].clone();
    assert_eq!(account.query(json!({ "filter": { "hasAttachment": email["hasAttachment"] } })), ids);
    let (mut all, mut listed) = (BTreeSet::new(), BTreeSet::new());
    leaves(&email["bodyStructure"], &mut all);
    for list in ["textBody", "htmlBody", "attachments"] {
        email[list].as_array().unwrap().iter().for_each(|part| leaves(part, &mut listed));
    }
    assert_eq!(listed, all, "{message}");
    email
}

#[test]
fn only_an_image_that_the_html_shows_is_no_attachment() {
    let (logo, pdf) = (file("image/png", "inline", "a@x"), file("application/pdf", "inline", "a@x"));
    let related = |content: &str, part: &str| multipart("related", &[&html(content), part]);
    for attached in [
        multipart("mixed", &[TEXT, &file("image/jpeg", "inline", ""), TEXT]),
        multipart("mixed", &[TEXT, &file("audio/mp4", "inline", "")]),
        multipart("mixed", &[TEXT, &logo]),
        multipart("mixed", &[TEXT, &file("application/pdf", "attachment", "a@x")]),
        multipart("mixed", &[&html("invoice"), &pdf]),
        multipart("related", &[&html("<img src=cid:a@x>"), &logo, &logo]),
        related("<img src=cid:a@x>", &pdf),
        related("<img src=cid:a@x>", &file("image/tiff", "inline", "a@x")),
        related("<img src=\"cid:a@x2\">", &logo),
        related("<a href=\"cid:a@x\">ü: [cid:a@x]</a>", &logo),
        file("image/png", "inline", ""),
    ] {
        assert_eq!(read(&attached)["hasAttachment"], true, "{attached}");
    }
    for bare in [
        TEXT.to_owned(),
        multipart("alternative", &[TEXT, &related("<img src=\"cid:a@x\">", &logo)]),
        multipart("mixed", &[&html("<img src=cid:a@x>"), &logo]),
        related("<IMG SRC = 'CID:a%40x'>", &logo),
        related("<td style=\"background: url(cid:a@x)\">", &logo),
    ] {
        assert_eq!(read(&bare)["hasAttachment"], false, "{bare}");
    }
}

#[test]
fn the_root_of_related_parts_is_the_body_wherever_it_is() {
    let logo = file("image/png", "inline", "a@x");
    let letter = format!("Content-ID: <root@x>\r\n{}", html("<img src=cid:a@x>"));
    let body = |parameters: &str, parts: &[&str]| {
        let message = multipart("related", parts).replacen("related", &format!("related; {parameters}"), 1);
        let email = read(&message);
        json!([email["htmlBody"][0]["partId"], email["hasAttachment"]])
    };
    for parameters in ["start=\"<root@x>\"", "type=\"Text/HTML\"", "start=\"<gone@x>\"; type=\"text/html\""] {
        assert_eq!(body(parameters, &[&logo, &letter]), json!(["2", false]), "{parameters}");
    }
    let both = multipart("alternative", &[TEXT, &letter]);
    assert_eq!(body("type=\"multipart/alternative\"", &[&logo, &both]), json!(["4", false]));
    let slides = file("application/smil", "inline", "s@x");
    assert_eq!(body("start=\"<s@x>\"", &[TEXT, &slides]), json!(["1", true]));
}

#[test]
fn an_image_that_the_html_names_by_its_location_is_no_attachment() {
    let chart = format!("Content-Location: chart.png\r\n{}", file("image/png", "inline", ""));
    for (content, is_attached) in [("<img src=\"chart.png\">", false), ("<a href=\"chart.png\">", true)] {
        assert_eq!(read(&multipart("related", &[&html(content), &chart]))["hasAttachment"], is_attached, "{content}");
    }
}

#[test]
fn a_text_behind_one_of_the_other_type_is_listed() {
    let footer = multipart("mixed", &[&html("letter"), TEXT]);
    assert_eq!(read(&multipart("alternative", &[TEXT, &footer]))["hasAttachment"], true);
}

#[test]
fn each_of_1100_attachments_is_listed_with_its_name() {
    let name = |number: usize| format!("Scan of the annual report, page {number}.pdf");
    let part = |name: String| {
        let disposition = format!("Content-Disposition: attachment; filename=\"{name}\"");
        format!("Content-Type: application/pdf; name=\"{name}\"\r\n{disposition}\r\n\r\nx")
    };
    let parts: Vec<String> = (0..1_100).map(name).map(part).collect();
    let email = read(&multipart("mixed", &parts.iter().map(String::as_str).collect::<Vec<_>>()));
    let names: Vec<&str> =
        email["attachments"].as_array().unwrap().iter().filter_map(|it| it["name"].as_str()).collect();
    assert_eq!(names, (0..1_100).map(name).collect::<Vec<_>>());
}
