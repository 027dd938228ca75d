//! Any bytes as a script and a message, divided by the first empty line: no panic, an end, and errors that have a place in the script.
#![no_main]

use libfuzzer_sys::fuzz_target;
use protocols_base::address::Address;
use protocols_sieve::{Account, Library, Occasion, compile, run};
use std::io;

/// Answers by the length of what it is asked for.
struct Odd;

impl Account for Odd {
    fn has_mailbox(&mut self, name: &str) -> io::Result<bool> {
        Ok(name.len() % 2 == 1)
    }

    fn has_mailbox_id(&mut self, id: &str) -> io::Result<bool> {
        Ok(id.len() % 2 == 1)
    }

    fn has_special_use(&mut self, _: Option<&str>, attribute: &str) -> io::Result<bool> {
        Ok(attribute.len() % 2 == 1)
    }

    fn owns(&mut self, address: &Address) -> io::Result<bool> {
        Ok(address.local_part().len() % 2 == 1)
    }

    fn is_group(&mut self, address: &Address) -> io::Result<bool> {
        Ok(address.domain().len() % 2 == 1)
    }

    fn is_duplicate(&mut self, key: &[u8; 32], _: u64) -> io::Result<bool> {
        Ok(key[0] % 2 == 1)
    }

    fn metadata(&mut self, _: Option<&str>, _: &str) -> io::Result<Option<String>> {
        Ok(None)
    }

    fn contacts(&mut self) -> io::Result<Vec<String>> {
        Ok(vec!["a@example.org".to_owned()])
    }

    fn script(&mut self, _: Library, name: &str) -> io::Result<Option<Vec<u8>>> {
        Ok((name.len() % 2 == 1).then(|| b"require \"include\"; include \"a\"; include \"bcd\";".to_vec()))
    }
}

fuzz_target!(|bytes: &[u8]| {
    let cut = bytes.windows(2).position(|two| two == b"\n\n").map_or(bytes.len(), |at| at + 2);
    let (script, mut message) = bytes.split_at(cut);
    let script = match compile(script) {
        Ok(script) => script,
        Err(errors) => {
            assert!(!errors.is_empty() && errors.iter().all(|error| error.at.line > 0 && error.at.column > 0));
            return;
        }
    };
    let address = |text| Address::parse(text).unwrap();
    let occasion = Occasion {
        sender: Some(address("ann@example.org")),
        recipient: address("bob@example.net"),
        owner: address("bob@example.net"),
        mailbox: "INBOX".to_owned(),
        now: 1_800_000_000,
        zone_minutes: 60,
        hostname: "mail.example.net".to_owned(),
        id: "id".to_owned(),
    };
    let size = message.len() as u64;
    let outcome = run(&script, &occasion, (&mut message, size), &mut Odd).unwrap();
    assert!(outcome.error.is_none() || outcome.actions.len() == 1);
});
