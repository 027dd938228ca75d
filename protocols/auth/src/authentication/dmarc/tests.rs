//! Policies found by the tree walk, and what they say of an author.

use super::*;

/// The outcome for an author at `domain`; `records` are names without `_dmarc.` and their records, `dkim` the domains that signed.
fn check(domain: &str, records: &[(&str, &str)], dkim: &[&str]) -> (Outcome, Policy) {
    let identifier = |domain: &&str| Identifier { domain: (*domain).into(), is_dkim: true, is_certain: true };
    evaluated(domain, records, &dkim.iter().map(identifier).collect::<Vec<_>>())
}

fn evaluated(domain: &str, records: &[(&str, &str)], identifiers: &[Identifier]) -> (Outcome, Policy) {
    let mut answers = Answers::default();
    for (name, record) in records {
        let answer =
            if *record == "trouble" { Answer::Trouble } else { Answer::Texts(vec![record.as_bytes().to_vec()]) };
        answers.add(Question::Texts(format!("_dmarc.{name}")), answer);
    }
    loop {
        match evaluate(domain, identifiers, &answers) {
            Ok(dmarc) => return (dmarc.outcome, dmarc.policy),
            Err(questions) => questions.into_iter().for_each(|question| {
                answers.add(question, Answer::Nothing { name_exists: false });
            }),
        }
    }
}

const REJECT: &str = "v=DMARC1; p=reject; sp=quarantine; np=reject";

#[test]
fn the_author_domain_is_asked_first_and_then_those_above() {
    assert_eq!(check("x.example", &[], &["x.example"]), (Outcome::None, Policy::None));
    assert_eq!(check("x.example", &[("x.example", REJECT)], &[]), (Outcome::Fail, Policy::Reject));
    assert_eq!(check("x.example", &[("x.example", REJECT)], &["other.example"]), (Outcome::Fail, Policy::Reject));
    assert_eq!(check("x.example", &[("x.example", REJECT)], &["x.example"]).0, Outcome::Pass);
    assert_eq!(check("a.b.x.example", &[("x.example", REJECT)], &["c.x.example"]).0, Outcome::Pass);
    // It does not exist.
    assert_eq!(check("a.x.example", &[("x.example", REJECT)], &[]), (Outcome::Fail, Policy::Reject));
    let own = [("x.example", REJECT), ("a.x.example", "v=DMARC1;p=none")];
    assert_eq!(check("a.x.example", &own, &[]), (Outcome::Fail, Policy::None));
    assert_eq!(check("x.example", &[("x.example", "trouble")], &[]), (Outcome::TempError, Policy::None));
}

#[test]
fn organizations_end_where_records_say_so() {
    // RFC 9989 section 4.10.2: two customers of one suffix are not one organization.
    let suffix = [("co.example", "v=DMARC1; p=none; psd=y"), ("a.co.example", "v=DMARC1; p=reject")];
    assert_eq!(check("a.co.example", &suffix, &["b.co.example"]).0, Outcome::Fail);
    assert_eq!(check("a.co.example", &suffix, &["mail.a.co.example"]).0, Outcome::Pass);
    let only_suffix = [("co.example", "v=DMARC1; p=reject; psd=y")];
    assert_eq!(check("mail.a.co.example", &only_suffix, &[]), (Outcome::Fail, Policy::Reject));
    assert_eq!(check("mail.a.co.example", &only_suffix, &["a.co.example"]).0, Outcome::Pass);
    let department = [("x.example", REJECT), ("d.x.example", "v=DMARC1; p=reject; psd=n")];
    assert_eq!(check("d.x.example", &department, &["x.example"]).0, Outcome::Fail);
    assert_eq!(check("d.x.example", &department, &["m.d.x.example"]).0, Outcome::Pass);
}

#[test]
fn strict_alignment_tests_and_errors() {
    let strict = [("x.example", "v=DMARC1; p=reject; adkim=s; unknown; =; t=y")];
    assert_eq!(check("x.example", &strict, &["a.x.example"]), (Outcome::Fail, Policy::Quarantine));
    assert_eq!(check("x.example", &strict, &["x.example"]).0, Outcome::Pass);
    let spf = Identifier { domain: "a.x.example".into(), is_dkim: false, is_certain: true };
    assert_eq!(evaluated("x.example", &strict, std::slice::from_ref(&spf)).0, Outcome::Pass);
    let perhaps = Identifier { is_certain: false, ..spf.clone() };
    assert_eq!(evaluated("x.example", &strict, &[perhaps]).0, Outcome::TempError);
    let foreign = Identifier { domain: "evil.example".into(), is_dkim: true, is_certain: false };
    assert_eq!(evaluated("x.example", &strict, &[foreign]).0, Outcome::Fail);
    for wrong in ["v=DMARC2; p=reject", "p=reject; v=DMARC1", "v=DMARC1", "v=DMARC1; p=rejekt", "v=dmarc1; p=reject"] {
        assert_eq!(check("x.example", &[("x.example", wrong)], &[]).0, Outcome::None, "{wrong}");
    }
    let reports = "v=DMARC1; p=rejekt; rua=mailto:a@x.example";
    assert_eq!(check("x.example", &[("x.example", reports)], &[]), (Outcome::Fail, Policy::None));
}

#[test]
fn a_deep_domain_costs_eight_questions() {
    let names = levels("a.b.c.d.e.f.g.h.i.j.mail.example.com");
    let expected = [
        "a.b.c.d.e.f.g.h.i.j.mail.example.com",
        "g.h.i.j.mail.example.com",
        "h.i.j.mail.example.com",
        "i.j.mail.example.com",
        "j.mail.example.com",
        "mail.example.com",
        "example.com",
        "com",
    ];
    assert_eq!(names, expected);
}

#[test]
fn reports_say_of_both_methods_whether_they_speak_for_the_author() {
    let mut answers = Answers::default();
    let record = "v=DMARC1; p=reject; t=y; aspf=s; rua=mailto:a@x.example";
    answers.add(Question::Texts("_dmarc.x.example".into()), Answer::Texts(vec![record.into()]));
    answers.add(Question::Texts("_dmarc.example".into()), Answer::Nothing { name_exists: true });
    let by = |domain: &str, is_dkim| Identifier { domain: domain.into(), is_dkim, is_certain: true };
    let feedback = |identifiers: &[Identifier]| evaluate("x.example", identifiers, &answers).unwrap().feedback.unwrap();
    let both = feedback(&[by("x.example", false), by("other.example", true), by("x.example", true)]);
    assert!(both.is_dkim_aligned && both.is_spf_aligned);
    assert_eq!((both.destinations.as_str(), both.asked), ("mailto:a@x.example", Policy::Reject));
    assert!(both.published.domain == "x.example" && both.published.is_spf_strict && both.published.is_test);
    let neither = feedback(&[by("other.example", true)]);
    assert!(!neither.is_dkim_aligned && !neither.is_spf_aligned);
}

#[test]
fn a_host_permits_reports_by_a_record_and_may_choose_the_address() {
    let permits =
        |texts: &[&str]| permits_reports(&texts.iter().map(|text| text.as_bytes().to_vec()).collect::<Vec<_>>());
    assert_eq!((permits(&[]), permits(&["v=spf1"])), (None, None));
    assert_eq!(permits(&["v=spf1", "v=DMARC1"]), Some(None));
    assert_eq!(permits(&["v=DMARC1;", "v=DMARC1; rua=mailto:b@y.example"]), Some(Some("mailto:b@y.example".into())));
}
