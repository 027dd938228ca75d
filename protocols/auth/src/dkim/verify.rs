//! Verifies the signatures of a message: it streams through once, then each signature is judged with its key record. Several are good
//! or bad independently of each other (RFC 6376 section 6.1).

use super::arc::Chain;
use super::body::{BodyHash, Form};
use super::header::signed_octets;
use super::key_record::KeyRecord;
use super::lines::Piece;
use super::message::{Sink, Splitter};
use super::signature::Signature;
use super::verdict::{Verdict, Word};
use crate::limits::dkim::SIGNATURES_MAX;
use protocols_base::mime::fields;

/// Reads a message whose signatures are to be verified.
#[derive(Debug, Default)]
pub struct Verifier {
    splitter: Splitter,
    message: Message,
}

#[derive(Debug, Default)]
struct Message {
    signatures: Vec<Result<Signature, Verdict>>,
    chain: Option<Result<Chain, &'static str>>,
    /// One for all signatures with the same form and length.
    hashes: Vec<(Signature, Form)>,
}

/// The signatures of a message that was read.
#[derive(Debug)]
pub struct Verification {
    header: Vec<u8>,
    signatures: Vec<(Result<Signature, Verdict>, Option<BodyHash>)>,
    chain: Option<Result<(Chain, Option<BodyHash>), &'static str>>,
}

impl Sink for Message {
    fn header(&mut self, section: Option<&[u8]>) {
        // Beyond the bound of a header section no signature is seen.
        let signatures = fields(section.unwrap_or_default()).filter(|field| field.is("DKIM-Signature"));
        self.signatures = signatures.take(SIGNATURES_MAX).map(|field| Signature::parse(&field)).collect();
        self.chain = Chain::parse(section.unwrap_or_default());
        let newest = self.chain.iter().flatten().map(Chain::newest);
        for signature in self.signatures.iter().flatten().chain(newest) {
            if !self.hashes.iter().any(|(other, _)| has_same_hash(other, signature)) {
                self.hashes.push((signature.clone(), Form::new(signature.body_form, signature.length)));
            }
        }
    }

    fn body(&mut self, piece: Piece<'_>) {
        self.hashes.iter_mut().for_each(|(_, form)| form.piece(piece));
    }
}

fn has_same_hash(one: &Signature, other: &Signature) -> bool {
    one.body_form == other.body_form && one.length == other.length
}

impl Verifier {
    /// Takes the next octets of the message.
    pub fn push(&mut self, octets: &[u8]) {
        self.splitter.push(octets, &mut self.message);
    }

    /// The message ends here.
    pub fn finish(mut self) -> Verification {
        let header = self.splitter.finish(&mut self.message);
        let hashes: Vec<(Signature, BodyHash)> =
            self.message.hashes.into_iter().map(|(signature, form)| (signature, form.finish())).collect();
        let hash_of = |signature: &Signature| {
            hashes.iter().find(|(other, _)| has_same_hash(other, signature)).map(|(_, hash)| *hash)
        };
        let with_hash = |signature: Result<Signature, Verdict>| {
            let hash = signature.as_ref().ok().and_then(hash_of);
            (signature, hash)
        };
        let signatures = self.message.signatures.into_iter().map(with_hash).collect();
        let chain = self.message.chain.map(|chain| {
            chain.map(|chain| {
                let hash = hash_of(chain.newest());
                (chain, hash)
            })
        });
        Verification { header, signatures, chain }
    }
}

impl Verification {
    /// The header section of the message, each line ended by CRLF; empty when it is too long.
    pub fn header(&self) -> &[u8] {
        &self.header
    }

    /// From the top, each with what is certain without its key. `now` is in UTC seconds.
    pub fn signatures(&self, now: u64) -> impl Iterator<Item = (Option<&Signature>, Result<(), Verdict>)> {
        self.signatures.iter().map(move |(signature, hash)| match signature {
            Ok(signature) => (Some(signature), judge_body(signature, *hash, now)),
            Err(verdict) => (None, Err(*verdict)),
        })
    }

    /// The ARC sets (RFC 8617); `None` when there are none. `now` is in UTC seconds.
    ///
    /// # Errors
    /// What is wrong with them without asking for a key.
    pub fn chain(&self, now: u64) -> Option<Result<&Chain, &'static str>> {
        Some(match self.chain.as_ref()? {
            Ok((chain, hash)) => match judge_body(chain.newest(), *hash, now) {
                Ok(()) => Ok(chain),
                Err(verdict) => Err(verdict.reason),
            },
            Err(reason) => Err(reason),
        })
    }

    /// The verdict on a signature for which nothing else was certain.
    pub fn verify(&self, signature: &Signature, key: &KeyRecord) -> Verdict {
        let octets =
            signed_octets(&self.header, &signature.fields, signature.header_form, &signature.own, &signature.own_value);
        key.check(signature, &octets)
    }
}

fn judge_body(signature: &Signature, hash: Option<BodyHash>, now: u64) -> Result<(), Verdict> {
    if signature.expires.is_some_and(|expires| expires < now) {
        return Err(Verdict::new(Word::Fail, "signature expired"));
    }
    let Some(BodyHash { hash, bytes }) = hash else { return Ok(()) };
    if signature.length.is_some_and(|length| length > bytes) || signature.body_hash != hash {
        return Err(Verdict::new(Word::Fail, "body hash did not verify"));
    }
    // RFC 6376 section 8.2: anything could follow what is signed.
    if signature.length.is_some_and(|length| length < bytes) {
        return Err(Verdict::new(Word::Policy, "l= leaves a part of the body unsigned"));
    }
    Ok(())
}
