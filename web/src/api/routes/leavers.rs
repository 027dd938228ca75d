//! People who leave, and the Sieve scripts of accounts.

use crate::api::prelude::*;
use mail_api::admin::{LeaveReport, UserScriptText};

inputs! {
    struct Leaving {
        /// An account that gets rights in all folders.
        hand_to: Option<String>,
        /// An account that loses its rights in all folders.
        take_from: Option<String>,
        /// The text of an automatic reply without an end.
        reply: Option<String>,
        /// Goes on forwarding its mail to outside addresses.
        #[serde(default)]
        keep_forwarding: bool,
        /// Cancels the future meetings that the account organises, by mail to their attendees.
        #[serde(default)]
        cancel_meetings: bool,
        #[serde(default)]
        dry_run: bool,
    }
}

pub fn routes() -> Vec<Route> {
    vec![
        post("/accounts/{address}/leave", "leaveAccount", "End access and hand the mailbox over", leave),
        get("/accounts/{address}/sieve-scripts", "listUserScripts", "List its scripts", async |call, _: Nothing| {
            call.run(command::UserScriptList { address: call.path("address") }).await.map(Items::all)
        }),
        get("/accounts/{address}/sieve-scripts/{name}", "showUserScript", "Read a script", show_script),
        delete("/accounts/{address}/active-sieve-script", "deactivateUserScript", "Deactivate its script", deactivate),
    ]
}

async fn leave(call: Call, leaving: Leaving) -> Result<LeaveReport, Problem> {
    let Leaving { hand_to, take_from, reply, keep_forwarding, cancel_meetings, dry_run } = leaving;
    let address = call.path("address");
    call.run(command::AccountLeave { address, hand_to, take_from, reply, keep_forwarding, cancel_meetings, dry_run })
        .await
}

async fn show_script(call: Call, _: Nothing) -> Result<UserScriptText, Problem> {
    call.run(command::UserScriptShow { address: call.path("address"), name: Some(call.path("name")) }).await
}

async fn deactivate(call: Call, _: Nothing) -> Result<(), Problem> {
    call.done(command::UserScriptDeactivate { address: call.path("address") }).await
}
