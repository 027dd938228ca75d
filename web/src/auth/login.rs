//! Who a request comes from. Programs send a password (RFC 7617) or the token of a session (RFC 6750) with each; pages log in
//! once and have a cookie, which any node honours.

use super::passkey;
use crate::handler::{Mail, header_text, server};
use crate::limits::{CREDENTIALS_BYTES_MAX, LOGIN_BYTES_MAX, SESSION_SECONDS};
use crate::server::body_limit::BodyLimit;
use crate::server::listener::Peer;
use axum::extract::{ConnectInfo, FromRequestParts, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, StatusCode, header};
use axum::response::{AppendHeaders, IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mail_api::mail::{LogIn, LoginError, MailAccount, TokenIn};
use serde_json::json;
use std::sync::Arc;

/// The prefix binds it to this host and to TLS (RFC 6265bis section 4.1.3.2).
pub const SESSION_COOKIE: &str = "__Host-session";
pub const CONFIRMATION_COOKIE: &str = "__Host-confirmation";
pub const EMERGENCY_COOKIE: &str = "__Host-emergency";
const FETCH_SITE: HeaderName = HeaderName::from_static("sec-fetch-site");

/// `/login` and `/logout`.
pub fn routes() -> Router<Mail> {
    Router::new()
        .route("/login", post(log_in))
        .route("/login/passkey", passkey::login_route())
        .route("/logout", post(log_out))
        .body_limit(LOGIN_BYTES_MAX)
}

/// Marks a request from a page that the setting `cors-origin` lists.
#[derive(Clone, Copy)]
pub struct ListedOrigin;

/// The account that a request is authenticated as.
pub struct User(pub Arc<dyn MailAccount>);

/// The owner of an account who has logged in on a page.
pub struct Owner(pub Arc<dyn MailAccount>);

impl FromRequestParts<Mail> for Owner {
    type Rejection = Response;

    async fn from_request_parts(parts: &mut Parts, mail: &Mail) -> Result<Owner, Response> {
        let is_page = matches!(Credentials::of(&parts.headers), None | Some(Credentials::Cookie(_)));
        let User(account) = User::from_request_parts(parts, mail).await?;
        let refused = || (StatusCode::FORBIDDEN, "a webmail session is required\n").into_response();
        is_page.then_some(Owner(account)).ok_or_else(refused)
    }
}

/// What a request shows.
pub enum Credentials {
    Password(String, String),
    /// The token of a session, from a program.
    Token(String),
    /// The same, sent by a browser, whoever made the page.
    Cookie(String),
}

impl FromRequestParts<Mail> for User {
    type Rejection = Response;

    async fn from_request_parts(parts: &mut Parts, mail: &Mail) -> Result<User, Response> {
        let ConnectInfo(Peer(peer)) =
            ConnectInfo::<Peer>::from_request_parts(parts, mail).await.map_err(IntoResponse::into_response)?;
        let (account, scheme) = match Credentials::of(&parts.headers) {
            Some(Credentials::Password(name, password)) => (mail.login(peer, &name, &password).await, "Basic"),
            Some(Credentials::Token(token)) => (mail.resume(&token, TokenIn::Authorization(peer)).await, "Bearer"),
            Some(Credentials::Cookie(_)) if !is_own_page(parts) => return Err(foreign_page()),
            // With `Basic` a browser would ask for a password in a window of its own.
            Some(Credentials::Cookie(token)) => (mail.resume(&token, TokenIn::Cookie).await, "Bearer"),
            None if parts.headers.contains_key(FETCH_SITE) => (Err(LoginError::Wrong), "Bearer"),
            None => (Err(LoginError::Wrong), "Basic"),
        };
        let account = account.map_err(|error| refused(error, scheme))?;
        if parts.extensions.get::<ListedOrigin>().is_some() && account.used_account_password() {
            let challenge = [(header::WWW_AUTHENTICATE, "Bearer realm=\"mail\"")];
            let text = "web clients on other origins need an app password or a token\n";
            return Err((StatusCode::UNAUTHORIZED, challenge, text).into_response());
        }
        Ok(User(account))
    }
}

impl Credentials {
    pub fn of(headers: &HeaderMap) -> Option<Credentials> {
        let Some(value) = headers.get(header::AUTHORIZATION) else {
            return cookie(headers, SESSION_COOKIE).map(Credentials::Cookie);
        };
        let value = value.to_str().ok().filter(|value| value.len() <= CREDENTIALS_BYTES_MAX)?;
        let (scheme, rest) = value.split_once(' ')?;
        if scheme.eq_ignore_ascii_case("Bearer") {
            return Some(Credentials::Token(rest.trim().to_owned()));
        }
        // RFC 7617 section 2: base64 of `name:password`.
        let plain = scheme.eq_ignore_ascii_case("Basic").then(|| STANDARD.decode(rest.trim()).ok()).flatten()?;
        let (name, password) = std::str::from_utf8(&plain).ok()?.split_once(':')?;
        Some(Credentials::Password(name.to_owned(), password.to_owned()))
    }
}

pub fn cookie(headers: &HeaderMap, wanted: &str) -> Option<String> {
    let all = headers.get_all(header::COOKIE).iter().filter_map(|value| value.to_str().ok());
    let mut pairs = all.flat_map(|value| value.split(';')).filter_map(|pair| pair.trim().split_once('='));
    pairs.find(|(name, _)| *name == wanted).map(|(_, value)| value.to_owned())
}

/// Whether a page of this server asks. Browsers say who does; the cookie's `SameSite` protects those that do not.
pub fn is_own_page(parts: &Parts) -> bool {
    let text = |name| parts.headers.get(name).and_then(|value| value.to_str().ok());
    match (text(FETCH_SITE), text(header::ORIGIN)) {
        (Some(site), _) => site == "same-origin" || site == "none",
        (None, Some(origin)) => server(parts).is_some_and(|own| own == origin),
        (None, None) => true,
    }
}

async fn log_in(
    State(mail): State<Mail>,
    ConnectInfo(Peer(peer)): ConnectInfo<Peer>,
    parts: Parts,
    Json(login): Json<LogIn>,
) -> Response {
    if !is_own_page(&parts) {
        return foreign_page();
    }
    let agent = header_text(&parts.headers, header::USER_AGENT);
    let is_bearer = login.bearer;
    match mail.open(peer, login, agent).await {
        Ok(token) if is_bearer => Json(json!({ "token": token })).into_response(),
        Ok(token) => (StatusCode::NO_CONTENT, [(header::SET_COOKIE, session_cookie(&token))]).into_response(),
        Err(error) => not_logged_in(error),
    }
}

async fn log_out(State(mail): State<Mail>, parts: Parts) -> Response {
    let emergency = cookie(&parts.headers, EMERGENCY_COOKIE).filter(|_| is_own_page(&parts));
    let cleared = emergency.map(|_| (header::SET_COOKIE, set_cookie(EMERGENCY_COOKIE, "", 0)));
    (AppendHeaders(cleared), end_session(mail, parts).await).into_response()
}

async fn end_session(mail: Mail, parts: Parts) -> Response {
    let token = match Credentials::of(&parts.headers) {
        Some(Credentials::Cookie(_)) if !is_own_page(&parts) => return foreign_page(),
        Some(Credentials::Token(token) | Credentials::Cookie(token)) => token,
        _ => return StatusCode::NO_CONTENT.into_response(),
    };
    match mail.close(&token).await {
        Ok(()) => (StatusCode::NO_CONTENT, [(header::SET_COOKIE, set_cookie(SESSION_COOKIE, "", 0))]).into_response(),
        Err(error) => not_logged_in(error),
    }
}

/// The header field that lets a browser keep the token of a session.
pub fn session_cookie(token: &str) -> String {
    set_cookie(SESSION_COOKIE, token, SESSION_SECONDS)
}

pub fn set_cookie(name: &str, token: &str, seconds: u64) -> String {
    format!("{name}={token}; Path=/; Max-Age={seconds}; Secure; HttpOnly; SameSite=Strict")
}

pub fn foreign_page() -> Response {
    (StatusCode::FORBIDDEN, "cross-site request rejected\n").into_response()
}

/// An answer for a page, which shows what is missing. Not 401, which would have to name a scheme that the page does not use.
pub fn not_logged_in(error: LoginError) -> Response {
    let (status, word) = match error {
        LoginError::Wrong => (StatusCode::FORBIDDEN, "wrong"),
        LoginError::Disabled => (StatusCode::FORBIDDEN, "disabled"),
        LoginError::AppPassword => (StatusCode::FORBIDDEN, "app-password"),
        LoginError::CodeNeeded => (StatusCode::FORBIDDEN, "code-needed"),
        LoginError::WrongCode => (StatusCode::FORBIDDEN, "wrong-code"),
        LoginError::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
    };
    (status, Json(json!({ "error": word, "text": error.to_string() }))).into_response()
}

fn refused(error: LoginError, scheme: &str) -> Response {
    let text = format!("{error}\n");
    match error {
        LoginError::Disabled => (StatusCode::FORBIDDEN, text).into_response(),
        LoginError::Unavailable => {
            (StatusCode::SERVICE_UNAVAILABLE, [(header::RETRY_AFTER, "5")], text).into_response()
        }
        _ => {
            let challenge = format!("{scheme} realm=\"mail\", charset=\"UTF-8\"");
            (StatusCode::UNAUTHORIZED, [(header::WWW_AUTHENTICATE, challenge)], text).into_response()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::router::tests::{ask_as, node};
    use axum::body::Body;
    use axum::http::Request;
    use mail_api::fake::PASSWORD;

    fn log_in(password: &str, more: &str) -> Request<Body> {
        let body = format!(r#"{{"name":"ann@example.org","password":"{password}"{more}}}"#);
        Request::post("/login").header("content-type", "application/json").body(Body::from(body)).unwrap()
    }

    async fn ask(request: Request<Body>) -> (u16, HeaderMap, String) {
        ask_as(node().await, None, request).await
    }

    #[tokio::test]
    async fn a_page_gets_a_cookie_that_scripts_and_other_sites_cannot_use() {
        let (status, headers, _) = ask(log_in(PASSWORD, "")).await;
        let cookie = headers["set-cookie"].to_str().unwrap().to_owned();
        assert_eq!(status, 204);
        assert!(cookie.ends_with("; Path=/; Max-Age=2592000; Secure; HttpOnly; SameSite=Strict"), "{cookie}");
        let pair = cookie.split(';').next().unwrap();
        for (name, value, status) in [
            ("x-nothing", "", 200),
            ("sec-fetch-site", "same-origin", 200),
            ("sec-fetch-site", "same-site", 403),
            ("sec-fetch-site", "cross-site", 403),
            ("origin", "https://mail.example.org:443", 200),
            ("origin", "https://evil.example", 403),
            ("origin", "null", 403),
        ] {
            let request = Request::get("/jmap/session").header("cookie", format!("a=b; {pair}")).header(name, value);
            assert_eq!(ask(request.body(Body::empty()).unwrap()).await.0, status, "{name}: {value}");
        }
    }

    #[tokio::test]
    async fn a_program_gets_a_token() {
        let (status, headers, body) = ask(log_in(PASSWORD, r#","bearer":true"#)).await;
        assert_eq!((status, headers.contains_key("set-cookie")), (200, false));
        let token = body.split('"').nth(3).unwrap().to_owned();
        let with = |token: &str| {
            Request::get("/jmap/session")
                .header("authorization", format!("Bearer {token}"))
                .body(Body::empty())
                .unwrap()
        };
        assert_eq!(ask(with(&token)).await.0, 200);
        let (status, headers, _) = ask(with("nothing")).await;
        assert!(status == 401 && headers["www-authenticate"].to_str().unwrap().starts_with("Bearer"));
    }

    #[tokio::test]
    async fn a_wrong_password_opens_nothing_and_is_told_in_words() {
        let (status, headers, body) = ask(log_in("wrong", "")).await;
        assert_eq!((status, headers.contains_key("set-cookie")), (403, false));
        assert!(body.contains(r#""error":"wrong""#), "{body}");
        assert_eq!(ask(log_in(&"x".repeat(LOGIN_BYTES_MAX), "")).await.0, 413);
        let (status, headers, _) = ask(Request::post("/logout").body(Body::empty()).unwrap()).await;
        assert_eq!((status, headers.contains_key("set-cookie")), (204, false));
    }
}
