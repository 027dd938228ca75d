//! Excerpts of ordinary, large and damaged messages.

use super::*;
use crate::limits::LINKS_MAX;

const MULTIPART: &str = "Content-Type: multipart/mixed; boundary=b\r\n\r\n";

fn html(body: &str) -> Excerpt {
    Excerpt::of(format!("Content-Type: text/html; charset=utf-8\r\n\r\n{body}").as_bytes())
}

#[test]
fn header_is_decoded() {
    let excerpt = Excerpt::of(
        b"From: =?utf-8?q?J=C3=BCrgen?= <J@Example.org>\r\nSubject: =?utf-8?b?5L2g5aW9?=\r\nMessage-ID: <3@x>\r\n\
          References: <1@x> <2@x>\r\nIn-Reply-To: <2@x>\r\n\r\n",
    );
    assert_eq!(excerpt.authors, [Author { name: "Jürgen".into(), address: "j@example.org".into() }]);
    assert_eq!(excerpt.subject, "你好");
    assert_eq!(excerpt.message_id.unwrap(), b"3@x");
    assert_eq!(excerpt.references, [b"2@x", b"1@x"]);
}

#[test]
fn links_name_the_host_that_a_browser_opens() {
    for (markup, host, label) in [
        ("<A title='href=x>' HREF = \"HTTPS://A.example.:8/\">a <b>b</b></A> c", "a.example", "a b"),
        ("<a href=http://bank.example@b.example>bank", "b.example", "bank"),
        ("<a href='&#104;ttp://%63.example\\@bank.example'></a>", "c.example", ""),
        ("<a href='mailto:a@x'>ä</a> (http://ä.example), so", "ä.example", ""),
        ("http://%64.example%zz.bank.example/", "d.example", ""),
        ("http://[2001:db8::1]:80/", "[2001:db8::1]", ""),
    ] {
        assert_eq!(
            html(markup).links,
            [Link { host: host.into(), label: label.into(), is_redirect: false }],
            "{markup}"
        );
        for (cut, _) in markup.char_indices() {
            assert!(html(&markup[..cut]).links.len() <= 1);
        }
    }
}

#[test]
fn text_is_found_behind_a_large_attachment() {
    let (name, data) = ("ä".repeat(VALUE_BYTES_MAX), format!("{}\r\n", "A".repeat(76)).repeat(20_000));
    let file = format!("Content-Type: application/x; name=\"{name}.exe\"\r\n\r\n{data}");
    let excerpt = Excerpt::of(format!("{MULTIPART}--b\r\n{file}--b\r\n\r\nbehind\r\n--b--\r\n").as_bytes());
    assert_eq!(excerpt.text, "behind\n");
    assert!(excerpt.attachments[0].name.ends_with("ä.exe"));
}

#[test]
fn many_long_parts_give_a_bounded_excerpt() {
    let text: String = (0..2000).map(|number| format!("http://host{number}.example\r\n")).collect();
    let parts = format!("--b\r\n\r\n{text}").repeat(2 * TEXT_PARTS_MAX);
    let excerpt = Excerpt::of(format!("{}{MULTIPART}{parts}", "From: a@x\r\n".repeat(100)).as_bytes());
    assert_eq!((excerpt.links.len(), excerpt.authors.len()), (LINKS_MAX, AUTHORS_MAX));
    assert!(excerpt.text.len() <= TEXT_PARTS_MAX * (TEXT_BYTES_MAX + 1));
}
