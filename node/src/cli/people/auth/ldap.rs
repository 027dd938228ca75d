//! Applies the LDAP flags to a source's options. The node validates the result.

use crate::cli::people::import::about;
use crate::cli::people::password;
use clap::{Args, ValueEnum};
use data_encoding::BASE64;
use mail_api::admin::{LdapOptions, LdapPreset, SourceSecret};
use node_server::text_file;
use std::io;
use std::path::{Path, PathBuf};

/// A flag that is absent leaves its option as it is, and an empty value restores the default.
#[derive(Clone, Debug, Args)]
pub struct LdapFlags {
    /// Server, as ldaps://HOST or, for StartTLS, ldap://HOST; repeat for replicas
    #[arg(long, value_name = "URL")]
    pub url: Vec<String>,
    /// Default filters and attributes [default: openldap]
    #[arg(long, value_enum, hide_possible_values = true, value_name = "openldap|ad|lldap")]
    pub preset: Option<Preset>,
    /// Subtree with the users, such as dc=example,dc=org
    #[arg(long, value_name = "DN")]
    pub base_dn: Option<String>,
    /// Service account for searches; prompts for its password [default: anonymous]
    #[arg(long, value_name = "DN")]
    pub bind_dn: Option<String>,
    /// Read the service account's password from a file
    #[arg(long, value_name = "FILE")]
    pub bind_password_file: Option<PathBuf>,
    /// Trust only these CA or server certificates (PEM)
    #[arg(long, value_name = "FILE")]
    pub ca_file: Option<String>,
    /// Omit StartTLS on ldap://, and send passwords unencrypted
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    pub plaintext: Option<bool>,
    /// Filter that selects the users
    #[arg(long, value_name = "FILTER")]
    pub user_filter: Option<String>,
    /// Filter that selects disabled users, in addition to the server's own flags
    #[arg(long, value_name = "FILTER")]
    pub disabled_filter: Option<String>,
    /// Subtree with the groups [default: the base DN]
    #[arg(long, value_name = "DN")]
    pub group_base_dn: Option<String>,
    /// Filter that selects the groups
    #[arg(long, value_name = "FILTER")]
    pub group_filter: Option<String>,
    /// Attributes of a field, such as aliases=mailAlias,otherMailbox or quota=none; repeatable
    ///
    /// Fields: id, address, name, aliases, quota, password-stamp, uid, member-of, group-name,
    /// member.
    #[arg(long, value_name = "FIELD=NAMES", value_parser = parse_attribute, verbatim_doc_comment)]
    pub attribute: Vec<(String, String)>,
    /// Follow referrals to this server, which then receives passwords; repeatable
    #[arg(long, value_name = "URL")]
    pub referral_url: Vec<String>,
}

/// The kind of server.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Preset {
    /// OpenLDAP
    Openldap,
    /// Active Directory
    Ad,
    /// lldap
    Lldap,
}

fn parse_attribute(text: &str) -> Result<(String, String), &'static str> {
    let (field, names) = text.split_once('=').ok_or("expected FIELD=NAMES, such as aliases=mailAlias")?;
    Ok((field.trim().to_ascii_lowercase(), names.trim().to_owned()))
}

/// Reads the files that the flags name, and asks for the password of a new service account.
pub fn apply(flags: LdapFlags, options: &mut LdapOptions) -> io::Result<()> {
    if let Some(file) = flags.ca_file {
        options.ca_certificates = (!file.is_empty()).then(|| certificates(file.as_ref())).transpose()?;
    }
    if let Some(file) = &flags.bind_password_file {
        options.bind_password = Some(SourceSecret(text_file::secret(file).map_err(|error| about(file, &error))?));
    } else if let Some(dn) = &flags.bind_dn {
        let password = (!dn.is_empty()).then(|| password::existing(&format!("Password for {dn}: ")));
        options.bind_password = password.transpose()?.map(SourceSecret);
    }
    for (flag, option) in [(flags.url, &mut options.urls), (flags.referral_url, &mut options.referral_urls)] {
        if !flag.is_empty() {
            *option = flag.iter().flat_map(|urls| list(urls)).collect();
        }
    }
    for (flag, option) in [
        (flags.bind_dn, &mut options.bind_dn),
        (flags.user_filter, &mut options.user_filter),
        (flags.disabled_filter, &mut options.disabled_filter),
        (flags.group_base_dn, &mut options.group_base_dn),
        (flags.group_filter, &mut options.group_filter),
    ] {
        if let Some(value) = flag {
            *option = (!value.is_empty()).then_some(value);
        }
    }
    for (field, names) in flags.attribute {
        match names.as_str() {
            "" => options.attributes.remove(&field),
            "none" => options.attributes.insert(field, Vec::new()),
            names => options.attributes.insert(field, list(names).collect()),
        };
    }
    if let Some(dn) = flags.base_dn {
        options.base_dn = dn;
    }
    options.plaintext = flags.plaintext.unwrap_or(options.plaintext);
    options.preset = match flags.preset {
        Some(Preset::Openldap) => LdapPreset::Openldap,
        Some(Preset::Ad) => LdapPreset::Ad,
        Some(Preset::Lldap) => LdapPreset::Lldap,
        None => options.preset,
    };
    Ok(())
}

fn list(text: &str) -> impl Iterator<Item = String> {
    text.split([',', ' ']).filter(|item| !item.is_empty()).map(str::to_owned)
}

/// Only the certificates, because the file may also hold a private key.
pub(super) fn certificates(file: &Path) -> io::Result<String> {
    let found = text_file::certificates(file).map_err(|error| about(file, &error))?;
    let pem = |der: &[u8]| format!("-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n", BASE64.encode(der));
    Ok(found.iter().map(|der| pem(der)).collect())
}
