//! What each rule matches, and the honest mail that it spares.

use super::imitation::{is_variation, name_key, shows_address_in, skeleton};
use super::*;

fn excerpt(media_type: &str, body: &str) -> Excerpt {
    Excerpt::of(format!("From: news@mail.shop.example\r\nContent-Type: {media_type}\r\n\r\n{body}\r\n").as_bytes())
}

fn has(cause: Cause, media_type: &str, body: &str) -> bool {
    of_message(&excerpt(media_type, body)).iter().any(|reason| reason.cause == cause)
}

fn anchor(host: &str, label: &str) -> String {
    format!("<a href=\"https://{host}/x\">{label}</a> ")
}

#[test]
fn only_the_whole_gtube_counts() {
    assert!(has(Cause::Gtube, "text/plain", GTUBE));
    assert!(has(Cause::Gtube, "text/html", &format!("<p>{GTUBE}</p>")));
    assert!(!has(Cause::Gtube, "text/plain", &GTUBE[1..]));
}

#[test]
fn a_link_that_shows_another_host_is_deceptive_unless_it_is_tracked() {
    let is_deceptive = |html: &str| has(Cause::DeceptiveLink, "text/html; charset=utf-8", html);
    for (host, label, expected) in [
        ("other.example", "https://bank.example/login", true),
        ("other.example", "<b>WWW.Bank</b>.example", true),
        ("bank.example@other.example", "www.bank.example", true),
        ("other.co.uk", "www.bank.co.uk", true),
        ("other.click", "example.com", true),
        ("192.0.2.1", "www.shop.example", true),
        ("login.bank.example", "www.bank.example", false),
        ("xn--bcher-kva.example", "www.bücher.example", false),
        ("mailer.example", "www.shop.example", false),
        ("click.mailer.example", "www.bank.example", false),
        ("u1.mailer.example/ls/click?upn=", "www.bank.example", false),
        ("calendar.example/url?q=https%3A%2F%2Fwww.bank.example", "www.bank.example", false),
        ("r20.rs6.net", "www.bank.example", false),
        ("other.example/www.bank.example", "www.bank.example", true),
        ("192.0.2.1/click", "www.bank.example", true),
        ("other.example", "main.rs", false),
        ("other.example", "ann@example.com", false),
        ("www.other.example", "https://www.oth...", false),
        ("other.example", "Review of example.com", false),
    ] {
        assert_eq!(is_deceptive(&anchor(host, label)), expected, "{host} {label}");
    }
    let newsletter = ["www.bank.example", "More", "Unsubscribe"].map(|label| anchor("mailer.example", label));
    assert!(!is_deceptive(&newsletter.concat()));
}

#[test]
fn the_last_extension_makes_an_attachment_executable() {
    let is_executable = |parameter: &str| {
        has(
            Cause::Executable,
            &format!("application/x-msdownload\r\nContent-Disposition: attachment; {parameter}"),
            "x",
        )
    };
    for name in ["filename=a.pdf.EXE", "filename=\"a.scr. \"", "filename*=utf-8''a%2Evbs", "filename=a"] {
        assert!(is_executable(name), "{name}");
    }
    assert!(!is_executable("filename=a.exe.pdf") && !is_executable("filename=example.com"));
}

#[test]
fn names_match_in_any_order_and_script() {
    for name in
        ["MILLER, Zoe", "Zoe K. Miller (CEO)", "Z\u{43e}e Mi\u{200b}ller", "Ｚoe MiIIer", "[CEO] (ext) Zoe Miller"]
    {
        assert_eq!(name_key(name), name_key("Zoë Miller"), "{name}");
    }
    assert_eq!(name_key("\u{39d}ina \u{397}art"), name_key("Nina Hart"));
    assert_ne!(name_key("Zoe Miller via Rust"), name_key("Zoe Miller"));
    assert_eq!(["Support", "Customer Service", "Zoe M.", ""].map(name_key), [None, None, None, None]);
    assert!(shows_address_in("Zoe <zoe@Example.org>", "example.org"));
    assert!(!shows_address_in("zoe@example.org.uk", "example.org"));
    assert!(!shows_address_in("zoe@example.org via Rust", "example.org"));
}

#[test]
fn domains_look_alike_by_homoglyphs_typos_and_prefixes() {
    for host in ["examp1e.org", "exarnple.org", "\u{435}xample.org", "exämple.org"] {
        assert_eq!(skeleton(host), skeleton("example.org"));
    }
    for host in ["exmaple.org", "mail.examples.org", "example.org.other.test", "example-org.test"] {
        assert!(is_variation(host, "example.org"), "{host}");
    }
    for host in ["example.org", "a.example.org", "example.com", "example.org.uk", "sample.org", "org", ""] {
        assert!(!is_variation(host, "example.org"), "{host}");
    }
    assert!(!is_variation("abd.org", "abc.org"));
}

