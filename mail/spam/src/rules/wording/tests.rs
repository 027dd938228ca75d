//! Plain spam of each kind, the honest mail that is closest to it, and the bounds that the tables must keep.

use super::*;
use crate::Cause;

const FORTUNE: &str = "Dear Beneficiary,\r\nThe sum of US$10,500,000.00 was left by my late client, and you are\r\n\
    his next of\r\nkin. Send your full name, occupation and direct phone number.";
const BCC: &str = "To: undisclosed-recipients:;\r\n";
const TO: &str = "To: ann@example.org\r\n";

fn wording(fields: &str, text: &str) -> Option<Reason> {
    let header = "From: bob@example.net\r\nSubject: Hello\r\nContent-Type: text/plain; charset=utf-8\r\n";
    of_wording(&Excerpt::of(format!("{fields}{header}\r\n{text}\r\n").as_bytes()))
}

fn plain(fields: &str, text: &str) -> Option<Cause> {
    wording(fields, text).filter(|reason| reason.points.0 >= WORDING_PLAIN).map(|reason| reason.cause)
}

#[test]
fn plain_spam_of_each_kind_reaches_the_threshold() {
    let scams = [
        (TO, FORTUNE),
        (TO, "Dear beneficiary, your compensation fund of 10 million dollars is ready. Send your full name and phone."),
        (BCC, "LIEBER FREUND, Sie erhalten eine Spende von 2 Millionen Euro. Senden Sie Ihren vollständigen Namen."),
        (TO, "Dear email user, your mailbox will be deactivated within 24 hours. Click here to verify your account."),
        (TO, "I hacked your webcam. Pay $900 to my Bitcoin wallet, or the video goes to all your contacts."),
        (BCC, "Dear customer, Norton has been renewed for $399. If you did not authorize this, call for a refund."),
    ];
    for (fields, text) in scams {
        assert_eq!(plain(fields, text), Some(Cause::Scam), "{text}");
    }
    let pills = "Viagra, no prescription! Order now. This is not spam. To be removed, click here.";
    assert_eq!(plain(TO, pills), Some(Cause::Advertising));
}

#[test]
fn honest_mail_on_the_same_topics_stays_below() {
    let texts = [
        "Dear Sir, we act for the estate of your aunt, who named you as a beneficiary. Your inheritance is about \
         £120,000. Please send your full name and a copy of your passport. Yours faithfully",
        "We are pleased to inform you that you have won our raffle. Please send your full name and home address.",
        "Dear customer, we saw unusual activity, and your account will be suspended within 48 hours. Click here to \
         update your billing information.",
        "Dear customer, Norton has been renewed. If you did not authorize this, call within 24 hours for a refund.",
        "Our mortgage rates are down, and life insurance too. Apply now, no obligation. To opt out, click here.",
    ];
    for text in texts {
        assert_eq!(plain(TO, text), None, "{text}");
    }
}

#[test]
fn a_quoted_forwarded_or_returned_scam_gets_no_points() {
    let quoted = format!("Look:\r\n> {}", FORTUNE.replace('\n', "\n> "));
    let forwarded = format!("Look:\r\n\r\nFrom: x@example.com\r\nSubject: Hi\r\n\r\n{FORTUNE}");
    assert_eq!([wording(TO, &quoted), wording(TO, &forwarded)], [None, None]);
    assert_eq!(wording(&format!("{TO}Content-Type: message/rfc822\r\n"), &format!("{TO}\r\n{FORTUNE}")), None);
    assert_eq!(plain(TO, &format!("Is this a scam?\r\n{FORTUNE}")), None);
    assert_eq!(plain(&format!("{TO}In-Reply-To: <1@example.org>\r\n"), FORTUNE), None);
}

#[test]
fn only_the_start_and_the_end_of_a_long_text_are_read() {
    let filler = "größer ".repeat(WORDING_START_BYTES_MAX / 8);
    assert_eq!(plain(TO, &format!("{filler}{filler}{FORTUNE}")), Some(Cause::Scam));
    assert_eq!(wording(TO, &format!("{filler}{FORTUNE}{filler}")), None);
}

#[test]
fn a_model_outweighs_the_wording_and_doubts_add_up_only_with_proof() {
    let left = |tenths, learned, is_proven| beside_model(&Reason::new(Cause::Scam, tenths), learned, is_proven);
    let beside = |tenths, learned| left(tenths, learned, false).map(|left| left.points.0);
    assert_eq!([left(25, None, false), left(25, Some(30), true)], [None, Some(Reason::new(Cause::Scam, 25))]);
    assert_eq!([None, Some(45), Some(-5)].map(|learned| beside(45, learned)), [Some(45), None, None]);
    assert_eq!([0, 30, -5, -11].map(|learned| beside(70, Some(learned))), [Some(70), Some(70), Some(60), None]);
}

#[test]
fn the_header_tells_of_hidden_recipients_and_impossible_zones() {
    let read = |field: &str| Excerpt::of(format!("{field}\r\n\r\n").as_bytes());
    assert!(read(BCC).hides_recipients && !read(&format!("{BCC}Cc: ann@example.org")).hides_recipients);
    let is_malformed = |zone| read(&format!("Date: 1 Jan 2026 10:00:00 {zone}")).has_malformed_date;
    assert_eq!(["+0545", "-0000", "GMT", "-1900", "+0107"].map(is_malformed), [false, false, false, true, true]);
}

#[test]
fn no_two_families_reach_the_threshold_and_each_form_exists() {
    let families = TABLE.families.iter().filter(|family| family.kind.is_some());
    assert!(families.map(|family| family.tenths_max).max().unwrap() * 2 < WORDING_PLAIN);
    let forms = form::signs(&Excerpt::default(), Letters::default(), Letters::default());
    for (name, _) in &TABLE.forms {
        assert!(forms.iter().any(|(known, _)| known == name), "{name}");
    }
    assert!(!TABLE.phrases.contains_key(&0), "a phrase is empty");
}
