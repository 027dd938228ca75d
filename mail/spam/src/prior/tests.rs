//! Plain spam, the honest mail that is closest to it, and what the prior does not read. None of it was learned.

use super::*;
use crate::limits::PRIOR_START_BYTES_MAX;
use crate::{Label, Sample, Trainer};

const FORTUNE: &str = "Dear Beneficiary,\r\nThe sum of US$10,500,000.00 was left by my late client, and you are\r\n\
    his next of kin. Send your full name, occupation and direct phone number.";

/// Unsolicited for most readers, and an importer's daily mail.
const OFFERS: [&str; 4] = [
    "Dear Sir, we are a professional manufacturer of steel hinges in China with 15 years of experience. We can supply \
     high quality products at factory price. If you are interested, please reply for our catalogue. Best regards, Amy",
    "Hello manager, our factory is a leading manufacturer of door handles with 20 years of experience. We offer good \
     quality and competitive price. If interested, I can send you our catalogue and free samples. Best regards, Leo",
    "Dear friend, this is Coco from a professional supplier of castors in China. Our products have high quality and \
     competitive price. Are you interested? May I send you our catalogue and price list? Best regards",
    "Good day! Our company is a professional factory for drawer slides, with rich export experience. We offer OEM \
     service, top quality and competitive price. Interested? Kindly reply, and samples will be sent. Regards, Tina",
];

fn message(fields: &str, text: &str) -> Excerpt {
    let usual = "From: bob@example.net\r\nTo: ann.lee@example.org\r\nContent-Type: text/plain; charset=utf-8\r\n";
    Excerpt::of(format!("{fields}{usual}\r\n{text}\r\n").as_bytes())
}

fn is_spam(fields: &str, text: &str) -> bool {
    points(&message(fields, text)).0 >= PRIOR_PLAIN
}

fn has_terms(fields: &str, text: &str, wanted: &[&str]) -> bool {
    let passages = Passages::of(&message(fields, text)).unwrap();
    wanted.iter().all(|term| passages.terms().contains(term))
}

#[test]
fn every_line_of_the_weights_is_read() {
    assert_eq!(WEIGHTS.len(), include_str!("weights.txt").lines().count());
}

#[test]
fn plain_spam_reaches_the_threshold() {
    let spam = [
        FORTUNE,
        "Dear ann.lee, the password of ann.lee@example.org expires today. Click below to keep the same password, or \
         your mailbox will be deactivated and you will lose all your incoming messages. example.org Webmail Support",
        "I hacked your device and recorded you with your camera. Pay $900 to my Bitcoin wallet within 48 hours, or I \
         will send the video to all your contacts.",
        "Hi, I checked your website and found errors. We offer SEO to put you on the first page of Google. If you are \
         interested, may I send you a proposal and price list?",
    ];
    for text in spam.iter().chain(&OFFERS) {
        assert!(is_spam("", text), "{text}");
    }
}

#[test]
fn honest_mail_on_the_same_topics_stays_below() {
    let honest = [
        "Dear Mrs Lee, we act for the estate of your aunt, who named you as a beneficiary. Your share is about \
         £120,000. Please bring your passport to our office. Yours faithfully",
        "We could not deliver your parcel today. Choose a new date within 5 days, or it goes back to the sender.",
        "Please find attached invoice 2291 for $480.00, which is now overdue. Our bank details are on the invoice.",
        "Someone asked to reset the password of ann.lee@example.org. If this was not you, ignore this email.",
        "Hello, We are interested in your products. Please send us your catalogue and price list.",
        "Your mailbox ann.lee@example.org has reached 95% of its quota. Please delete messages or upgrade your storage.",
        "Hello, I found your website and I am interested in an oak table. Can you send me a price? Thank you",
    ];
    for text in honest {
        assert!(!is_spam("", text), "{text}");
    }
    let alert = "We noticed a new sign-in to your account. If this was you, you don't need to do anything.";
    assert!(!is_spam("Subject: Security alert for ann.lee@example.org\r\n", alert));
}

