//! Validates the options of a provider.

use super::http::{https_url, quoted};
use crate::limits::oidc::LABEL_CHARS_MAX;
use mail_api::admin::OidcOptions;

/// OpenID Connect Discovery section 4.
pub const WELL_KNOWN: &str = "/.well-known/openid-configuration";

/// Google departs from the specification in several ways, each marked `quirk_google`.
pub fn quirk_google(options: &OidcOptions) -> bool {
    options.issuer == "https://accounts.google.com"
}

pub fn validate(options: &OidcOptions) -> Result<(), String> {
    let is_word = |text: &String| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_graphic());
    let is_line = |text: &String| !text.trim().is_empty() && !text.contains(char::is_control);
    if !is_word(&options.issuer) || https_url(&options.issuer).is_none_or(|url| url.query().is_some()) {
        return Err("--issuer must be an https:// URL without credentials, query or fragment".into());
    }
    if options.issuer.ends_with(WELL_KNOWN) {
        return Err(format!("--issuer must not end in {WELL_KNOWN}"));
    }
    if !is_line(&options.client_id) {
        return Err("--client-id is required, as one line of text".into());
    }
    if options.client_secret.as_ref().is_some_and(|secret| !is_line(&secret.0)) {
        return Err("the client secret must be one line of text".into());
    }
    if options.label.as_ref().is_some_and(|label| !is_line(label) || label.chars().count() > LABEL_CHARS_MAX) {
        return Err(format!("--label must have 1 to {LABEL_CHARS_MAX} characters"));
    }
    if let Some(scope) = options.scopes.iter().find(|scope| !is_word(scope)) {
        return Err(format!("--scope {} is not a single scope", quoted(scope)));
    }
    if !options.audiences.iter().all(is_line) {
        return Err("--audience must be one line of text".into());
    }
    if options.address_claim.as_ref().is_some_and(|claim| claim != "email") && !options.trust_addresses {
        return Err("--address-claim requires --trust-addresses: providers verify only the claim email".into());
    }
    Ok(())
}
