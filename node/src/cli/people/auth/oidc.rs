//! Applies the OpenID Connect flags to a source's options. The node validates the result.

use super::ldap::certificates;
use crate::cli::people::import::about;
use clap::Args;
use mail_api::admin::{OidcOptions, SourceSecret};
use node_server::text_file;
use std::io;
use std::path::Path;

/// A flag that is absent leaves its option as it is, and an empty value restores the default.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "OpenID Connect")]
pub struct OidcFlags {
    /// The provider, exactly as its tokens name it
    #[arg(long, value_name = "URL")]
    pub issuer: Option<String>,
    /// Client at the provider, with /login/sso/callback of webmail as its redirect URI
    #[arg(long, value_name = "ID")]
    pub client_id: Option<String>,
    /// Read the client's secret from a file (default: a public client)
    #[arg(long, value_name = "FILE")]
    pub client_secret_file: Option<String>,
    /// Trust only these CA certificates (PEM)
    #[arg(long, value_name = "FILE")]
    pub ca_file: Option<String>,
    /// The provider's name on the login page (default: its host)
    #[arg(long, value_name = "TEXT")]
    pub label: Option<String>,
    /// Create an account at a user's first login
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true", hide_possible_values = true)]
    pub create_accounts: Option<bool>,
    /// Scope to request beside openid; repeatable (default: email and profile)
    #[arg(long, value_delimiter = ',')]
    pub scope: Vec<String>,
    /// Claim with the user's address (default: email)
    #[arg(long, value_name = "CLAIM")]
    pub address_claim: Option<String>,
    /// Treat addresses as verified; safe only if users cannot choose theirs at the provider
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true", hide_possible_values = true)]
    pub trust_addresses: Option<bool>,
    /// Accept access tokens for this audience; repeatable (default: the client's id)
    #[arg(long)]
    pub audience: Vec<String>,
}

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