#[test]
fn homoglyphs_of_any_script_read_as_latin_letters() {
    for (odd, latin) in [
        ("аαɑвβсԁеεɡһнјкκ1ıіιӏłмμ0оοøрρԛѕтτνԝхχу", "aaabbcdeeghhjkkllllllmmooooppqsttvwxxy"),
        ("АΑВΒСԀЕΕҺНЈКΚІΙӀŁМΜОΟØРΡԚЅТΤԜХΧУΖΗΝΥ", "aabbcdeehhjkkllllmmoooppqsttwxxyzhny"),
        // Armenian, Cherokee and Lisu.
        ("օսᎪᏚꓮꓠ", "ouasan"),
        ("a\u{ad}\u{202e}\u{2060}\u{fe0f}\u{feff}\u{e0041}b", "ab"),
    ] {
        assert_eq!(skeleton(odd), latin);
    }
    assert_eq!(skeleton("БОРИС ШУГАЕВ"), skeleton("Борис Шугаев"));
}

#[test]
fn honest_names_and_separators_stay_distinct() {
    for (one, other) in [("Вера", "Бера"), ("末子", "未子"), ("ดา", "ตา"), ("Weiß", "Weis"), ("kjær", "kjaer")]
    {
        assert_ne!(skeleton(one), skeleton(other));
    }
    for name in ["Zoe|Miller", "Zoe — Miller", "Zoe│Miller", "Zoe Miller %"] {
        assert_eq!(name_key(name), name_key("Zoe Miller"), "{name}");
    }
}

#[test]
fn domains_end_where_the_public_suffix_list_says() {
    for (host, registered, owned) in [
        ("www.shop.co.uk", "shop.co.uk", "shop.co.uk"),
        ("www.school.k12.ca.us", "school.k12.ca.us", "school.k12.ca.us"),
        ("www.go.de", "go.de", "go.de"),
        ("www.city.kobe.jp", "city.kobe.jp", "city.kobe.jp"),
        ("www.shop.公司.cn", "shop.公司.cn", "shop.公司.cn"),
        ("www.shop.xn--55qx5d.cn", "shop.xn--55qx5d.cn", "shop.xn--55qx5d.cn"),
        ("www.shop.github.io", "github.io", "shop.github.io"),
        ("a.b.unlisted", "b.unlisted", "b.unlisted"),
        ("co.uk", "co.uk", "co.uk"),
        ("", "", ""),
    ] {
        assert_eq!((hosts::registered_domain(host), hosts::owned_domain(host)), (registered, owned));
    }
    assert!(!is_variation("example.com.ru", "example.com"));
}

#[test]
fn a_site_on_a_public_suffix_includes_the_hosts_below_it() {
    let is_deceptive = |host, label| has(Cause::DeceptiveLink, "text/html", &anchor(host, label));
    assert!(!is_deceptive("111.nhs.uk", "www.nhs.uk") && !is_deceptive("www.nhs.uk", "https://111.nhs.uk"));
    assert!(is_deceptive("other.com.au", "www.bank.com.au") && is_deceptive("other.example", "www.nhs.uk"));
}

#[test]
fn link_domains_are_unique_and_bounded() {
    let domains = |html: String| link_domains(&excerpt("text/html", &html), |host| host == "own.example");
    let hosts = ["a.b.pages.example", "www.shop.co.uk", "shop.co.uk", "192.0.2.1", "own.example", "intranet"];
    assert_eq!(
        domains(hosts.map(|host| anchor(host, "")).concat()),
        ["pages.example", "shop.co.uk", "a.b.pages.example", "b.pages.example"]
    );
    let written = "(WWW.a.example). 请看http://b.example谢谢 请看www.c.example谢谢 http://d.рф awww.no";
    let written = link_domains(&excerpt("text/plain; charset=utf-8", written), |_| false);
    assert_eq!(written, ["b.example", "d.xn--p1ai", "a.example", "c.example"]);
    let many = (0..40).map(|number| anchor(&format!("d{number}.example"), ""));
    assert_eq!(domains(many.collect()).len(), limits::LINK_DOMAINS_MAX);
}

#[test]
fn a_program_that_is_named_like_a_document_counts_more() {
    let tenths = |name: &str| of_message(&excerpt(&format!("application/x; name=\"{name}\""), "x"))[0].points.0;
    assert_eq!(["a.PDF.exe", "a.jpg   .scr"].map(tenths), [points::DISGUISED_EXECUTABLE; 2]);
    assert_eq!(["pdf.js", "a.min.js"].map(tenths), [points::EXECUTABLE; 2]);
}
