//! The spam filter: its state, tests, samples, lists and holds.

use crate::api::prelude::*;
use mail_api::admin::{SpamCommand, SpamLabel, SpamList, SpamMessage, SpamReply, SpamScope};

inputs! {
    struct Recipient {
        /// The account that the message is for.
        account: Option<String>,
    }
    struct NewSample {
        label: SpamLabel,
        /// The account that the sample belongs to.
        account: Option<String>,
    }
    struct EntryQuery { account: Option<String>, domain: Option<String>, cursor: Option<String> }
    /// Without an account and a domain, the list is the cluster's.
    struct NewSpamEntry { list: SpamList, account: Option<String>, domain: Option<String> }
    struct SpamRelease {
        /// Deletes all queued mail of the account to other servers instead, also deferred and scheduled mail.
        #[serde(default)]
        discard: bool,
    }
    struct EntryOwner { account: Option<String>, domain: Option<String> }
}

/// Runs a [`SpamCommand`] and unwraps its reply.
macro_rules! spam {
    ($call:expr, $command:expr => $reply:ident) => {
        ask!($call, AdminCommand::Spam($command), AdminReply::Spam(SpamReply::$reply(reply)) => reply)
    };
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/spam", "showSpamStatus", "Show the spam filter's rates and model", async |call, _: Nothing| {
            spam!(call, SpamCommand::Status => Status).map(|status| *status)
        }),
        upload("/spam/test", "testSpam", "Explain the verdict on a message", async |call, Recipient { account }| {
            let message = message(&call)?;
            spam!(call, SpamCommand::Test { message, account } => Verdict)
        })
        .body_limit(SpamMessage::BYTES_MAX),
        upload("/spam/samples", "learnMessage", "Learn a message", async |call, NewSample { label, account }| {
            let messages = vec![message(&call)?];
            spam!(call, SpamCommand::Learn { label, messages, account } => Learned)
        })
        .body_limit(SpamMessage::BYTES_MAX),
        delete(
            "/spam/samples",
            "forgetSamples",
            "Forget all samples",
            async |call, _: Nothing| spam!(call, SpamCommand::Forget { account: None } => Forgotten),
        ),
        upload("/spam/forget", "forgetMessage", "Forget a message", async |call, Recipient { account }| {
            let messages = vec![message(&call)?];
            spam!(call, SpamCommand::Unlearn { messages, account } => Forgotten)
        })
        .body_limit(SpamMessage::BYTES_MAX),
        post("/spam/accounts/{address}/learn", "learnAccount", "Learn Inbox and Junk", async |call, _: Nothing| {
            let command = SpamCommand::LearnAccount { account: call.path("address") };
            spam!(call, command => Learned)
        }),
        post("/spam/accounts/{address}/forget", "forgetAccount", "Forget its samples", async |call, _: Nothing| {
            let command = SpamCommand::Forget { account: Some(call.path("address")) };
            spam!(call, command => Forgotten)
        }),
        get("/spam/lists", "listSpamEntries", "List allowed and blocked senders", async |call, query: EntryQuery| {
            let scope = scope(query.account, query.domain)?;
            spam!(call, SpamCommand::Lists { scope, cursor: query.cursor } => Lists)
        }),
        put("/spam/lists/{sender}", "setSpamEntry", "Allow or block a sender", async |call, new: NewSpamEntry| {
            set_entry(&call, scope(new.account, new.domain)?, Some(new.list)).await
        }),
        delete("/spam/lists/{sender}", "removeSpamEntry", "Unlist a sender", async |call, owner: EntryOwner| {
            set_entry(&call, scope(owner.account, owner.domain)?, None).await
        }),
        get("/spam/holds", "listSpamHolds", "List accounts whose mail is held", async |call, _: Nothing| {
            spam!(call, SpamCommand::Held => Held).map(Items::all)
        }),
        post(
            "/spam/holds/{address}/release",
            "releaseSpamHold",
            "End a hold",
            async |call, SpamRelease { discard }| {
                let command = SpamCommand::Release { account: call.path("address"), discard };
                spam!(call, command => Released)
            },
        ),
    ]
}

fn message(call: &Call) -> Result<SpamMessage, Problem> {
    SpamMessage::parse(&call.body).map_err(|reason| Kind::Refused.because(reason))
}

fn scope(account: Option<String>, domain: Option<String>) -> Result<Option<SpamScope>, Problem> {
    if account.is_some() && domain.is_some() {
        return Err(Kind::Refused.because("give either account or domain, not both"));
    }
    Ok(account.map(SpamScope::Account).or(domain.map(SpamScope::Domain)))
}

async fn set_entry(call: &Call, scope: Option<SpamScope>, list: Option<SpamList>) -> Result<(), Problem> {
    let (scope, sender) = (scope.unwrap_or(SpamScope::Cluster), call.path("sender"));
    spam!(call, SpamCommand::SetEntry { scope, sender, list } => Sender).map(drop)
}
