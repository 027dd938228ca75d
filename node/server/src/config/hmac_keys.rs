//! Parses the key files of ACME. Errors never quote them.

use crate::text_file::Text;
use mail_api::admin::HmacKey;

/// Key ID and HMAC key.
pub(super) fn external_account(text: &Text) -> Result<HmacKey, String> {
    match words(text, "\"'")[..] {
        [id, secret] => HmacKey::parse(id, HmacKey::ALGORITHMS[0], secret),
        _ => Err("expected two lines, key ID and HMAC key, without labels".to_owned()),
    }
}

/// A `key` statement of BIND, a `key` section of Knot, or `ALGORITHM:NAME:SECRET` as for `nsupdate -y`.
pub(super) fn tsig(text: &Text) -> Result<HmacKey, String> {
    match words(text, "\"'{};:")[..] {
        [algorithm, name, secret] => HmacKey::parse(name, algorithm, secret),
        ["key", "-", "id", name, ref fields @ ..] | ["key", name, ref fields @ ..] => match *fields {
            ["algorithm", algorithm, "secret", secret] | ["secret", secret, "algorithm", algorithm] => {
                HmacKey::parse(name, algorithm, secret)
            }
            _ => Err("expected exactly one key, with an algorithm and a secret".to_owned()),
        },
        _ => Err("expected the output of tsig-keygen or keymgr -t, or ALGORITHM:NAME:SECRET".to_owned()),
    }
}

/// Without comments. Base64 may contain `//`, so that begins one only at the start of a line or before a space.
fn words<'a>(text: &'a Text, punctuation: &str) -> Vec<&'a str> {
    let lines = text.as_str().lines().filter(|line| !line.trim_start().starts_with("//") && line.trim() != "---");
    let code = lines.filter_map(|line| line.split('#').next()?.split(" // ").next());
    let words = code.flat_map(|line| line.split(|c: char| c.is_whitespace() || punctuation.contains(c)));
    words.filter(|word| !word.is_empty()).collect()
}
