//! The chain of ARC sets in a header section (RFC 8617): what each host that led the message on has found, sealed by it and by all after it.

use super::Canonicalization;
use super::header::{append, signed_octets};
use super::key_record::KeyRecord;
use super::signature::Signature;
use super::verdict::{Verdict, Word};
use protocols_base::mime::{Field, fields};

/// Sets of one message (RFC 8617 section 4.2.1).
const SETS_MAX: usize = 50;

/// Sets without a gap, the first host's first. Nothing is verified yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chain {
    sets: Vec<ArcSet>,
    newest: Signature,
}

/// One host's fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ArcSet {
    /// ARC-Authentication-Results behind `i=…;`: what the host found.
    pub results: Vec<u8>,
    /// ARC-Seal
    pub seal: Signature,
    /// Its two other fields in canonical form.
    others: Vec<u8>,
}

impl Chain {
    /// `None` when the message has no such field.
    ///
    /// # Errors
    /// Why the chain is broken (RFC 8617 section 5.2, steps 1 to 3).
    pub(super) fn parse(header: &[u8]) -> Option<Result<Chain, &'static str>> {
        let named = |name: &str| fields(header).filter(|field| field.is(name)).collect::<Vec<_>>();
        let kinds = ["ARC-Authentication-Results", "ARC-Message-Signature", "ARC-Seal"].map(named);
        let count = kinds.iter().map(Vec::len).max().filter(|count| *count > 0)?;
        if count > SETS_MAX || kinds.iter().any(|kind| kind.len() != count) {
            return Some(Err("incomplete ARC sets"));
        }
        let [results, messages, seals] = kinds.map(in_order);
        Some(results.zip(messages).zip(seals).ok_or("ARC sets out of sequence").and_then(
            |((results, messages), seals)| {
                let newest = messages.last().ok_or("ARC sets out of sequence")?;
                let newest = Signature::parse_arc(newest, true).map_err(|verdict| verdict.reason)?;
                let sets = results.iter().zip(&messages).zip(&seals).enumerate();
                let sets = sets.map(|(place, ((results, message), seal))| ArcSet::parse(place, results, message, seal));
                Ok(Chain { sets: sets.collect::<Result<_, _>>()?, newest })
            },
        ))
    }

    /// The signature of the message as the last host passed it on.
    pub fn newest(&self) -> &Signature {
        &self.newest
    }

    /// The first host's set first.
    pub fn sets(&self) -> &[ArcSet] {
        &self.sets
    }

    /// The verdict on the seal of the set at `place`, which covers all sets up to its own (RFC 8617 section 5.1.1).
    pub fn verify(&self, place: usize, key: &KeyRecord) -> Verdict {
        let Some(last) = self.sets.get(place) else { return Verdict::new(Word::Neutral, "no such set") };
        let mut octets = self.sealed(place);
        octets.extend_from_slice(&last.others);
        octets.extend(signed_octets(&[], &[], Canonicalization::Relaxed, &last.seal.own, &last.seal.own_value));
        key.check(&last.seal, &octets)
    }

    /// The first `count` sets in canonical form.
    pub(super) fn sealed(&self, count: usize) -> Vec<u8> {
        let mut octets = Vec::new();
        for set in self.sets.iter().take(count) {
            octets.extend_from_slice(&set.others);
            fields(&set.seal.own).take(1).for_each(|field| append(&field, Canonicalization::Relaxed, &mut octets));
        }
        octets
    }
}

impl ArcSet {
    fn parse(place: usize, results: &Field<'_>, message: &Field<'_>, seal: &Field<'_>) -> Result<ArcSet, &'static str> {
        // RFC 8617 section 5.2, steps 2 and 3 C.
        let wanted: &[u8] = if place == 0 { b"none" } else { b"pass" };
        if tag(seal.value, b"cv").is_none_or(|status| !status.eq_ignore_ascii_case(wanted)) {
            return Err("chain marked as failed by an earlier hop");
        }
        let mut others = Vec::new();
        append(results, Canonicalization::Relaxed, &mut others);
        append(message, Canonicalization::Relaxed, &mut others);
        let seal = Signature::parse_arc(seal, false).map_err(|verdict| verdict.reason)?;
        let found = results.value.iter().position(|octet| *octet == b';').and_then(|end| results.value.get(end + 1..));
        Ok(ArcSet { results: found.unwrap_or_default().to_vec(), seal, others })
    }
}

/// The fields by their `i=`; `None` unless these are 1, 2, 3 and so on.
fn in_order(mut fields: Vec<Field<'_>>) -> Option<Vec<Field<'_>>> {
    let instance =
        |field: &Field<'_>| -> Option<usize> { std::str::from_utf8(tag(field.value, b"i")?).ok()?.parse().ok() };
    fields.sort_by_cached_key(instance);
    fields.iter().zip(1..).all(|(field, wanted)| instance(field) == Some(wanted)).then_some(fields)
}

/// The value of a tag. ARC-Authentication-Results is no list of tags as a whole, so only its first one can be asked for.
fn tag<'a>(value: &'a [u8], name: &[u8]) -> Option<&'a [u8]> {
    value.split(|octet| *octet == b';').find_map(|spec| {
        let equals = spec.iter().position(|octet| *octet == b'=')?;
        let (own, value) = spec.split_at(equals);
        (own.trim_ascii() == name).then(|| value.get(1..).unwrap_or_default().trim_ascii())
    })
}
