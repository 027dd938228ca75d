//! What DKIM costs per message: processor time of signing with an RSA and an Ed25519 key, and of checking a message with both signatures,
//! with SPF and DMARC, when the answers of the DNS are known.
//!
//! `cargo bench -p protocols-auth --bench signatures -- [bytes of a message, 4096] [messages, 2000]`

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use protocols_auth::authentication::{Answer, Authentication, Client, Outcome, Question};
use protocols_auth::dkim::{Algorithm, Signer, SigningKey, Verifier};
use protocols_base::address::Address;
use std::hint::black_box;

const NOW: u64 = 1_800_000_000;

fn main() {
    let argument = |at: usize, default: usize| {
        std::env::args().filter(|argument| argument != "--bench").nth(at).map_or(default, |text| text.parse().unwrap())
    };
    let (bytes, messages) = (argument(1, 4096), argument(2, 2000));
    let key = |algorithm, text: &str| SigningKey::new(algorithm, &STANDARD.decode(text).unwrap()).unwrap();
    let keys = [
        ("rsa", key(Algorithm::RsaSha256, include_str!("../src/dkim/test_key.txt"))),
        ("ed25519", key(Algorithm::Ed25519Sha256, "nWGxne/9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A=")),
    ];
    let header = "From: Ann <ann@x.example>\r\nTo: bob@y.example\r\nSubject: figures\r\nMessage-ID: <1@x.example>\r\n\
                  Date: Sun, 20 Dec 2026 12:00:00 +0000\r\nMIME-Version: 1.0\r\nContent-Type: text/plain\r\n\r\n";
    let line = "The quick brown fox jumps over the lazy dog, again and again.\r\n";
    let message = header.to_owned() + &line.repeat(bytes.saturating_sub(header.len()).div_ceil(line.len()));

    let sign = || {
        let mut signer = Signer::default();
        signer.push(message.as_bytes());
        let read = signer.finish().unwrap();
        keys.iter().map(|(selector, key)| read.sign(key, "x.example", selector, NOW).unwrap()).collect::<String>()
    };
    report("sign with both keys", messages, || drop(black_box(sign())));
    let signed = sign() + &message;
    report("check both signatures, SPF and DMARC", messages, || check(&signed, &keys));
}

fn check(message: &str, keys: &[(&str, SigningKey)]) {
    let mut verifier = Verifier::default();
    verifier.push(message.as_bytes());
    let sender = Address::parse("ann@x.example").ok();
    let client = Client { address: [192, 0, 2, 1].into(), helo: "mx.x.example".into(), sender };
    let mut authentication = Authentication::new(client, verifier.finish(), NOW);
    loop {
        match authentication.results() {
            Ok(results) => {
                assert!(results.dmarc.outcome == Outcome::Pass && results.dkim.len() == keys.len());
                return;
            }
            Err(questions) => questions.into_iter().for_each(|question| {
                let answer = answer(&question, keys);
                authentication.answers().add(question, answer);
            }),
        }
    }
}

fn answer(question: &Question, keys: &[(&str, SigningKey)]) -> Answer {
    let Question::Texts(name) = question else { return Answer::Nothing { name_exists: false } };
    let key = keys.iter().find(|(selector, _)| name.starts_with(&format!("{selector}._domainkey")));
    let text = match (name.as_str(), key) {
        (_, Some((_, key))) => key.record(),
        ("x.example", _) => "v=spf1 ip4:192.0.2.0/24 -all".to_owned(),
        ("_dmarc.x.example", _) => "v=DMARC1; p=reject".to_owned(),
        _ => return Answer::Nothing { name_exists: false },
    };
    Answer::Texts(vec![text.into_bytes()])
}

/// The best of five rounds: what else runs on the machine only adds to the time.
fn report(what: &str, times: usize, mut work: impl FnMut()) {
    let mut round = || {
        let before = processor_nanoseconds();
        (0..times).for_each(|_| work());
        (processor_nanoseconds() - before) / times as u64
    };
    let best = (0..5).map(|_| round()).min().unwrap_or_default();
    println!("{what}: {:.3} ms", best as f64 / 1e6);
}

/// Time that this thread had on a processor, from the first number of Linux's `schedstat`.
fn processor_nanoseconds() -> u64 {
    let text = std::fs::read_to_string("/proc/thread-self/schedstat").unwrap();
    text.split(' ').next().unwrap().parse().unwrap()
}
