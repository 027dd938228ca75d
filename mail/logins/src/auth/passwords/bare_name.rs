//! Lets users log in without a domain, as their mail programs did with Dovecot. Every login completes the name first,
//! so that both forms share one throttle.

use super::{AuthError, Passwords, unreadable};
use mail_api::admin::SourceOptions;
use mail_core::directory::login_name;
use std::borrow::Cow;

impl Passwords {
    /// Appends a domain to a name that has none: that of the only PAM source, or else the default domain.
    pub(super) fn qualified<'a>(&self, username: &'a str) -> Result<Cow<'a, str>, AuthError> {
        if username.contains('@') {
            return Ok(username.into());
        }
        if let Some(address) = self.system_user(username)? {
            return Ok(address.into());
        }
        let domain = self.accounts.directory.default_domain().map_err(unreadable)?;
        Ok(domain.map_or(Cow::Borrowed(username), |domain| Cow::Owned(format!("{username}@{domain}"))))
    }

    /// The address in the domain of the only PAM source, unless a local account has it.
    fn system_user(&self, username: &str) -> Result<Option<String>, AuthError> {
        let Some(sources) = &self.at_sources.sources else { return Ok(None) };
        let sources = sources.all().map_err(unreadable)?;
        let pam = sources.iter().filter(|source| matches!(source.options, SourceOptions::Pam(_)));
        let mut domains = pam.filter_map(|source| source.domains.first());
        let (Some(domain), None) = (domains.next(), domains.next()) else { return Ok(None) };
        let address = format!("{username}@{domain}");
        Ok(self.at_sources.may_be_external(&address)?.then_some(address))
    }

    /// The name under which a user's sessions are counted, however it was typed.
    pub fn login_name(&self, username: &str) -> String {
        login_name(self.qualified(username).as_deref().unwrap_or(username))
    }
}
