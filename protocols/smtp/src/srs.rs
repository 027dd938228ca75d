//! The Sender Rewriting Scheme (SRS): a message that is forwarded gets an envelope sender of the forwarding domain,
//! because the first sender's SPF record does not name the forwarding host. The new address contains the old one, so
//! that reports find the way back, and a signature, so that others cannot make such addresses. No RFC describes it;
//! other forwarders expect this form:
//!
//! ```text
//! SRS0=hash=day=domain=local-part@forwarder          for local-part@domain
//! SRS1=hash=first-forwarder=rest-of-SRS0@forwarder   for SRS0rest-of-SRS0@first-forwarder
//! ```

use hmac::{Hmac, KeyInit as _, Mac};
use protocols_base::address::Address;
use sha2::Sha256;

/// Days after which an address is refused: reports come within the five days that servers try, and some weeks of a
/// human's patience.
const DAYS_VALID: u64 = 21;
/// Two letters hold so many days.
const DAYS_COUNTED: u64 = 1024;
/// Letters of a signature: thirty bits. A host may name a hundred wrong recipients in a session.
const HASH_LETTERS: usize = 6;
/// RFC 4648 section 6. Addresses may lose their case on the way.
const BASE_32: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";

/// An address of this form that this cluster did not make, or made long ago.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Forged;

/// Makes and reads such addresses.
#[derive(Debug, Clone)]
pub struct Rewriter {
    key: [u8; 32],
    day: u64,
}

/// Whether a local part has this form.
pub fn is_rewritten(local_part: &str) -> bool {
    behind(local_part, "SRS0=").or(behind(local_part, "SRS1=")).is_some()
}

/// The sender that another forwarder has rewritten to this address, by its form alone. Microsoft 365 writes
/// `mailbox+SRS=hash=day=domain=local-part`.
pub fn unverified_original(rewritten: &Address) -> Option<Address> {
    let local_part = rewritten.local_part();
    let after = |form: &str| behind(local_part, form)?.strip_prefix(['=', '+', '-']);
    if let Some(rest) = after("SRS1") {
        let (host, rest) = rest.split_once('=')?.1.split_once('=')?;
        return Address::from_parts(&format!("SRS0{rest}"), host).ok();
    }
    let rest = after("SRS0").or_else(|| Some(local_part.split_once("+SRS=")?.1))?;
    let mut parts = rest.splitn(4, '=').skip(2);
    let (domain, local_part) = (parts.next()?, parts.next()?);
    Address::from_parts(local_part, domain).ok()
}

impl Rewriter {
    /// `key` is the forwarder's secret, `now` the time in UTC seconds.
    pub fn new(key: [u8; 32], now: u64) -> Rewriter {
        Rewriter { key, day: now / 86_400 % DAYS_COUNTED }
    }

    /// The sender of a message that `domain` forwards; `None` when it would be too long for an address.
    pub fn forward(&self, sender: &Address, domain: &str) -> Option<Address> {
        let local_part = sender.local_part();
        let first = ["=", "+", "-"].iter().find_map(|separator| {
            let rest = behind(local_part, &format!("SRS0{separator}"))?;
            Some(format!("{}={separator}{rest}", sender.domain()))
        });
        let later =
            || behind(local_part, "SRS1=").and_then(|rest| rest.split_once('=')).map(|(_, rest)| rest.to_owned());
        let (form, signed) = match first.or_else(later) {
            Some(signed) => ("SRS1", signed),
            None => ("SRS0", format!("{}={}={local_part}", letters(self.day, 2), sender.domain())),
        };
        Address::from_parts(&format!("{form}={}={signed}", self.hash(form, &signed)), domain).ok()
    }

    /// Where mail for an address of this form goes; `None` for other addresses.
    ///
    /// # Errors
    /// [`Forged`].
    pub fn reverse(&self, local_part: &str) -> Option<Result<Address, Forged>> {
        let (form, rest) =
            ["SRS0", "SRS1"].iter().find_map(|form| Some((*form, behind(local_part, &format!("{form}="))?)))?;
        Some(self.read(form, rest).ok_or(Forged))
    }

    fn read(&self, form: &str, rest: &str) -> Option<Address> {
        let (hash, signed) = rest.split_once('=')?;
        if !hash.eq_ignore_ascii_case(&self.hash(form, signed)) {
            return None;
        }
        if form == "SRS1" {
            let (host, rest) = signed.split_once('=')?;
            return Address::from_parts(&format!("SRS0{rest}"), host).ok();
        }
        let (day, address) = signed.split_once('=')?;
        let (domain, local_part) = address.split_once('=')?;
        // Clocks of nodes differ at midnight.
        let age = (self.day + DAYS_COUNTED + 1).checked_sub(number(day)?)? % DAYS_COUNTED;
        if age > DAYS_VALID + 1 { None } else { Address::from_parts(local_part, domain).ok() }
    }

