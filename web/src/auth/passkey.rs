//! Passkeys over HTTP: `/login/passkey` and `/account/passkeys`. Bytes are base64url in JSON, as in WebAuthn section 5.1.

use super::account::{From, Present, carry_out};
use super::login::{Owner, foreign_page, is_own_page, not_logged_in, session_cookie};
use crate::handler::{Mail, header_text, server};
use crate::server::listener::Peer;
use axum::extract::{ConnectInfo, Path, State};
use axum::http::request::Parts;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, delete, get, post};
use axum::{Json, Router};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mail_api::account::{AccountCommand, NewPasskey, PasskeyOffer};
use mail_api::mail::PasskeyLogIn;
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};
use utoipa::ToSchema;

pub fn login_route() -> MethodRouter<Mail> {
    get(challenge).post(log_in)
}

/// For owners who have logged in on a page.
pub fn account_routes() -> Router<Mail> {
    Router::new()
        .route("/account/passkeys", post(add))
        .route("/account/passkeys/offer", post(offer))
        .route("/account/passkeys/{id}", delete(remove))
}

/// Bytes in base64url.
#[derive(ToSchema)]
#[schema(as = Base64Url, value_type = String)]
struct Bytes(Vec<u8>);

impl<'de> Deserialize<'de> for Bytes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Bytes, D::Error> {
        let text = String::deserialize(deserializer)?;
        URL_SAFE_NO_PAD.decode(text).map(Bytes).map_err(serde::de::Error::custom)
    }
}

/// An `AuthenticatorAssertionResponse` with the credential's id.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Assertion {
    id: Bytes,
    user_handle: Bytes,
    #[serde(rename = "clientDataJSON")]
    client_data: Bytes,
    authenticator_data: Bytes,
    signature: Bytes,
}

impl std::convert::From<Assertion> for PasskeyLogIn {
    fn from(form: Assertion) -> PasskeyLogIn {
        PasskeyLogIn {
            credential: form.id.0,
            user: form.user_handle.0,
            client_data: form.client_data.0,
            authenticator_data: form.authenticator_data.0,
            signature: form.signature.0,
        }
    }
}

/// What an `AuthenticatorAttestationResponse` has, without its attestation.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Created {
    name: String,
    #[serde(rename = "clientDataJSON")]
    client_data: Bytes,
    authenticator_data: Bytes,
    public_key: Bytes,
    algorithm: i64,
}

async fn challenge(State(mail): State<Mail>) -> Response {
    let challenge = URL_SAFE_NO_PAD.encode(mail.passkey_challenge());
    ([(header::CACHE_CONTROL, "no-store")], Json(json!({ "challenge": challenge }))).into_response()
}

async fn log_in(
    State(mail): State<Mail>,
    ConnectInfo(Peer(peer)): ConnectInfo<Peer>,
    parts: Parts,
    Json(form): Json<Assertion>,
) -> Response {
    let Some(server) = server(&parts).filter(|_| is_own_page(&parts)) else { return foreign_page() };
    let agent = header_text(&parts.headers, header::USER_AGENT);
    match mail.open_by_passkey(peer, &server, form.into(), agent).await {
        Ok(token) => (StatusCode::NO_CONTENT, [(header::SET_COOKIE, session_cookie(&token))]).into_response(),
        Err(error) => not_logged_in(error),
    }
}

async fn offer(owner: Owner, from: From, Json(form): Json<Present>) -> Response {
    carry_out(owner, from, AccountCommand::OfferPasskey { present: form.password }).await
}

/// `PublicKeyCredentialCreationOptionsJSON` as far as the node decides it.
pub fn show_offer(offer: &PasskeyOffer) -> Value {
    let encode = |bytes: &Vec<u8>| URL_SAFE_NO_PAD.encode(bytes);
    json!({
        "challenge": encode(&offer.challenge),
        "user": { "id": encode(&offer.user), "name": offer.name, "displayName": offer.name },
        "algorithms": offer.algorithms,
        "known": offer.known.iter().map(encode).collect::<Vec<_>>(),
    })
}

async fn add(owner: Owner, from: From, parts: Parts, Json(form): Json<Created>) -> Response {
    let new = NewPasskey {
        server: server(&parts).unwrap_or_default(),
        name: form.name,
        client_data: form.client_data.0,
        authenticator_data: form.authenticator_data.0,
        algorithm: form.algorithm,
        public_key: form.public_key.0,
    };
    carry_out(owner, from, AccountCommand::AddPasskey(new)).await
}

async fn remove(owner: Owner, from: From, Path(id): Path<u64>) -> Response {
    carry_out(owner, from, AccountCommand::RemovePasskey(id)).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::router::tests::{ask_as, node};
    use axum::body::Body;
    use axum::http::Request;
    use mail_api::fake::{PASSKEY_CHALLENGE, PASSWORD};

    async fn ask(method: &str, path: &str, body: &Value, origin: &str) -> (u16, String) {
        let request = Request::builder().method(method).uri(path).header("origin", origin);
        let request = request.header("cookie", "__Host-session=token-of-ann@example.org");
        let request = request.header("content-type", "application/json").body(Body::from(body.to_string())).unwrap();
        let (status, headers, body) = ask_as(node().await, None, request).await;
        let cookie = headers.get("set-cookie").map(|cookie| cookie.to_str().unwrap().to_owned());
        (status, cookie.unwrap_or(body))
    }

    const OWN: &str = "https://mail.example.org:443";

    #[tokio::test]
    async fn a_signed_challenge_opens_a_session() {
        let challenge = URL_SAFE_NO_PAD.encode(PASSKEY_CHALLENGE);
        let (status, body) = ask("GET", "/login/passkey", &Value::Null, OWN).await;
        assert_eq!((status, body), (200, json!({ "challenge": challenge }).to_string()));
        let user = URL_SAFE_NO_PAD.encode("ann@example.org");
        let form = |signature: &str| json!({ "id": "AA", "userHandle": user, "clientDataJSON": "AA", "authenticatorData": "AA", "signature": signature });
        let (status, cookie) = ask("POST", "/login/passkey", &form(&challenge), OWN).await;
        assert!(status == 204 && cookie.starts_with("__Host-session=token-of-ann@example.org; "), "{status} {cookie}");
        assert_eq!(ask("POST", "/login/passkey", &form("AA"), OWN).await.0, 403);
        assert_eq!(ask("POST", "/login/passkey", &form(&challenge), "https://evil.example").await.0, 403);
        assert_eq!(ask("POST", "/login/passkey", &form("=="), OWN).await.0, 422);
    }

    #[tokio::test]
    async fn an_owner_adds_and_removes_passkeys() {
        let form = |client_data: &str| json!({ "name": "Phone", "clientDataJSON": client_data, "authenticatorData": "", "publicKey": "", "algorithm": -7 });
        for (method, path, body, status, expected) in [
            ("POST", "/account/passkeys/offer", json!({ "password": PASSWORD }), 200, "\"known\":[]"),
            ("POST", "/account/passkeys/offer", json!({ "password": "x" }), 403, "wrong"),
            ("POST", "/account/passkeys", form("AA"), 204, ""),
            ("POST", "/account/passkeys", form(""), 422, "\"error\":\"passkey\""),
            ("DELETE", "/account/passkeys/1", Value::Null, 204, ""),
            ("DELETE", "/account/passkeys/2", Value::Null, 404, "not-found"),
        ] {
            let (found, text) = ask(method, path, &body, OWN).await;
            assert!(found == status && text.contains(expected), "{method} {path}: {found} {text}");
        }
    }
}
