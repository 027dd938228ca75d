//! Applies the OpenID Connect flags to a source's options. The node validates the result.

use super::ldap::certificates;
use crate::cli::arguments::auth::oidc::OidcFlags;
use crate::cli::import::about;
use mail_api::admin::{OidcOptions, SourceSecret};
use node_server::text_file;
use std::io;
use std::path::Path;

/// Reads the files that the flags name.
pub fn apply(flags: OidcFlags, options: &mut OidcOptions) -> io::Result<()> {
    if let Some(file) = flags.ca_file {
        options.ca_certificates = (!file.is_empty()).then(|| certificates(file.as_ref())).transpose()?;
    }
    if let Some(file) = flags.client_secret_file {
        options.client_secret = (!file.is_empty()).then(|| secret(file.as_ref())).transpose()?;
    }
    for (flag, option) in [(flags.issuer, &mut options.issuer), (flags.client_id, &mut options.client_id)] {
        if let Some(value) = flag {
            *option = value.trim().to_owned();
        }
    }
    for (flag, option) in [(flags.label, &mut options.label), (flags.address_claim, &mut options.address_claim)] {
        if let Some(value) = flag {
            *option = (!value.is_empty()).then_some(value);
        }
    }
    if !flags.scope.is_empty() {
        options.scopes = flags.scope.iter().flat_map(|scopes| scopes.split_whitespace()).map(str::to_owned).collect();
    }
    if !flags.audience.is_empty() {
        options.audiences = flags.audience.into_iter().filter(|audience| !audience.is_empty()).collect();
    }
    options.create_accounts = flags.create_accounts.unwrap_or(options.create_accounts);
    options.trust_addresses = flags.trust_addresses.unwrap_or(options.trust_addresses);
    Ok(())
}

/// Providers generate secrets, so spaces around one come from copying it.
fn secret(file: &Path) -> io::Result<SourceSecret> {
    Ok(SourceSecret(text_file::secret(file).map_err(|error| about(file, &error))?.trim().to_owned()))
}
