//! The owner's account, for pages: `/account` and what is below it. Programs have no way to it: an app password must not make another
//! one.
//!
//! `/account/openings` lists when administrators got access to the owner's mail. It is outside the API, so that turning
//! that off hides nothing from users.

use super::login::{Owner, SESSION_COOKIE, cookie, not_logged_in, session_cookie};
use super::passkey;
use crate::handler::{Mail, header_text};
use crate::limits::{ACCOUNT_REQUEST_BYTES_MAX, PREFERENCES_BYTES_MAX};
use crate::server::body_limit::BodyLimit;
use crate::server::listener::Peer;
use axum::body::Bytes;
use axum::extract::{ConnectInfo, Path, Query};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{delete, get, post, put};
use axum::{Json, Router};
use mail_api::account::{AccountCommand, AccountError, AccountReply, SenderList};
use mail_api::gate::AdminGate;
use mail_api::mail::LoginError;
use mail_api::undelete::Selection;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::sync::Arc;

/// `/account` and below.
pub fn routes() -> Router<Mail> {
    let second_factor = post(prepare_second_factor).put(activate_second_factor).delete(remove_second_factor);
    Router::new()
        .route("/account", get(show))
        .route("/account/password", post(set_password))
        .route("/account/app-passwords", post(add_app_password))
        .route("/account/app-passwords/{id}", delete(remove_app_password))
        .route("/account/sessions/{id}", delete(end_session))
        .route("/account/second-factor", second_factor)
        .route("/account/deleted", get(list_deleted).post(undelete))
        .route("/account/spam", get(show_spam))
        .route("/account/spam/digest", put(set_digest))
        .route("/account/spam/senders/{sender}", put(list_sender).delete(unlist_sender))
        .merge(passkey::account_routes())
        .body_limit(ACCOUNT_REQUEST_BYTES_MAX)
        .merge(
            Router::new()
                .route("/account/preferences", get(preferences).put(set_preferences))
                .body_limit(PREFERENCES_BYTES_MAX),
        )
}

/// The address of the client.
pub type From = ConnectInfo<Peer>;

#[derive(Deserialize)]
pub struct Present {
    pub password: String,
}

#[derive(Deserialize)]
struct NewPassword {
    password: String,
    new: String,
    #[serde(default, rename = "revokeAppPasswords")]
    revokes_app_passwords: bool,
}

#[derive(Deserialize)]
struct NewAppPassword {
    password: String,
    name: String,
}

#[derive(Deserialize)]
struct Code {
    code: String,
}

#[derive(Deserialize)]
struct Switch {
    enabled: bool,
}

#[derive(Deserialize)]
struct Listing {
    list: SenderList,
}

pub async fn carry_out(Owner(account): Owner, ConnectInfo(Peer(peer)): From, command: AccountCommand) -> Response {
    match account.manage(peer, command).await {
        Ok(AccountReply::Done) => StatusCode::NO_CONTENT.into_response(),
        Ok(AccountReply::Account(account)) => fresh(json!(account)),
        Ok(AccountReply::Session(token)) => {
            (StatusCode::NO_CONTENT, [(header::SET_COOKIE, session_cookie(&token))]).into_response()
        }
        Ok(AccountReply::AppPassword(password)) => fresh(json!(password)),
        Ok(AccountReply::PasskeyOffer(offer)) => fresh(passkey::show_offer(&offer)),
        Ok(AccountReply::Secret(secret)) => fresh(json!(secret)),
        Ok(AccountReply::RecoveryCodes(codes)) => fresh(json!({ "recoveryCodes": codes })),
        Ok(AccountReply::Preferences(value)) => fresh(serde_json::from_slice(&value).unwrap_or_else(|_| json!({}))),
        Ok(AccountReply::Deleted(page)) => fresh(json!(page)),
        Ok(AccountReply::Spam(filter)) => fresh(json!(filter)),
        Err(error @ AccountError::InvalidSender(_)) => refused(StatusCode::BAD_REQUEST, "sender", &error),
        Err(error @ AccountError::OverQuota) => refused(StatusCode::UNPROCESSABLE_ENTITY, "over-quota", &error),
        Err(error @ AccountError::ExternalPassword) => refused(StatusCode::CONFLICT, "external-password", &error),
        Err(error @ AccountError::Invalid) => refused(StatusCode::BAD_REQUEST, "invalid", &error),
        Err(AccountError::Login(error)) => not_logged_in(error),
        Err(AccountError::Weak(reason)) => {
            (StatusCode::UNPROCESSABLE_ENTITY, Json(json!({ "error": "weak", "reason": reason }))).into_response()
        }
        Err(error @ AccountError::Passkey(_)) => refused(StatusCode::UNPROCESSABLE_ENTITY, "passkey", &error),
        Err(error @ AccountError::NotFound) => refused(StatusCode::NOT_FOUND, "not-found", &error),
        Err(error @ (AccountError::Limit(_) | AccountError::NotListed(_))) => {
            refused(StatusCode::UNPROCESSABLE_ENTITY, "limit", &error)
        }
    }
}

