//! Parses the key files of ACME. Errors never quote them.

use crate::text_file::Text;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use mail_api::admin::HmacKey;

const ALGORITHMS: [&str; 3] = ["hmac-sha256", "hmac-sha384", "hmac-sha512"];

/// Key ID and HMAC key.
pub(super) fn external_account(text: &Text) -> Result<HmacKey, String> {
    match words(text, "\"'")[..] {
        [id, secret] => key(id, ALGORITHMS[0], secret),
        _ => Err("expected two lines, key ID and HMAC key, without labels".to_owned()),
    }
}

/// A `key` statement of BIND, a `key` section of Knot, or `ALGORITHM:NAME:SECRET` as for `nsupdate -y`.
pub(super) fn tsig(text: &Text) -> Result<HmacKey, String> {
    match words(text, "\"'{};:")[..] {
        [algorithm, name, secret] => key(name, algorithm, secret),
        ["key", "-", "id", name, ref fields @ ..] | ["key", name, ref fields @ ..] => match *fields {
            ["algorithm", algorithm, "secret", secret] | ["secret", secret, "algorithm", algorithm] => {
                key(name, algorithm, secret)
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

fn key(name: &str, algorithm: &str, secret: &str) -> Result<HmacKey, String> {
    let algorithm = algorithm.trim_end_matches('.').to_ascii_lowercase();
    if !ALGORITHMS.contains(&algorithm.as_str()) {
        return Err(format!("the algorithm must be one of {}", ALGORITHMS.join(", ")));
    }
    let secret = STANDARD_NO_PAD.decode(secret.trim_end_matches('=').replace('-', "+").replace('_', "/"));
    let secret = secret.ok().filter(|secret| !secret.is_empty()).ok_or("the secret is not valid Base64")?;
    Ok(HmacKey { name: name.to_owned(), algorithm, secret })
}