    fn hash(&self, form: &str, signed: &str) -> String {
        // HMAC takes keys of any length; the error type exists for other MACs.
        let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(&self.key) else { return String::new() };
        mac.update(form.as_bytes());
        mac.update(signed.to_lowercase().as_bytes());
        let sum = mac.finalize().into_bytes();
        let number = sum.iter().take(8).fold(0, |number, byte| number << 8 | u64::from(*byte));
        letters(number, HASH_LETTERS)
    }
}

/// What follows a beginning in any case.
fn behind<'a>(text: &'a str, beginning: &str) -> Option<&'a str> {
    let (first, rest) = text.split_at_checked(beginning.len())?;
    first.eq_ignore_ascii_case(beginning).then_some(rest)
}

/// The lowest bits of a number, five to a letter.
fn letters(number: u64, count: usize) -> String {
    let letter = |place: usize| BASE_32.get((number >> (5 * place)) as usize & 31).copied().map(char::from);
    (0..count).rev().filter_map(letter).collect()
}

fn number(letters: &str) -> Option<u64> {
    let value =
        |letter: u8| BASE_32.iter().position(|known| letter.eq_ignore_ascii_case(known)).map(|value| value as u64);
    letters.bytes().take(3).try_fold(0, |number, letter| Some(number << 5 | value(letter)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_rewriting_of_another_forwarder_is_undone() {
        for (local_part, expected) in [
            ("SRS0=hash=tt=x.test=a=b", Some("a=b@x.test")),
            ("srs0+hash=tt=x.test=a", Some("a@x.test")),
            ("bounces+SRS=hash=tt=x.test=a", Some("a@x.test")),
            ("SRS1=hash=first.test==h=tt=x.test=a", Some("SRS0=h=tt=x.test=a@first.test")),
            ("SRS0=key", None),
            ("ann", None),
        ] {
            let original = unverified_original(&Address::from_parts(local_part, "gw.test").unwrap());
            assert_eq!(original.map(|address| address.to_string()).as_deref(), expected, "{local_part}");
        }
    }
    use proptest::prelude::*;

    const DAY: u64 = 86_400;

    fn at(day: u64) -> Rewriter {
        Rewriter::new([7; 32], day * DAY)
    }

    fn address(text: &str) -> Address {
        Address::parse(text).unwrap()
    }

    #[test]
    fn reports_find_the_first_sender_for_three_weeks() {
        for day in [1, 1_020, 20_000] {
            let sender = address("Bob=x+list@sender.example");
            let forwarded = at(day).forward(&sender, "example.org").unwrap();
            let text = forwarded.to_string();
            assert!(text.starts_with("SRS0=") && text.ends_with("=sender.example=Bob=x+list@example.org"), "{text}");
            assert_eq!(at(day).reverse(forwarded.local_part()), Some(Ok(sender.clone())));
            assert_eq!(at(day + 21).reverse(forwarded.local_part()), Some(Ok(sender.clone())));
            assert_eq!(at(day - 1).reverse(forwarded.local_part()), Some(Ok(sender)));
            assert_eq!(at(day + 22).reverse(forwarded.local_part()), Some(Err(Forged)));
            let lower = forwarded.local_part().to_lowercase();
            assert_eq!(at(day).reverse(&lower), Some(Ok(address("bob=x+list@sender.example"))));
        }
    }

    #[test]
    fn other_forwarders_are_named_once() {
        let first = address("SRS0+abc=de=sender.example=bob@first.example");
        let second = at(9).forward(&first, "example.org").unwrap();
        assert!(second.local_part().ends_with("=first.example=+abc=de=sender.example=bob"), "{second}");
        assert_eq!(at(900).reverse(second.local_part()), Some(Ok(first.clone())));
        let third = Rewriter::new([8; 32], 0).forward(&second, "third.example").unwrap();
        assert_eq!(third.local_part().len(), second.local_part().len());
        assert_eq!(Rewriter::new([8; 32], 0).reverse(third.local_part()), Some(Ok(first)));
    }

    #[test]
    fn nobody_else_makes_such_addresses() {
        let forwarded = at(9).forward(&address("bob@sender.example"), "example.org").unwrap();
        let local_part = forwarded.local_part();
        for forged in
            [local_part.replace("bob", "eve"), local_part.replace("SRS0", "SRS1"), "SRS0=".into(), "srs1=a=b".into()]
        {
            assert!(is_rewritten(&forged));
            assert_eq!(at(9).reverse(&forged), Some(Err(Forged)), "{forged}");
        }
        assert_eq!(Rewriter::new([8; 32], 9 * DAY).reverse(local_part), Some(Err(Forged)));
        assert_eq!(at(9).reverse("srs0"), None);
        assert!(!is_rewritten("srs") && !is_rewritten("SRS2=x"));
    }

    proptest! {
        #[test]
        fn any_local_part_is_read(local_part in "(SRS[01])?[=+-]?\\PC{0,20}") {
            let _ = at(5).reverse(&local_part);
            if let Ok(sender) = Address::from_parts(&local_part, "x.test") {
                let _ = at(5).forward(&sender, "y.test");
            }
        }
    }
}
