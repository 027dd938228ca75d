//! Records, their terms and macros, and what they say of a sender.

use super::*;

const SENDER: &str = "strong-bad@email.example.com";

fn texts(answers: &mut Answers, name: &str, text: &str) {
    answers.add(Question::Texts(name.into()), Answer::Texts(vec![text.as_bytes().to_vec()]));
}

/// The result for a client; names that are not known do not exist.
fn check(address: &str, known: &Answers) -> Outcome {
    let mut answers = known.clone();
    for _ in 0..100 {
        match check_host(address.parse().unwrap(), "email.example.com", SENDER, "helo.example", &answers) {
            Ok(outcome) => return outcome,
            Err(question) => answers.add(question, Answer::Nothing { name_exists: false }),
        }
    }
    panic!("there is always another question");
}

fn check_record(address: &str, record: &str) -> Outcome {
    let mut answers = Answers::default();
    texts(&mut answers, "email.example.com", record);
    check(address, &answers)
}

#[test]
fn networks_match_by_their_prefix() {
    let record = "v=spf1 ip4:192.0.2.128/25 ip6:2001:db8::/32 ?ip4:198.51.100.1 ~ip4:198.51.100.0/24 -all";
    let cases = [
        ("192.0.2.129", Outcome::Pass),
        ("192.0.2.1", Outcome::Fail),
        ("::ffff:192.0.2.129", Outcome::Pass),
        ("2001:db8:1::1", Outcome::Pass),
        ("2001:db9::1", Outcome::Fail),
        ("198.51.100.1", Outcome::Neutral),
        ("198.51.100.2", Outcome::SoftFail),
    ];
    for (address, outcome) in cases {
        assert_eq!(check_record(address, record), outcome, "{address}");
    }
    assert_eq!(check_record("192.0.2.1", "v=spf1 ip4:0.0.0.0/0"), Outcome::Pass);
    assert_eq!(check_record("192.0.2.1", "v=spf1"), Outcome::Neutral);
}

#[test]
fn what_breaks_the_grammar_is_a_permanent_error() {
    let wrong = [
        "v=spf1 -all ip4:192.0.2.0/33",
        "v=spf1 -all ip4:192.0.2",
        "v=spf1 -all unknown",
        "v=spf1 -all include:",
        "v=spf1 -all a:localhost",
        "v=spf1 -all exists:%(ir).example.org",
        "v=spf1 -all exists:%{d0}.example.org",
        "v=spf1 -all redirect=a.example redirect=b.example",
        "v=spf1 -all a/024",
        "v=spf1 -all a:x.example/",
        "v=spf1 -all mx//129",
        "v=spf1 all:x.example",
    ];
    for record in wrong {
        assert_eq!(check_record("192.0.2.1", record), Outcome::PermError, "{record}");
    }
    assert_eq!(check_record("192.0.2.1", "v=spf10 -all"), Outcome::None);
    assert_eq!(check_record("192.0.2.1", "V=SPF1  -ALL moo.x=%{d}"), Outcome::Fail);
    assert_eq!(check_record("192.0.2.1", "v=spf1 a:foo/bar.example mx:foo/bar.example/24//64 -all"), Outcome::Fail);
    let mut answers = Answers::default();
    let two = vec![b"v=spf1 -all".to_vec(), b"other".to_vec(), b"v=spf1 +all".to_vec()];
    answers.add(Question::Texts("email.example.com".into()), Answer::Texts(two));
    assert_eq!(check("192.0.2.1", &answers), Outcome::PermError);
}

