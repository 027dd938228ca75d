//! The passwords, sessions, passkeys and second factor of an account.

use super::shared::{DAY_SECONDS, HOUR_SECONDS, Password, Validity, with_password};
use crate::api::prelude::*;
use mail_api::admin::AccessItem;
use mail_api::password_link::LinkItem;

inputs! {
    struct NewPassword {
        /// Generated if left out.
        password: Option<String>,
        /// Keeps the app passwords, passkeys and API tokens.
        #[serde(default)]
        keep_credentials: bool,
    }
    struct NewLink {
        /// From a minute to 30 days.
        valid_seconds: Option<u64>,
        /// Keeps the app passwords, passkeys and API tokens when the link is used.
        #[serde(default)]
        keep_credentials: bool,
    }
    struct NewAppPassword {
        name: String,
        /// `imap`, `pop3`, `submission`, `managesieve`, `jmap` or `dav`; empty for all.
        #[serde(default)]
        protocols: Vec<String>,
    }
}

/// A session, app password or passkey. Times are in RFC 3339.
#[derive(Serialize, ToSchema)]
struct CredentialItem {
    /// A string, because JavaScript would round the number of a passkey.
    id: String,
    name: String,
    /// Empty for all.
    protocols: Vec<String>,
    created: String,
    /// Updated once a day.
    used: Option<String>,
    expires: Option<String>,
}

pub fn routes() -> Vec<Route> {
    vec![
        put(
            "/accounts/{address}/password",
            "setPassword",
            "Set the password",
            async |call, NewPassword { password, keep_credentials }| {
                with_password(
                    &call,
                    command::AccountPassword { address: call.path("address"), password, keep_credentials },
                )
                .await
            },
        ),
        post("/accounts/{address}/password-link", "createLink", "Create a password link, by default for a day", link),
        delete("/accounts/{address}/password-link", "revokeLink", "Revoke the link", async |call, _: Nothing| {
            call.done(command::LinkRevoke { address: call.path("address") }).await
        }),
        post("/accounts/{address}/access", "openMailbox", "Create a temporary IMAP password for this node", open),
        get("/accounts/{address}/sessions", "listSessions", "List sessions", |call, _: Nothing| {
            list(call, |address| command::AccessList { address }, "session")
        }),
        delete("/accounts/{address}/sessions", "endSessions", "End all sessions", async |call, _: Nothing| {
            call.done(command::SessionsEnd { address: call.path("address") }).await
        }),
        delete("/accounts/{address}/sessions/{id}", "endSession", "End a session", remove),
        get("/accounts/{address}/app-passwords", "listAppPasswords", "List app passwords", |call, _: Nothing| {
            list(call, |address| command::AccessList { address }, "app-password")
        }),
        post("/accounts/{address}/app-passwords", "addAppPassword", "Add an app password", add_app_password),
        delete("/accounts/{address}/app-passwords/{id}", "removeAppPassword", "Remove an app password", remove),
        get("/accounts/{address}/passkeys", "listPasskeys", "List passkeys", |call, _: Nothing| {
            list(call, |address| command::PasskeyList { address }, "passkey")
        }),
        delete("/accounts/{address}/passkeys/{id}", "removePasskey", "Remove a passkey", async |call, _: Nothing| {
            call.done(command::PasskeyRemove { address: call.path("address"), id: call.number("id")? }).await
        }),
        post("/accounts/{address}/second-factor", "setSecondFactor", "Turn TOTP on", async |call, _: Nothing| {
            call.run(command::SecondFactorSet { address: call.path("address") }).await
        }),
        delete("/accounts/{address}/second-factor", "removeSecondFactor", "Turn TOTP off", async |call, _: Nothing| {
            call.done(command::SecondFactorRemove { address: call.path("address") }).await
        }),
    ]
}

async fn link(call: Call, NewLink { valid_seconds, keep_credentials }: NewLink) -> Result<LinkItem, Problem> {
    let valid_seconds = Validity { valid_seconds }.or(DAY_SECONDS)?;
    call.run(command::LinkCreate { address: call.path("address"), valid_seconds, keep_credentials }).await
}

async fn open(call: Call, validity: Validity) -> Result<Password, Problem> {
    let valid_seconds = validity.or(HOUR_SECONDS)?;
    with_password(&call, command::AccountAccess { address: call.path("address"), valid_seconds }).await
}

async fn add_app_password(call: Call, NewAppPassword { name, protocols }: NewAppPassword) -> Result<Password, Problem> {
    with_password(&call, command::AppPasswordAdd { address: call.path("address"), name, protocols }).await
}

async fn remove(call: Call, _: Nothing) -> Result<(), Problem> {
    call.done(command::AccessRemove { address: call.path("address"), id: call.number("id")? }).await
}

async fn list<C: Command<Reply = Vec<AccessItem>>>(
    call: Call,
    of: fn(String) -> C,
    kind: &str,
) -> Result<Items<CredentialItem>, Problem> {
    let all = call.run(of(call.path("address"))).await?;
    let shown = |item| {
        let AccessItem { id, name, protocols, created, used, expires, .. } = item;
        CredentialItem { id: id.to_string(), name, protocols, created, used, expires }
    };
    Ok(Items::all(all.into_iter().filter(|item| item.kind == kind).map(shown).collect()))
}