/// Secrets are in some of these.
fn fresh(value: Value) -> Response {
    ([(header::CACHE_CONTROL, "no-store")], Json(value)).into_response()
}

fn refused(status: StatusCode, word: &str, error: &AccountError) -> Response {
    (status, Json(json!({ "error": word, "text": error.to_string() }))).into_response()
}

async fn show(owner: Owner, from: From) -> Response {
    carry_out(owner, from, AccountCommand::Show).await
}

async fn set_password(owner: Owner, from: From, headers: HeaderMap, Json(form): Json<NewPassword>) -> Response {
    let agent = header_text(&headers, header::USER_AGENT).to_owned();
    let NewPassword { password: present, new, revokes_app_passwords } = form;
    carry_out(owner, from, AccountCommand::SetPassword { present, new, revokes_app_passwords, agent }).await
}

async fn add_app_password(owner: Owner, from: From, Json(form): Json<NewAppPassword>) -> Response {
    let NewAppPassword { password: present, name } = form;
    carry_out(owner, from, AccountCommand::AddAppPassword { present, name }).await
}

async fn remove_app_password(owner: Owner, from: From, Path(id): Path<u64>) -> Response {
    carry_out(owner, from, AccountCommand::RemoveAppPassword(id)).await
}

async fn end_session(owner: Owner, from: From, Path(id): Path<u64>) -> Response {
    carry_out(owner, from, AccountCommand::EndSession(id)).await
}

async fn prepare_second_factor(owner: Owner, from: From, Json(form): Json<Present>) -> Response {
    carry_out(owner, from, AccountCommand::PrepareSecondFactor { present: form.password }).await
}

async fn activate_second_factor(owner: Owner, from: From, Json(form): Json<Code>) -> Response {
    carry_out(owner, from, AccountCommand::ActivateSecondFactor { code: form.code }).await
}

async fn remove_second_factor(owner: Owner, from: From, Json(form): Json<Present>) -> Response {
    carry_out(owner, from, AccountCommand::RemoveSecondFactor { present: form.password }).await
}

async fn list_deleted(owner: Owner, from: From, Query(selection): Query<Selection>) -> Response {
    carry_out(owner, from, AccountCommand::ListDeleted(selection)).await
}

async fn undelete(owner: Owner, from: From, Json(selection): Json<Selection>) -> Response {
    carry_out(owner, from, AccountCommand::Undelete(selection)).await
}

async fn show_spam(owner: Owner, from: From) -> Response {
    carry_out(owner, from, AccountCommand::ShowSpam).await
}

async fn set_digest(owner: Owner, from: From, Json(form): Json<Switch>) -> Response {
    carry_out(owner, from, AccountCommand::SetDigest(form.enabled)).await
}

async fn list_sender(owner: Owner, from: From, Path(sender): Path<String>, Json(form): Json<Listing>) -> Response {
    carry_out(owner, from, AccountCommand::ListSender { sender, list: Some(form.list) }).await
}

async fn unlist_sender(owner: Owner, from: From, Path(sender): Path<String>) -> Response {
    carry_out(owner, from, AccountCommand::ListSender { sender, list: None }).await
}

async fn preferences(owner: Owner, from: From) -> Response {
    carry_out(owner, from, AccountCommand::Preferences).await
}

/// Any JSON object: only pages know what it means.
async fn set_preferences(owner: Owner, from: From, body: Bytes) -> Response {
    match serde_json::from_slice::<Map<String, Value>>(&body) {
        Ok(_) => carry_out(owner, from, AccountCommand::SetPreferences(body.into())).await,
        Err(error) => (StatusCode::BAD_REQUEST, format!("expected a JSON object: {error}\n")).into_response(),
    }
}

