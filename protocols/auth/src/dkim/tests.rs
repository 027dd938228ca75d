//! Signatures made and verified: the example of RFC 8463, our own, and those that a hostile sender might write.

use super::*;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

const NOW: u64 = 1_800_000_000;

/// An RSA key of 2,048 bits for tests alone.
const RSA_KEY: &str = include_str!("test_key.txt");

/// The secret key of RFC 8463 appendix A.1.
const ED25519_KEY: &str = "nWGxne/9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A=";

/// RFC 8463 appendix A.2.
const ED25519_RECORD: &str = "v=DKIM1; k=ed25519; p=11qYAYKxCrfVS/7TyWQHOg7hcvPapiMlrwIaaPcHURo=";
const RSA_RECORD: &str = "v=DKIM1; k=rsa; p=MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDkHlOQoBTzWR\
    iGs5V6NpP3idY6Wk08a5qhdR6wy5bdOKb2jLQiY/J16JYi0Qvx/byYzCNb3W91y3FutAC\
    DfzwQ/BC/e/8uBsCR+yz1Lxj+PL6lHvqMKrM3rG4hstT5QjvHO9PzoxZyVYLzBfO2EeC3\
    Ip3G+2kryOTIKT+l/K4w3QIDAQAB";

/// RFC 8463 appendix A.3.
const EXAMPLE: &str = "DKIM-Signature: v=1; a=ed25519-sha256; c=relaxed/relaxed;
 d=football.example.com; i=@football.example.com;
 q=dns/txt; s=brisbane; t=1528637909; h=from : to :
 subject : date : message-id : from : subject : date;
 bh=2jUSOH9NhtVGCQWNr9BrIAPreKQjO6Sn7XIkfJVOzv8=;
 b=/gCrinpcQOoIfuHNQIbq4pgh9kyIK3AQUdt9OdqQehSwhEIug4D11Bus
 Fa3bT3FY5OsU7ZbnKELq+eXdp1Q1Dw==
DKIM-Signature: v=1; a=rsa-sha256; c=relaxed/relaxed;
 d=football.example.com; i=@football.example.com;
 q=dns/txt; s=test; t=1528637909; h=from : to : subject :
 date : message-id : from : subject : date;
 bh=2jUSOH9NhtVGCQWNr9BrIAPreKQjO6Sn7XIkfJVOzv8=;
 b=F45dVWDfMbQDGHJFlXUNB2HKfbCeLRyhDXgFpEL8GwpsRe0IeIixNTe3
 DhCVlUrSjV4BwcVcOF6+FF3Zo9Rpo1tFOeS9mPYQTnGdaSGsgeefOsk2Jz
 dA+L10TeYt9BgDfQNZtKdN1WO//KgIqXP7OdEFE4LjFYNcUxZQ4FADY+8=
From: Joe SixPack <joe@football.example.com>
To: Suzie Q <suzie@shopping.example.net>
Subject: Is dinner ready?
Date: Fri, 11 Jul 2003 21:00:37 -0700 (PDT)
Message-ID: <20030712040037.46341.5F8J@football.example.com>

Hi.

We lost the game.  Are you hungry yet?

Joe.
";

fn key(algorithm: Algorithm) -> SigningKey {
    let text = if algorithm == Algorithm::RsaSha256 { RSA_KEY } else { ED25519_KEY };
    SigningKey::new(algorithm, &STANDARD.decode(text).unwrap()).unwrap()
}

fn read(message: &[u8], size: usize) -> Verification {
    let mut verifier = Verifier::default();
    message.chunks(size).for_each(|piece| verifier.push(piece));
    verifier.finish()
}

/// The verdicts on all signatures of a message; `record` gives the key record of a selector.
fn verdicts(message: &[u8], record: impl Fn(&str) -> String) -> Vec<Verdict> {
    let verification = read(message, 100);
    let judge = |(signature, certain): (Option<&Signature>, Result<(), Verdict>)| match (signature, certain) {
        (Some(signature), Ok(())) => match KeyRecord::parse(record(&signature.selector).as_bytes()) {
            Ok(key) => verification.verify(signature, &key),
            Err(verdict) => verdict,
        },
        (_, certain) => certain.unwrap_err(),
    };
    verification.signatures(NOW).map(judge).collect()
}

