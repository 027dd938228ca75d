//! Applies the LDAP flags to a source's options. The node validates the result.

use crate::cli::arguments::auth::ldap::{LdapFlags, Preset};
use crate::cli::import::about;
use crate::cli::password;
use data_encoding::BASE64;
use mail_api::admin::{LdapOptions, LdapPreset, SourceSecret};
use node_server::text_file;
use std::io;
use std::path::Path;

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