pub fn openings(gate: Arc<dyn AdminGate>) -> Router<Mail> {
    let list = move |_: Owner, headers: HeaderMap| async move {
        match gate.openings_of(&cookie(&headers, SESSION_COOKIE).unwrap_or_default()).await {
            Ok(items) => ([(header::CACHE_CONTROL, "no-store")], Json(json!({ "items": items }))).into_response(),
            Err(_) => not_logged_in(LoginError::Unavailable),
        }
    };
    Router::new().route("/account/openings", get(list))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::router::tests::{ask_as, node};
    use axum::body::Body;
    use axum::http::Request;
    use mail_api::fake::PASSWORD;

    const COOKIE: &str = "__Host-session=token-of-ann@example.org";

    async fn ask(method: &str, path: &str, body: &str) -> (u16, HeaderMap, String) {
        let request = Request::builder().method(method).uri(path).header("cookie", COOKIE);
        let request = request.header("content-type", "application/json").body(Body::from(body.to_owned())).unwrap();
        ask_as(node().await, None, request).await
    }

    #[tokio::test]
    async fn an_owner_sees_and_changes_the_account() {
        let (status, headers, body) = ask("GET", "/account", "").await;
        assert_eq!((status, &headers["cache-control"]), (200, &"no-store".parse().unwrap()));
        let shown = json!({ "name": "ann@example.org", "secondFactor": false, "sessions": [], "appPasswords": [], "passkeys": [] });
        assert_eq!(serde_json::from_str::<Value>(&body).unwrap(), shown);
        let (status, headers, _) =
            ask("POST", "/account/password", &format!(r#"{{"password":"{PASSWORD}","new":"correct horse"}}"#)).await;
        assert!(status == 204 && headers["set-cookie"].to_str().unwrap().contains("HttpOnly"));
        for (method, path, body, status, expected) in [
            ("POST", "/account/password", r#"{"password":"x","new":"correct horse"}"#, 403, r#""error":"wrong""#),
            (
                "POST",
                "/account/password",
                &format!(r#"{{"password":"{PASSWORD}","new":"x"}}"#),
                422,
                r#""error":"weak""#,
            ),
            (
                "POST",
                "/account/app-passwords",
                &format!(r#"{{"password":"{PASSWORD}","name":"n"}}"#),
                200,
                r#""id":"1""#,
            ),
            ("DELETE", "/account/app-passwords/1", "", 204, ""),
            ("DELETE", "/account/sessions/2", "", 404, "not-found"),
            ("PUT", "/account/second-factor", r#"{"code":"000000"}"#, 403, r#""error":"wrong-code""#),
            ("PUT", "/account/second-factor", r#"{"code":"123456"}"#, 200, r#"{"recoveryCodes":["abcd"]}"#),
            ("DELETE", "/account/second-factor", r#"{"password":"x"}"#, 403, "wrong"),
            ("GET", "/account/preferences", "", 200, "{}"),
            ("PUT", "/account/preferences", r#"{"theme":"dark"}"#, 204, ""),
            ("PUT", "/account/preferences", "[1]", 400, "expected a JSON object"),
        ] {
            let (found, _, text) = ask(method, path, body).await;
            assert!(found == status && text.contains(expected), "{method} {path}: {found} {text}");
        }
        let large = format!(r#"{{"x":"{}"}}"#, "x".repeat(PREFERENCES_BYTES_MAX));
        assert_eq!(ask("PUT", "/account/preferences", &large).await.0, 413);
    }

    #[tokio::test]
    async fn programs_have_no_way_to_it() {
        let get = || Request::get("/account").body(Body::empty()).unwrap();
        assert_eq!(ask_as(node().await, Some(PASSWORD), get()).await.0, 403);
        assert_eq!(ask_as(node().await, None, get()).await.0, 401);
        let mut foreign = get();
        foreign.headers_mut().insert("cookie", COOKIE.parse().unwrap());
        foreign.headers_mut().insert("origin", "https://evil.example".parse().unwrap());
        assert_eq!(ask_as(node().await, None, foreign).await.0, 403);
    }
}