fn sign(message: &[u8], algorithm: Algorithm) -> Vec<u8> {
    let mut signer = Signer::default();
    message.chunks(7).for_each(|piece| signer.push(piece));
    let unsigned = signer.finish().unwrap();
    let field = unsigned.sign(&key(algorithm), "x.example", "one", NOW).unwrap();
    assert!(field.ends_with("\r\n") && field.lines().all(|line| line.len() <= 76), "{field}");
    [field.as_bytes(), message].concat()
}

#[test]
fn the_example_of_rfc_8463_verifies() {
    let record = |selector: &str| if selector == "test" { RSA_RECORD } else { ED25519_RECORD }.to_owned();
    assert_eq!(verdicts(EXAMPLE.as_bytes(), record), [Verdict::PASS, Verdict::PASS]);
    let swapped =
        verdicts(EXAMPLE.as_bytes(), |selector| if selector == "test" { ED25519_RECORD } else { RSA_RECORD }.into());
    assert!(swapped.iter().all(|verdict| verdict.reason == "key type does not match a="));
    let changed = EXAMPLE.replace("hungry", "angry");
    assert!(verdicts(changed.as_bytes(), record).iter().all(|verdict| verdict.reason == "body hash did not verify"));
    let changed = EXAMPLE.replace("dinner", "supper");
    assert!(verdicts(changed.as_bytes(), record).iter().all(|verdict| verdict.reason == "signature did not verify"));
}

#[test]
fn our_signatures_verify_and_guard_what_is_not_there() {
    let message = b"From: a@x.example\r\nSubject:  two\r\n  lines\r\nX-Other: y\r\n\r\nbody \xff\r\n\r\n";
    for algorithm in [Algorithm::RsaSha256, Algorithm::Ed25519Sha256] {
        let signed = sign(message, algorithm);
        let record = |_: &str| key(algorithm).record();
        assert_eq!(verdicts(&signed, record), [Verdict::PASS]);
        let respaced = String::from_utf8_lossy(&signed).replace("two\r\n ", "two").into_bytes();
        assert_eq!(verdicts(&respaced, record).len(), 1);
        for added in ["From: b@y.example\r\n", "Reply-To: b@y.example\r\n", "Content-Type: text/html\r\n"] {
            let forged = [added.as_bytes(), &signed].concat();
            assert_eq!(verdicts(&forged, record)[0].word, Word::Fail, "{added}");
        }
        assert_eq!(verdicts(&[b"Received: z\r\n", &signed[..]].concat(), record), [Verdict::PASS]);
    }
}

#[test]
fn odd_messages_can_be_signed() {
    let odd: [&[u8]; 6] = [b"", b"\r\n", b"\r\nbody", b"From: a@x", b"From: a@x\nTo: b\n\nbody\n", b"no field\r\n\r\n"];
    for message in odd {
        assert_eq!(verdicts(&sign(message, Algorithm::Ed25519Sha256), |_| ED25519_RECORD.to_owned()), [Verdict::PASS]);
    }
}

/// A signature with some tags changed; the verdict before any key is asked for, or on the key.
fn verdict_with(changes: &[(&str, &str)]) -> Verdict {
    let mut message = EXAMPLE.split_once("DKIM-Signature: v=1; a=rsa").unwrap().0.to_owned();
    message.push_str(EXAMPLE.split_once("+8=\n").unwrap().1);
    for (from, to) in changes {
        assert!(message.contains(from), "{from}");
        message = message.replacen(from, to, 1);
    }
    verdicts(message.as_bytes(), |_| ED25519_RECORD.to_owned())[0]
}