#[test]
fn macros_expand_as_in_section_7_4() {
    let sender = |address: &str| Sender {
        address: address.parse().unwrap(),
        helo: "helo.example",
        local_part: "strong-bad",
        domain: "email.example.com",
    };
    let expand = |text: &str, address| {
        MacroString::parse(text).unwrap().expand(&sender(address), "email.example.com", "mx.example.org")
    };
    let cases = [
        ("%{s}", "strong-bad@email.example.com"),
        ("%{o}", "email.example.com"),
        ("%{d4}", "email.example.com"),
        ("%{d2}", "example.com"),
        ("%{d1}", "com"),
        ("%{dr}", "com.example.email"),
        ("%{d2r}", "example.email"),
        ("%{l-}", "strong.bad"),
        ("%{lr-}", "bad.strong"),
        ("%{l1r-}", "strong"),
        ("%{ir}.%{v}._spf.%{d2}", "3.2.0.192.in-addr._spf.example.com"),
        ("%{lr-}.lp.%{ir}.%{v}._spf.%{d2}", "bad.strong.lp.3.2.0.192.in-addr._spf.example.com"),
        ("%{p}%%%_%-%{H}", "mx.example.org% %20helo.example"),
        ("%{S}", "strong-bad%40email.example.com"),
    ];
    for (text, expanded) in cases {
        assert_eq!(expand(text, "192.0.2.3"), expanded, "{text}");
    }
    let six = "1.0.b.c.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6._spf.example.com";
    assert_eq!(expand("%{ir}.%{v}._spf.%{d2}", "2001:db8::cb01"), six);
    let long = format!("{}example.org", "123456789.".repeat(30));
    assert_eq!(expand(&long, "192.0.2.3").len(), 251);
}

#[test]
fn hosts_and_other_records_are_followed() {
    let mut answers = Answers::default();
    let address = |text: &str| Answer::Addresses(vec![text.parse().unwrap()]);
    texts(&mut answers, "email.example.com", "v=spf1 a:a.example/24 mx include:other.example redirect=last.example");
    texts(&mut answers, "other.example", "v=spf1 exists:%{ir}.list.example -all");
    texts(&mut answers, "last.example", "v=spf1 ptr -all");
    answers.add(Question::Addresses4("a.example".into()), address("192.0.2.1"));
    answers.add(Question::Exchanges("email.example.com".into()), Answer::Names(vec!["mx.example".into()]));
    answers.add(Question::Addresses4("mx.example".into()), address("198.51.100.7"));
    answers.add(Question::Addresses4("9.113.0.203.list.example".into()), address("127.0.0.2"));
    answers.add(Question::Names("203.0.113.5".parse().unwrap()), Answer::Names(vec!["Host.Last.example".into()]));
    answers.add(Question::Addresses4("host.last.example".into()), address("203.0.113.5"));
    let cases = [
        ("192.0.2.200", Outcome::Pass),
        ("198.51.100.7", Outcome::Pass),
        ("203.0.113.9", Outcome::Pass),
        ("203.0.113.5", Outcome::Pass),
        ("203.0.113.6", Outcome::Fail),
    ];
    for (client, outcome) in cases {
        assert_eq!(check(client, &answers), outcome, "{client}");
    }
    answers.add(Question::Exchanges("email.example.com".into()), Answer::Trouble);
    assert_eq!(check("203.0.113.6", &answers), Outcome::TempError);
    texts(&mut answers, "email.example.com", "v=spf1 redirect=nothing.example");
    assert_eq!(check("203.0.113.6", &answers), Outcome::PermError);
}

#[test]
fn a_record_without_end_costs_ten_questions() {
    let includes: String = (0..200).map(|number| format!(" include:s{number}.example.com")).collect();
    let mut answers = Answers::default();
    texts(&mut answers, "email.example.com", &format!("v=spf1{includes} -all"));
    (0..200).for_each(|number| texts(&mut answers, &format!("s{number}.example.com"), "v=spf1 ip4:198.51.100.1 -all"));
    assert_eq!(check("192.0.2.1", &answers), Outcome::PermError);
    assert_eq!(check_record("192.0.2.1", "v=spf1 include:email.example.com -all"), Outcome::PermError);
    assert_eq!(check_record("192.0.2.1", "v=spf1 redirect=email.example.com"), Outcome::PermError);
    // RFC 7208 section 4.6.4: two questions without an answer are allowed.
    assert_eq!(check_record("192.0.2.1", "v=spf1 a:a.example a:b.example -all"), Outcome::Fail);
    assert_eq!(check_record("192.0.2.1", "v=spf1 a:a.example a:b.example a:c.example -all"), Outcome::PermError);
    assert_eq!(check_record("192.0.2.1", &format!("v=spf1 {} -all", "x=y ".repeat(10_000))), Outcome::PermError);
}
