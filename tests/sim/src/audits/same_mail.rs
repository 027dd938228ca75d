//! IMAP and JMAP show the same mail: the same Emails in the same mailboxes with the same keywords (RFC 8621 section 4.1.1).

use crate::imap_responses::{Fetched, Untagged};
use crate::network::Machine;
use crate::sessions::imap_client::ImapClient;
use crate::sessions::jmap_client::{JmapClient, mailboxes};
use crate::world::World;
use model::mailbox::email::EmailId;
use model::{AccountId, BodyHash, Flags};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// The folders that are compared, by their names in IMAP and in JMAP.
pub const FOLDERS: [(&str, &str); 4] =
    [("INBOX", "Inbox"), ("Archive", "Archive"), ("Sent", "Sent"), ("Trash", "Trash")];

const PATIENCE: Duration = Duration::from_secs(30);

/// An Email as a protocol shows it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shown {
    /// Names in JMAP.
    pub mailboxes: BTreeSet<String>,
    /// In lower case.
    pub keywords: BTreeSet<String>,
}

/// Emails by their ids.
pub type Emails = BTreeMap<String, Shown>;

/// Compares both views of an account that nobody changes. `Ok` has the view when they are equal.
///
/// # Errors
/// What differs, or that a protocol does not answer.
pub async fn compare(world: &Arc<World>, machine: Machine, account: AccountId) -> Result<Emails, String> {
    let imap = by_imap(world, machine, account).await.ok_or("IMAP does not show the mail")?;
    let client = JmapClient { world: world.clone(), machine, account };
    let jmap = by_jmap(&client).await.ok_or("JMAP does not show the mail")?;
    match imap.keys().chain(jmap.keys()).find(|id| imap.get(*id) != jmap.get(*id)) {
        Some(id) => Err(format!("{id} is {:?} by IMAP and {:?} by JMAP", imap.get(id), jmap.get(id))),
        None => Ok(jmap),
    }
}

async fn by_imap(world: &Arc<World>, machine: Machine, account: AccountId) -> Option<Emails> {
    let mut client = ImapClient::log_in(world, machine, account, PATIENCE).await?;
    let mut emails = Emails::new();
    for (folder, name) in FOLDERS {
        client.exchange(&format!("SELECT {folder}"), None).await.filter(|answer| answer.is_fresh())?;
        let answer = client.exchange("UID FETCH 1:* (FLAGS BODY.PEEK[])", None).await?;
        for told in answer.is_fresh().then_some(answer.told)? {
            if let Untagged::Fetch(message) = told {
                add(&mut emails, name, &message)?;
            }
        }
    }
    Some(emails)
}

/// Adds a place of an Email: `$seen` holds when all places have it, other keywords when any has.
fn add(emails: &mut Emails, mailbox: &str, message: &Fetched) -> Option<()> {
    let (flags, body) = (message.flags?, message.body.as_ref()?);
    if flags.contains(Flags::DELETED) {
        return Some(());
    }
    let system = [
        (Flags::SEEN, "$seen"),
        (Flags::ANSWERED, "$answered"),
        (Flags::FLAGGED, "$flagged"),
        (Flags::DRAFT, "$draft"),
    ];
    let mut keywords = message.keywords.clone();
    keywords.extend(system.iter().filter(|(flag, _)| flags.contains(*flag)).map(|(_, name)| (*name).to_owned()));
    let id = EmailId::of(&BodyHash(*blake3::hash(body).as_bytes())).to_string();
    let is_first = !emails.contains_key(&id);
    let email = emails.entry(id).or_default();
    let is_seen = keywords.contains("$seen") && (is_first || email.keywords.contains("$seen"));
    email.mailboxes.insert(mailbox.to_owned());
    email.keywords.extend(keywords);
    if !is_seen {
        email.keywords.remove("$seen");
    }
    Some(())
}

async fn by_jmap(client: &JmapClient) -> Option<Emails> {
    let calls = [
        ("Mailbox/get", json!({ "ids": null, "properties": ["name", "totalEmails"] })),
        ("Email/query", json!({})),
        (
            "Email/get",
            json!({ "#ids": { "resultOf": "1", "name": "Email/query", "path": "/ids" }, "properties": ["mailboxIds", "keywords"] }),
        ),
    ];
    let responses = client.request(&calls, PATIENCE).await?;
    let ids = mailboxes(&responses.first()?.1);
    let names = ids.iter().map(|(name, id)| (id.as_str().unwrap_or_default(), name)).collect::<BTreeMap<_, _>>();
    let mut emails = Emails::new();
    for email in responses.get(2)?.1["list"].as_array()? {
        let members = |property: &str| email[property].as_object().into_iter().flat_map(|members| members.keys());
        let mailboxes = members("mailboxIds").map(|id| names.get(id.as_str()).map(|name| (*name).clone()));
        let shown =
            Shown { mailboxes: mailboxes.collect::<Option<_>>()?, keywords: members("keywords").cloned().collect() };
        emails.insert(email["id"].as_str()?.to_owned(), shown);
    }
    counts_agree(&responses.first()?.1, &emails).then_some(emails)
}

/// Whether each mailbox counts the Emails that it has.
fn counts_agree(mailboxes: &Value, emails: &Emails) -> bool {
    let mut mailboxes = mailboxes["list"].as_array().into_iter().flatten();
    mailboxes.all(|mailbox| {
        let name = mailbox["name"].as_str().unwrap_or_default();
        let count = emails.values().filter(|email| email.mailboxes.contains(name)).count();
        mailbox["totalEmails"].as_u64() == Some(count as u64)
    })
}

/// Looks at an account on every machine once everything is healed and no client writes.
pub async fn check(world: &Arc<World>, account: AccountId) {
    for machine in world.full_machines() {
        if let Err(difference) = compare(world, machine, account).await {
            world.violation(format!("same mail: account {} on machine {machine}: {difference}", account.0));
        }
    }
}