#[test]
fn hostile_signatures_get_a_reason() {
    let cases = [
        (("v=1", "v=2"), Word::Neutral, "unknown signature version"),
        (("ed25519-sha256", "rsa-sha1"), Word::PermError, "rsa-sha1 is not accepted"),
        (("ed25519-sha256", "x"), Word::Neutral, "unknown signature algorithm"),
        (("relaxed/relaxed", "odd"), Word::Neutral, "unknown canonicalization"),
        (("d=football", "d=foot ball"), Word::Neutral, "no valid domain in d="),
        (("i=@football.example.com", "i=@notfootball.example.com"), Word::PermError, "i= is not in the domain of d="),
        (("i=@football.example.com", "i=a@b.football.example.com"), Word::Fail, "signature did not verify"),
        (("h=from : to :", "h=to :"), Word::Fail, "signature did not verify"),
        (("t=1528637909", "t=1528637909; x=1528637910"), Word::Fail, "signature expired"),
        (("t=1528637909", "t=1528637909; x=1"), Word::Neutral, "x= is before t="),
        (("t=1528637909", "t=15286x"), Word::Neutral, "not a number in l=, t= or x="),
        (("t=1528637909", "l=5000"), Word::Fail, "body hash did not verify"),
        (("q=dns/txt", "q=http"), Word::Neutral, "unknown query method"),
        (("bh=", "bh=*"), Word::Neutral, "no valid bh="),
    ];
    for (change, word, reason) in cases {
        assert_eq!(verdict_with(&[change]), Verdict::new(word, reason), "{change:?}");
    }
    let unsigned_from = [("h=from", "h=x-from"), (": from :", ":")];
    assert_eq!(verdict_with(&unsigned_from).reason, "From is not signed");
    assert_eq!(verdict_with(&[("d=football", "d=Football")]).word, Word::Fail);
}

#[test]
fn a_length_that_leaves_text_unsigned_is_not_accepted() {
    let mut hasher = BodyHasher::new(Canonicalization::Relaxed, Some(3));
    hasher.push(b"Hi.\r\n");
    let cut = format!("bh={}; l=3", STANDARD.encode(hasher.finish().hash));
    let verdict = verdict_with(&[("bh=2jUSOH9NhtVGCQWNr9BrIAPreKQjO6Sn7XIkfJVOzv8=", &cut)]);
    assert_eq!(verdict, Verdict::new(Word::Policy, "l= leaves a part of the body unsigned"));
}

#[test]
fn what_a_message_can_cost_is_bounded() {
    let many = EXAMPLE.split_once("From: Joe").unwrap().0.repeat(50);
    assert_eq!(read(format!("{many}From: a@b\n\n").as_bytes(), 1000).signatures(NOW).count(), 8);
    let lines = "X: a\r\n".repeat(100_000);
    let signed = sign(format!("{lines}From: a@x\r\n\r\n").as_bytes(), Algorithm::Ed25519Sha256);
    assert_eq!(verdicts(&signed, |_| ED25519_RECORD.to_owned()), [Verdict::PASS]);
    let mut endless = Signer::default();
    (0..40).for_each(|_| endless.push(lines.as_bytes()));
    assert!(endless.finish().is_none());
    let message = [EXAMPLE.as_bytes(), &vec![b'x'; 2_000_000]].concat();
    assert_eq!(read(&message, 10_000).signatures(NOW).count(), 2);
    let message = [vec![b'x'; 2_000_000], EXAMPLE.as_bytes().to_vec()].concat();
    assert_eq!(read(&message, 10_000).signatures(NOW).count(), 0);
}

#[test]
fn short_keys_are_refused_i14() {
    // 512 bits.
    let record = "p=MFwwDQYJKoZIhvcNAQEBBQADSwAwSAJBANcVh2y9zUb5pailG4jcxbx/Itoyc0ilxbEWijqjvDZRp8pL\
        9ywhaYyEFQbdyHsgYned0q0HN6l+I4mNJ+82HPECAwEAAQ==";
    let verdicts =
        verdicts(EXAMPLE.as_bytes(), |selector| if selector == "test" { record } else { ED25519_RECORD }.into());
    assert_eq!(verdicts, [Verdict::PASS, Verdict::new(Word::Policy, "RSA key below 1024 bits")]);
    assert_eq!(format!("{:?}", key(Algorithm::RsaSha256)), "SigningKey(RsaSha256)");
}
