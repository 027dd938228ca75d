//! `/account/openings`: when administrators got access to the owner's mail. It is outside the API, so that turning that
//! off hides nothing from users.

use super::login::{Owner, SESSION_COOKIE, cookie, not_logged_in};
use crate::handler::Mail;
use axum::http::{HeaderMap, header};
use axum::response::IntoResponse;
use axum::routing::get;
use axum::{Json, Router};
use mail_api::gate::AdminGate;
use mail_api::mail::LoginError;
use serde_json::json;
use std::sync::Arc;

pub fn routes(gate: Arc<dyn AdminGate>) -> Router<Mail> {
    let list = move |_: Owner, headers: HeaderMap| async move {
        match gate.openings_of(&cookie(&headers, SESSION_COOKIE).unwrap_or_default()).await {
            Ok(items) => ([(header::CACHE_CONTROL, "no-store")], Json(json!({ "items": items }))).into_response(),
            Err(_) => not_logged_in(LoginError::Unavailable),
        }
    };
    Router::new().route("/account/openings", get(list))
}
