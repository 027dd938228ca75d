//! What a browser keeps between the steps of a flow: `JSON.TICKET`, readable but signed. Pure.

use crate::auth::passwords::keyed;
use crate::auth::ticket::Tickets;
use crate::limits::logins::SIGN_ON_STEP_MS;
use crate::sources::Flow;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use protocols_base::sasl::Password;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
pub enum State {
    AtProvider(Begun),
    /// The provider has confirmed the user with this id.
    AwaitingCode {
        source: String,
        user: String,
    },
}

#[derive(Serialize, Deserialize)]
pub struct Begun {
    pub source: String,
    pub redirect_uri: String,
    pub confirms: bool,
    pub seed: [u8; 16],
}

impl Begun {
    /// The values are derived with a key of the cluster, so the browser never has the PKCE verifier.
    pub fn flow(&self, key: &[u8; 32], issuer: Option<String>) -> Flow {
        let derive = |name: &str| URL_SAFE_NO_PAD.encode(keyed(key, &[&self.seed, name.as_bytes()]));
        Flow {
            redirect_uri: self.redirect_uri.clone(),
            state: derive("state"),
            nonce: derive("nonce"),
            verifier: Password::new(derive("verifier")),
            reauthenticate: self.confirms,
            issuer,
        }
    }
}

impl State {
    pub fn to_cookie(&self, tickets: &Tickets) -> String {
        let text = URL_SAFE_NO_PAD.encode(serde_json::json!(self).to_string());
        format!("{text}.{}", tickets.issue(text.as_bytes(), SIGN_ON_STEP_MS))
    }

    pub fn from_cookie(cookie: &str, tickets: &Tickets) -> Option<State> {
        let (text, _) = cookie.split_once('.').filter(|(text, ticket)| tickets.is_valid(ticket, text.as_bytes()))?;
        serde_json::from_slice(&URL_SAFE_NO_PAD.decode(text).ok()?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_state_expires_and_cannot_be_changed() {
        let at = |now| Tickets { key: [1; 32], now };
        let [ann, bob] = ["ann", "bob"]
            .map(|user| State::AwaitingCode { source: "oidc".into(), user: user.into() }.to_cookie(&at(0)));
        assert!(State::from_cookie(&ann, &at(SIGN_ON_STEP_MS - 1)).is_some());
        assert!(State::from_cookie(&ann, &at(SIGN_ON_STEP_MS)).is_none());
        let mixed = format!("{}.{}", bob.split_once('.').unwrap().0, ann.split_once('.').unwrap().1);
        assert!(State::from_cookie(&mixed, &at(0)).is_none());
    }
}
