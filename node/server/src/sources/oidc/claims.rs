//! Checks the claims of ID tokens, access tokens and introspection responses. Pure; times are Unix seconds.

use super::http::quoted;
use super::options::quirk_google;
use crate::limits::oidc::{CLOCK_SKEW_SECONDS, FRESH_LOGIN_SECONDS, SUBJECT_BYTES_MAX};
use jsonwebtoken::{AlgorithmFamily, Header};
use mail_api::admin::OidcOptions;
use mail_logins::sources::{Flow, SourceError, User};
use serde::Deserialize;
use serde_json::Value;

type Checked = Result<(), SourceError>;

#[derive(Deserialize)]
#[serde(transparent)]
pub struct Claims(pub Value);

pub fn require(condition: bool, otherwise: &str) -> Checked {
    if condition { Ok(()) } else { Err(SourceError::Rejected(otherwise.to_owned())) }
}

impl Claims {
    /// The signature is not checked here.
    pub fn of_jwt(token: &str) -> Result<(Header, Claims), SourceError> {
        match jsonwebtoken::dangerous::insecure_decode(token) {
            Ok(data) if data.header.alg.family() != AlgorithmFamily::Hmac => Ok((data.header, data.claims)),
            _ => Err(SourceError::Rejected("the token is no JWT signed with RSA, ECDSA or Ed25519".into())),
        }
    }

    /// OpenID Connect Core section 3.1.3.7.
    pub fn check_id_token(&self, options: &OidcOptions, flow: &Flow, now: u64) -> Checked {
        self.check_issuer(options)?;
        let (client, audiences) = (options.client_id.as_str(), self.audiences());
        let is_ours = audiences.contains(&client) && self.text("azp").map_or(audiences.len() == 1, |azp| azp == client);
        require(is_ours, "the ID token is for another client")?;
        require(self.text("nonce") == Some(flow.nonce.as_str()), "the ID token has the wrong nonce")?;
        self.check_time(now, CLOCK_SKEW_SECONDS)?;
        // Google cannot be made to ask for the password again.
        if flow.reauthenticate && !quirk_google(options) {
            let is_fresh = self.time("auth_time").is_some_and(|at| now.saturating_sub(at) <= FRESH_LOGIN_SECONDS);
            require(is_fresh, "the ID token shows no fresh login: auth_time is missing or old")?;
        }
        Ok(())
    }

    /// RFC 9068 section 4.
    pub fn check_access_token(&self, header: &Header, options: &OidcOptions, now: u64) -> Checked {
        self.check_issuer(options)?;
        let media_type = header.typ.as_deref().unwrap_or_default().to_ascii_lowercase();
        let is_typed = matches!(media_type.as_str(), "at+jwt" | "application/at+jwt");
        require(is_typed || self.quirk_untyped_access_token(), "the token is not an access token")?;
        self.check_bearer(&self.audiences(), options, now)
    }

    /// Few providers set the type of RFC 9068, so this looks for what their ID tokens lack. Keycloak has a claim `typ`,
    /// Entra ID `scp`, and authentik `scope`. Access tokens of Keycloak and authentik may have a `nonce`.
    fn quirk_untyped_access_token(&self) -> bool {
        let has_scope = self.has("scope") || self.has("scp");
        self.is_bearer().unwrap_or(has_scope && !self.has("at_hash") && !self.has("c_hash"))
    }

    /// RFC 7662 section 2.2. A token without an audience is meant for the client to which it was issued.
    pub fn check_introspection(&self, options: &OidcOptions, now: u64) -> Checked {
        require(self.0["active"] == true, "the provider reports the token as inactive")?;
        if self.has("iss") {
            self.check_issuer(options)?;
        }
        require(self.is_bearer() != Some(false), "the token is not an access token")?;
        let mut audiences = self.audiences();
        if audiences.is_empty() {
            audiences.extend(self.text("client_id"));
        }
        self.check_bearer(&audiences, options, now)
    }

    /// `None` if no type is stated.
    pub fn is_bearer(&self) -> Option<bool> {
        let kind = self.text("token_use").or(self.text("typ")).or(self.text("token_type"))?;
        Some(["bearer", "access", "access_token"].iter().any(|name| kind.eq_ignore_ascii_case(name)))
    }

    fn check_bearer(&self, audiences: &[&str], options: &OidcOptions, now: u64) -> Checked {
        let accepted = match options.audiences.as_slice() {
            [] => std::slice::from_ref(&options.client_id),
            listed => listed,
        };
        if !accepted.iter().any(|audience| audiences.contains(&audience.as_str())) {
            let found = quoted(&audiences.join(" "));
            return Err(SourceError::Rejected(format!("the token's audience {found} is not accepted (--audience)")));
        }
        require(!self.has("cnf"), "the token is bound to a key, and is no bearer token")?;
        self.check_time(now, 0)
    }

    fn check_issuer(&self, options: &OidcOptions) -> Checked {
        let issuer = self.text("iss").unwrap_or_default();
        let is_ours = issuer == options.issuer || (quirk_google(options) && issuer == "accounts.google.com");
        require(is_ours, &format!("the token has another issuer: {}", quoted(issuer)))
    }

    fn check_time(&self, now: u64, grace_seconds: u64) -> Checked {
        let is_current = self.time("exp").is_some_and(|at| now < at.saturating_add(grace_seconds));
        require(is_current, "the token has expired, or has no expiry")?;
        let has_begun = |name| !self.has(name) || self.time(name).is_some_and(|at| at <= now + CLOCK_SKEW_SECONDS);
        require(has_begun("nbf") && has_begun("iat"), "the token is not valid yet; compare the clocks")
    }

    pub fn user(&self, options: &OidcOptions) -> Result<User, SourceError> {
        let subject = self.text("sub").unwrap_or_default();
        let is_valid = (1..=SUBJECT_BYTES_MAX).contains(&subject.len()) && !subject.contains(char::is_control);
        require(is_valid, &format!("the token needs a subject of 1 to {SUBJECT_BYTES_MAX} bytes"))?;
        let address = self.text(options.address_claim.as_deref().unwrap_or("email"));
        let address = address.filter(|_| options.trust_addresses || self.is_verified(options));
        Ok(User {
            id: format!("{} {subject}", options.issuer),
            address: address.unwrap_or_default().to_owned(),
            name: self.text("name").unwrap_or_default().to_owned(),
            ..User::default()
        })
    }

    fn is_verified(&self, options: &OidcOptions) -> bool {
        // Entra ID has no `email_verified`, and writes `xms_edov` as a boolean or as "1".
        let flag = &self.0[if self.has("email_verified") { "email_verified" } else { "xms_edov" }];
        let is_set = *flag == true || *flag == 1 || *flag == "true" || *flag == "1";
        // A private Google account keeps a company's address after its owner has left. Only managed ones have `hd`.
        is_set && (!quirk_google(options) || self.has("hd"))
    }

    fn audiences(&self) -> Vec<&str> {
        match &self.0["aud"] {
            Value::Array(all) => all.iter().filter_map(Value::as_str).collect(),
            one => one.as_str().into_iter().collect(),
        }
    }

    /// RFC 7519 section 2 allows fractions.
    pub fn time(&self, name: &str) -> Option<u64> {
        self.0[name].as_f64().map(|seconds| seconds as u64)
    }

    fn text(&self, name: &str) -> Option<&str> {
        self.0[name].as_str()
    }

    fn has(&self, name: &str) -> bool {
        !self.0[name].is_null()
    }
}
