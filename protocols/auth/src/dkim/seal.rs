//! Adds an ARC set to a message that is led on (RFC 8617 section 5.1): what this host has found, and seals for it and the message.

use super::Canonicalization;
use super::arc::Chain;
use super::header::{append, signed_octets};
use super::sign::{Folded, Signatory, Unsigned};
use super::signing_key::KeyError;
use protocols_base::mime::fields;

impl Unsigned {
    /// The three fields to put above the message. `results` is the value of this host's Authentication-Results field, and `has_passed` whether
    /// the sets that are there were found good. `None` when they were not: RFC 8617 section 5.1.3, a broken chain is not continued.
    ///
    /// # Errors
    /// When the key cannot sign.
    pub fn seal(&self, results: &str, has_passed: bool, by: &Signatory<'_>) -> Result<Option<String>, KeyError> {
        let (sealed, instance) = match Chain::parse(self.header()) {
            None => (Vec::new(), 1),
            Some(Ok(chain)) if has_passed => (chain.sealed(chain.sets().len()), chain.sets().len() + 1),
            Some(_) => return Ok(None),
        };
        let mut found = Folded::new(&format!("ARC-Authentication-Results: i={instance};"));
        // Empty comments fill the room that was reserved for the results.
        results.split_ascii_whitespace().filter(|word| *word != "()").for_each(|word| found.word(word));
        let found = found.end();
        // RFC 8617 section 4.1.2: signatures that are there should be covered.
        let signatures = fields(self.header()).filter(|field| field.is("DKIM-Signature"));
        let names: Vec<String> =
            self.names().iter().cloned().chain(signatures.map(|_| "DKIM-Signature".to_owned())).collect();
        let message = self.field(&format!("ARC-Message-Signature: i={instance};"), &names, by)?;
        let mut seal = Folded::new(&format!("ARC-Seal: i={instance};"));
        seal.signatory(by);
        seal.word(if instance == 1 { "cv=none;" } else { "cv=pass;" });
        let seal = seal.sign(by.key, |own, value| {
            let mut octets = sealed;
            for text in [&found, &message] {
                fields(text.as_bytes()).for_each(|field| append(&field, Canonicalization::Relaxed, &mut octets));
            }
            octets.extend(signed_octets(&[], &[], Canonicalization::Relaxed, own, &value));
            octets
        })?;
        Ok(Some([seal, message, found].concat()))
    }
}
