//! The relay through which a new site sends its mail, where port 25 is closed or its address is blocked.

use super::questions::ask;
use crate::cli::people::password;
use clap::Args;
use mail_api::admin::SettingTexts;
use mail_core::directory::routing::{OauthClient, Provider};
use mail_core::host_port::{HostPort, hostname, relay_host};
use mail_core::settings::Values;
use node_server::config::read_logins;
use std::io::{self, IsTerminal};
use std::path::Path;

/// Where relays take mail from their customers (RFC 6409 section 3.1).
const SUBMISSION_PORT: u16 = 587;

/// The flags of `setup` that become settings of the cluster.
#[derive(Debug, Args)]
pub struct RelayFlags {
    /// Send all outgoing mail through this relay: HOST, HOST:PORT, or a provider such as mailgun
    #[arg(long, value_name = "RELAY", value_parser = address)]
    relay: Option<HostPort>,
    /// File with the relay's user name and password on two lines; without it, a terminal is asked
    #[arg(long, value_name = "FILE", requires = "relay")]
    relay_login: Option<String>,
    /// What the relay wants in SPF records, such as include:spf.example.net; not needed for a known provider
    #[arg(long, value_name = "TERM", requires = "relay")]
    relay_spf: Vec<String>,
}

impl RelayFlags {
    /// The checked settings; none without `--relay`.
    pub fn settings(&self) -> io::Result<SettingTexts> {
        let Some(relay) = &self.relay else { return Ok(SettingTexts::new()) };
        let mut login = Vec::from_iter(self.relay_login.clone());
        read_logins("relay-login", &mut login, Path::new("")).map_err(io::Error::other)?;
        let mut spf = self.relay_spf.clone();

        if io::stdin().is_terminal() {
            if login.is_empty() {
                login.extend(ask_for_login(relay)?);
            }
            if spf.is_empty() && Provider::at(&relay.host).is_none() {
                spf.extend(ask_for_spf(relay)?);
            }
        }

        let all = [("relay", vec![relay.to_string()]), ("relay-login", login), ("relay-spf", spf)];
        let given = all.into_iter().filter(|(_, items)| !items.is_empty());
        let settings = SettingTexts::from_iter(given.map(|(name, items)| (name.to_owned(), items)));
        Values::checked(&settings).map_err(io::Error::other)?;
        Ok(settings)
    }
}

fn address(text: &str) -> Result<HostPort, String> {
    if let Some(provider) = Provider::named(text) {
        let usual = provider.usual_address;
        return provider.fixed_address().ok_or_else(|| format!("give your host at {}, as in {usual}", provider.name));
    }
    if text.contains(':') {
        return relay_host(text);
    }

    let expected = || format!("expected HOST, HOST:PORT, or one of: {}", Provider::ids());
    let host = hostname(text).ok().filter(|host| host.contains('.')).ok_or_else(expected)?;
    let usual = Provider::at(&host).and_then(|provider| relay_host(provider.usual_address).ok());
    Ok(HostPort { host, port: usual.map_or(SUBMISSION_PORT, |usual| usual.port) })
}

fn ask_for_login(relay: &HostPort) -> io::Result<Option<String>> {
    let question = format!("User name at {}, if it wants a login", relay.host);
    let user = ask(&question, "--relay-login", "", |text| Ok(text.to_owned()))?;
    if user.is_empty() {
        return Ok(None);
    }

    let takes_token = Provider::at(&relay.host).is_some_and(|provider| provider.takes_token);
    let oauth = if takes_token { ask_for_oauth()? } else { None };
    Ok(Some(match oauth {
        Some(line) => format!("{user}\n{}\n{line}", password::existing("Its client secret: ")?),
        None => format!("{user}\n{}", password::existing("Its password: ")?),
    }))
}

/// The third line of the login.
fn ask_for_oauth() -> io::Result<Option<String>> {
    let question = "Tenant of the OAuth application; none to log in with a password";
    let tenant = ask(question, "--relay-login", "", |text| match text {
        "" => Ok(None),
        tenant => hostname(tenant).map(Some).map_err(|_| "expected the tenant's id or domain".to_owned()),
    })?;
    let Some(tenant) = tenant else { return Ok(None) };

    ask("Its client id", "--relay-login", "", |id| {
        let line = format!("{} {tenant} {id}", OauthClient::KEYWORD);
        line.parse::<OauthClient>().map(|_| Some(line)).map_err(|_| "expected the application's id".to_owned())
    })
}

fn ask_for_spf(relay: &HostPort) -> io::Result<Option<String>> {
    let parse = |text: &str| match text {
        "" => Ok(None),
        term => {
            Values::checked(&[("relay-spf".to_owned(), vec![term.to_owned()])].into()).map(|_| Some(term.to_owned()))
        }
    };
    ask(&format!("The SPF include: of {}, if you know it", relay.host), "--relay-spf", "", parse)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_relay_is_named_by_its_provider_or_its_host() {
        for (text, expected) in [
            ("Mailgun", "smtp.mailgun.org:587"),
            ("smtp.example.net", "smtp.example.net:587"),
            ("firm-com.mail.protection.outlook.com", "firm-com.mail.protection.outlook.com:25"),
            ("[smtp.example.net]:465", "smtp.example.net:465"),
        ] {
            assert_eq!(address(text).unwrap().to_string(), expected);
        }
        assert!(address("ses").unwrap_err().contains("email-smtp.REGION.amazonaws.com:587"));
        assert!(address("sendgrid").unwrap_err().contains("postmark"));
    }
}
