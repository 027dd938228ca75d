//! The OAuth client with which a relay's login gets its tokens (RFC 6749 section 4.4). It is the third line of that
//! login, so that the secret can never be sent to a token endpoint that was set apart from it.

use crate::host_port::{host_port, hostname};
use mail_api::admin::SECRET_MASK;
use std::str::FromStr;

const EXPECTED: &str = "expected \"oauth TENANT CLIENT-ID\" as the third line; TENANT may be an https URL";

/// An application at Microsoft Entra ID. Its secret is the login's password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OauthClient {
    /// An https URL.
    pub token_endpoint: String,
    /// The application's id.
    pub id: String,
}

impl OauthClient {
    /// The first word of its line.
    pub const KEYWORD: &str = "oauth";
    /// What its tokens are for.
    pub const SCOPE: &str = "https://outlook.office365.com/.default";

    /// How listings show a login that has one.
    pub fn masked_login() -> String {
        format!("{}:{SECRET_MASK}", Self::KEYWORD)
    }
}

impl FromStr for OauthClient {
    type Err = String;

    fn from_str(line: &str) -> Result<OauthClient, String> {
        let [Self::KEYWORD, tenant, id] = Vec::from_iter(line.split_whitespace())[..] else {
            return Err(EXPECTED.to_owned());
        };
        Ok(OauthClient { token_endpoint: token_endpoint(tenant).ok_or(EXPECTED)?, id: id.to_owned() })
    }
}

/// A tenant is named by its id or by one of its domains.
fn token_endpoint(tenant: &str) -> Option<String> {
    let Some(rest) = tenant.strip_prefix("https://") else {
        return Some(format!("https://login.microsoftonline.com/{}/oauth2/v2.0/token", hostname(tenant).ok()?));
    };
    let authority = rest.split(['/', '?', '#']).next()?;
    (hostname(authority).is_ok() || host_port(authority).is_ok()).then(|| tenant.to_owned())
}

#[cfg(test)]
mod tests {
    use crate::settings::Values;

    fn endpoints(third_line: &str) -> Result<Vec<String>, String> {
        let login = format!("ann@example.org\nsecret\n{third_line}");
        let texts = [
            ("relay", "a.test:587".to_owned()),
            ("route", "b.test=b.test:587".to_owned()),
            ("route-login", format!("b.test:587={login}")),
            ("relay-login", login),
        ];
        let values = Values::checked(&texts.map(|(name, item)| (name.to_owned(), vec![item])).into())?;
        Ok(values.routing.relays().filter_map(|relay| Some(relay.oauth.clone()?.token_endpoint)).collect())
    }

    #[test]
    fn the_third_line_of_a_login_names_a_tenant_or_an_https_endpoint() {
        let of_tenant = "https://login.microsoftonline.com/example.org/oauth2/v2.0/token";
        assert_eq!(endpoints("oauth example.org 1234").unwrap(), [of_tenant; 2]);
        assert_eq!(endpoints("oauth https://id.test:8443/token 1234").unwrap(), ["https://id.test:8443/token"; 2]);
        for line in ["", "oauth example.org", "x a b", "oauth http://id.test/ 1", "oauth a/b 1", "oauth https:// 1"] {
            assert!(endpoints(line).is_err(), "{line}");
        }
    }
}
