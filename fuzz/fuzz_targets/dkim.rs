//! Any bytes as a message and as records of the DNS: signatures are verified and senders checked without a panic, and pieces of a message
//! give the same as the whole.
#![no_main]

use libfuzzer_sys::fuzz_target;
use protocols_auth::authentication::{Answer, Authentication, Client, Stripper};
use protocols_auth::dkim::{Signer, Verifier};

fuzz_target!(|bytes: &[u8]| {
    let (message, records) = bytes.split_at(bytes.len() / 2);
    let (head, tail) = message.split_at(message.len() / 3);
    let (mut pieces, mut whole) = (Verifier::default(), Verifier::default());
    pieces.push(head);
    pieces.push(tail);
    whole.push(message);
    let (pieces, whole) = (pieces.finish(), whole.finish());
    assert!(pieces.signatures(0).eq(whole.signatures(0)));
    let mut signer = Signer::default();
    signer.push(message);
    let _ = signer.finish();
    let mut passed = Vec::new();
    let mut stripper = Stripper::new(["x".to_owned()]);
    stripper.push(message, &mut passed);
    stripper.finish(&mut passed);
    assert!(passed.len() <= message.len());
    let client = Client { address: [192, 0, 2, 1].into(), helo: "x.example".into(), sender: None };
    let mut authentication = Authentication::new(client, whole, 0);
    let texts: Vec<Vec<u8>> = records.split(|octet| *octet == 0).map(<[u8]>::to_vec).collect();
    while let Err(questions) = authentication.results() {
        assert!(!questions.is_empty());
        questions.into_iter().for_each(|question| {
            authentication.answers().add(question, Answer::Texts(texts.clone()));
        });
    }
});
