//! The caller: who it is, its confirmation of dangerous commands, and signing in without a quorum.

use crate::api::access::cookies;
use crate::api::prelude::*;
use crate::auth::login::{CONFIRMATION_COOKIE, EMERGENCY_COOKIE, set_cookie};
use crate::auth::passkey::Assertion;
use crate::handler::server;
use crate::limits::{LOGIN_BYTES_MAX, TICKET_COOKIE_SECONDS};
use mail_api::admin::Role;
use mail_api::gate::{Assurance, Proof};
use mail_api::mail::LogIn;

inputs! {
    /// Exactly one of the fields.
    struct Confirmation {
        /// A one-time password or a recovery code.
        code: Option<String>,
        /// For an account without a second factor.
        password: Option<String>,
        /// The response to a challenge from `GET /login/passkey`.
        passkey: Option<Assertion>,
    }
    struct EmergencyLogin { name: String, password: String, code: Option<String> }
}

#[derive(Serialize, ToSchema)]
struct Me {
    /// An address, or `token NAME`.
    name: String,
    role: Role,
    /// Whether the account has one-time passwords.
    second_factor: bool,
    /// Whether dangerous operations are allowed now.
    confirmed: bool,
    /// Whether the session was opened without a quorum, and can only read.
    emergency: bool,
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/me", "showCaller", "Show the caller and its role", show),
        post("/session/confirmation", "confirmSession", "Allow dangerous operations for five minutes", confirm)
            .body_limit(LOGIN_BYTES_MAX),
        post("/session/emergency", "openEmergencySession", "Sign in for reading while writes are blocked", emergency)
            .body_limit(LOGIN_BYTES_MAX)
            .public(),
    ]
}

async fn show(call: Call, _: Nothing) -> Result<Me, Problem> {
    let identity = call.identity()?.clone();
    Ok(Me {
        name: identity.caller.name,
        role: identity.caller.role,
        second_factor: identity.has_second_factor,
        confirmed: identity.assurance == Assurance::Confirmed,
        emergency: identity.assurance == Assurance::Emergency,
    })
}

async fn confirm(call: Call, given: Confirmation) -> Result<(), Problem> {
    let proof = match (given.code, given.password, given.passkey) {
        (Some(code), None, None) => Proof::Code(code),
        (None, Some(password), None) => Proof::Password(password),
        (None, None, Some(passkey)) => Proof::Passkey(server(&call.parts).unwrap_or_default(), passkey.into()),
        _ => return Err(Kind::Refused.because("expected one of code, password and passkey")),
    };
    let session = cookies(&call.parts.headers).session;
    let session = session.ok_or_else(|| Kind::Refused.because("a token needs no confirmation"))?;
    let ticket = call.services.gate.confirm(call.peer, &session, proof).await?;
    call.set_cookie(set_cookie(CONFIRMATION_COOKIE, &ticket, TICKET_COOKIE_SECONDS));
    Ok(())
}

async fn emergency(call: Call, EmergencyLogin { name, password, code }: EmergencyLogin) -> Result<(), Problem> {
    let ticket = call.services.gate.open_emergency(call.peer, LogIn { name, password, code, bearer: false }).await?;
    call.set_cookie(set_cookie(EMERGENCY_COOKIE, &ticket, TICKET_COOKIE_SECONDS));
    Ok(())
}
