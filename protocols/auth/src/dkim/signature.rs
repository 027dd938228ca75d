//! One DKIM-Signature field, parsed (RFC 6376 section 3.5).

use super::tags::Tags;
use super::verdict::{Verdict, Word};
use super::{Algorithm, Canonicalization};
use crate::limits::dkim::SIGNATURE_BYTES_MAX;
use protocols_base::address::is_at_or_below;
use protocols_base::mime::Field;
use std::ops::Range;

/// A signature of a message, not yet verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Signature {
    /// `d=`: the domain that signed, in lower case.
    pub domain: String,
    /// `s=`: which of its keys.
    pub selector: String,
    /// `a=`
    pub algorithm: Algorithm,
    /// `b=`
    pub value: Vec<u8>,
    /// Domain of `i=`, in lower case.
    pub(super) identity_domain: String,
    pub(super) header_form: Canonicalization,
    pub(super) body_form: Canonicalization,
    pub(super) body_hash: Vec<u8>,
    /// `l=`
    pub(super) length: Option<u64>,
    /// `h=`
    pub(super) fields: Vec<String>,
    /// `x=`, in UTC seconds.
    pub(super) expires: Option<u64>,
    /// The whole field, and where in it the value of `b=` is.
    pub(super) own: Vec<u8>,
    pub(super) own_value: Range<usize>,
}

const fn wrong(reason: &'static str) -> Verdict {
    Verdict::new(Word::Neutral, reason)
}

impl Signature {
    /// Parses a field.
    ///
    /// # Errors
    /// What is wrong with it, as the verdict on this signature.
    pub(super) fn parse(field: &Field<'_>) -> Result<Signature, Verdict> {
        let tags = tags(field)?;
        if tags.get("v") != Some("1") {
            return Err(wrong("unknown signature version"));
        }
        let signature = Signature::covering(field, &tags, Cover::parse(&tags)?)?;
        if signature.fields.iter().any(|name| name == "from") {
            Ok(Signature { identity_domain: identity(tags.get("i"), &signature.domain)?, ..signature })
        } else {
            // RFC 6376 section 5.4: the From field must be signed.
            Err(Verdict::new(Word::PermError, "From is not signed"))
        }
    }

    /// Parses an ARC-Message-Signature or, with `covers_message` false, an ARC-Seal (RFC 8617 sections 4.1.2 and 4.1.3): neither has a
    /// version, and their `i=` is no identity.
    ///
    /// # Errors
    /// As [`Self::parse`].
    pub(super) fn parse_arc(field: &Field<'_>, covers_message: bool) -> Result<Signature, Verdict> {
        let tags = tags(field)?;
        let cover = if covers_message { Cover::parse(&tags)? } else { Cover::NOTHING };
        Signature::covering(field, &tags, cover)
    }

    fn covering(field: &Field<'_>, tags: &Tags<'_>, cover: Cover) -> Result<Signature, Verdict> {
        let algorithm = match tags.get("a").unwrap_or_default().to_ascii_lowercase().as_str() {
            "rsa-sha256" => Algorithm::RsaSha256,
            "ed25519-sha256" => Algorithm::Ed25519Sha256,
            // RFC 8301 section 3.1: it must not be accepted.
            "rsa-sha1" => return Err(Verdict::new(Word::PermError, "rsa-sha1 is not accepted")),
            _ => return Err(wrong("unknown signature algorithm")),
        };
        // RFC 6376 section 3.5: the DNS is the only query method there is.
        if tags.get("q").is_some_and(|methods| !methods.split(':').any(|method| method.trim_ascii() == "dns/txt")) {
            return Err(wrong("unknown query method"));
        }
        let domain = name(tags.get("d")).ok_or(wrong("no valid domain in d="))?;
        let selector = name(tags.get("s")).ok_or(wrong("no valid selector in s="))?;
        let prefix = field.whole.len() - field.value.len();
        let value_range = tags.range("b").ok_or(wrong("no b="))?;
        let signature = Signature {
            identity_domain: domain.clone(),
            header_form: cover.header_form,
            body_form: cover.body_form,
            body_hash: cover.body_hash,
            length: cover.length,
            fields: cover.fields,
            expires: number(tags.get("x"))?,
            value: tags.decoded("b").ok_or(wrong("no valid b="))?,
            own: field.whole.to_vec(),
            own_value: prefix + value_range.start..prefix + value_range.end,
            domain,
            selector,
            algorithm,
        };
        match (signature.expires, number(tags.get("t"))?) {
            (Some(expires), Some(signed)) if expires < signed => Err(wrong("x= is before t=")),
            _ => Ok(signature),
        }
    }