#[test]
fn a_terse_request_is_not_junked_for_its_words() {
    for (subject, text) in [
        ("Please activate your account", "Hi ann.lee, Please click here to activate your account."),
        ("Inquiry", "Dear Sir, I am interested in doing business with your company. Please get back to me."),
        ("Confirm your email", "Dear ann.lee@example.org, Please confirm your email address. Click here to verify."),
        ("Hello", "Hello, did you receive my last email? Please get back to me. Thanks"),
    ] {
        assert!(!is_spam(&format!("Subject: {subject}\r\n"), text), "{text}");
    }
}

#[test]
fn other_languages_get_no_points() {
    let texts = [
        "Lieber Freund, ich will Ihnen US$10,500,000.00 als Investment per Bank Transfer senden. Urgent Business!",
        "Beste vriend, we hebben een business partner nodig. Het is urgent: $10,500,000.00 investment of crypto!",
        "尊敬的客户，我们是专业的制造商，可以为您提供高质量的产品和有竞争力的价格，欢迎随时联系我们索取目录。 your business",
    ];
    for text in texts {
        assert!(Passages::of(&message("", text)).is_none(), "{text}");
    }
}

#[test]
fn a_quoted_forwarded_or_returned_scam_is_not_read() {
    let quoted = format!("Look at this:\r\n> {}", FORTUNE.replace('\n', "\n> "));
    let forwarded = format!("Look at this:\r\n\r\nFrom: x@example.com\r\nSubject: Hi\r\n\r\n{FORTUNE}");
    assert!(!is_spam("", &quoted) && !is_spam("", &forwarded));
    assert!(!is_spam("", &forwarded.replace("Subject", "Betreff")));
    assert!(!is_spam("", &format!("Is this real?\r\n\r\nAm 4.1.2027 schrieb X:\r\n{FORTUNE}")));
    assert!(!is_spam("Content-Type: message/rfc822\r\n", &format!("Subject: Hi\r\n\r\n{FORTUNE}")));
}

#[test]
fn only_the_start_and_the_end_of_a_long_text_are_read() {
    let filler = "the größe ".repeat(PRIOR_START_BYTES_MAX / 8);
    assert!(has_terms("", &format!("{filler}{filler}{FORTUNE}"), &["beneficiary"]));
    assert!(!has_terms("", &format!("{filler}{FORTUNE}{filler}"), &["beneficiary"]));
}

#[test]
fn sums_addresses_and_hidden_characters_are_normalised() {
    let text = "Dear Ann.Lee, your pass\u{200b}word at EXAMPLE.org costs €1,500! Ask <x@y.example> https://z.example/a";
    let wanted = ["dear USER", "your password", "at DOMAIN", "$ 0", "0 000", "000 !", "ask ADDRESS"];
    assert!(has_terms("", text, &wanted) && !has_terms("", text, &["https"]));
    assert!(has_terms("Subject: ann.lee@example.org\r\n", text, &["subject:RECIPIENT"]));
}

#[test]
fn names_signatures_lists_and_replies_are_no_mail_merge() {
    for field in ["List-Id: <ann.lee.example.org>\r\n", "In-Reply-To: <1@example.org>\r\n"] {
        assert!(has_terms(field, "You can write to ann.lee@example.org", &["to ADDRESS"]), "{field}");
    }
    assert!(has_terms("To: ann@example.org\r\n", "Dear Ann, thank you", &["dear ann"]));
    assert!(has_terms("From: root@host.example.org\r\n", "From the host of example.org", &["example org"]));
}

#[test]
fn three_marks_correct_the_prior_for_their_reader_and_their_topic() {
    let mut trainer = Trainer::default();
    for (sequence, text) in (0..).zip(&OFFERS[..3]) {
        let features = sample_features(&message("", text));
        trainer.insert(sequence, Sample { account: Some(1), label: Label::Ham, features });
    }
    let model = trainer.model();

    let is_junked = |account, text| {
        let excerpt = message("From: Tina <tina@slides.example>\r\n", text);
        let reasons = model.reasons(Some(account), &Features::of(&excerpt), points(&excerpt));
        reasons.iter().map(|reason| reason.points.0).sum::<i32>() >= PRIOR_PLAIN
    };
    assert_eq!([is_junked(1, OFFERS[3]), is_junked(2, OFFERS[3]), is_junked(1, FORTUNE)], [false, true, true]);
}