    /// The name whose TXT record has the key (RFC 6376 section 3.6.2.1).
    pub fn key_name(&self) -> String {
        format!("{}._domainkey.{}", self.selector, self.domain)
    }
}

/// What a signature covers.
struct Cover {
    header_form: Canonicalization,
    body_form: Canonicalization,
    body_hash: Vec<u8>,
    length: Option<u64>,
    fields: Vec<String>,
}

impl Cover {
    const NOTHING: Cover = Cover {
        header_form: Canonicalization::Relaxed,
        body_form: Canonicalization::Relaxed,
        body_hash: Vec::new(),
        length: None,
        fields: Vec::new(),
    };

    fn parse(tags: &Tags<'_>) -> Result<Cover, Verdict> {
        let (header_form, body_form) = canonicalization(tags.get("c"))?;
        let names = tags.get("h").unwrap_or_default().split(':');
        Ok(Cover {
            header_form,
            body_form,
            body_hash: tags.decoded("bh").ok_or(wrong("no valid bh="))?,
            length: number(tags.get("l"))?,
            fields: names.map(|name| name.trim_ascii().to_ascii_lowercase()).collect(),
        })
    }
}

fn tags<'a>(field: &Field<'a>) -> Result<Tags<'a>, Verdict> {
    if field.whole.len() > SIGNATURE_BYTES_MAX {
        return Err(wrong("signature field too long"));
    }
    let list = std::str::from_utf8(field.value).map_err(|_| wrong("signature is not UTF-8"))?;
    Tags::parse(list).ok_or(wrong("signature has no valid tags"))
}

fn canonicalization(value: Option<&str>) -> Result<(Canonicalization, Canonicalization), Verdict> {
    let (header, body) = value.map_or(("simple", "simple"), |value| value.split_once('/').unwrap_or((value, "simple")));
    let form = |name: &str| match name.trim_ascii().to_ascii_lowercase().as_str() {
        "simple" => Ok(Canonicalization::Simple),
        "relaxed" => Ok(Canonicalization::Relaxed),
        _ => Err(wrong("unknown canonicalization")),
    };
    Ok((form(header)?, form(body)?))
}

/// A domain or selector: labels of letters, digits, `-`, `_`, or beyond ASCII (RFC 8616 section 4).
fn name(value: Option<&str>) -> Option<String> {
    let name = value?.to_lowercase();
    let allowed =
        |character: char| character.is_ascii_alphanumeric() || "-_".contains(character) || !character.is_ascii();
    let is_label = |label: &str| !label.is_empty() && label.len() <= 63 && label.chars().all(allowed);
    (name.len() <= 253 && name.split('.').all(is_label)).then_some(name)
}

/// RFC 6376 section 3.5, `i=`: an address at the domain or below it; the domain itself when absent.
fn identity(value: Option<&str>, domain: &str) -> Result<String, Verdict> {
    let Some(value) = value else { return Ok(domain.to_owned()) };
    let host = value.rsplit_once('@').map(|(_, host)| host.to_lowercase()).ok_or(wrong("no valid i="))?;
    if is_at_or_below(&host, domain) {
        Ok(host)
    } else {
        Err(Verdict::new(Word::PermError, "i= is not in the domain of d="))
    }
}

/// Up to 76 digits (RFC 6376 section 3.5); what is beyond 64 bits is as good as the largest number.
fn number(value: Option<&str>) -> Result<Option<u64>, Verdict> {
    let Some(value) = value else { return Ok(None) };
    if value.is_empty() || value.len() > 76 || !value.bytes().all(|octet| octet.is_ascii_digit()) {
        return Err(wrong("not a number in l=, t= or x="));
    }
    Ok(Some(value.parse().unwrap_or(u64::MAX)))
}
