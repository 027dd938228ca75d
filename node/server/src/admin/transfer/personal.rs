//! The node's side of importing and exporting contacts, identities and Sieve scripts. Imports pass the checks of JMAP
//! and ManageSieve.

use super::server::in_words;
use futures::FutureExt;
use mail_api::admin::{AdminError, TransferReply};
use mail_core::accounts::Account;
use mail_flow::outbox::Outbox;
use mail_flow::scripts::AccountScripts;
use mail_mailbox::Mailboxes;
use model::limits::OBJECT_BYTES_MAX;
use model::{AccountId, Read, ReadError};
use protocols_base::script_name::script_name;
use protocols_base::store::StoreError;
use protocols_imap::managesieve::{ScriptError, Scripts};
use protocols_jmap::contacts::export;
use protocols_jmap::limits::jmap::REQUEST_BYTES_MAX;
use protocols_jmap::{Capability, Request, ids};
use serde_json::{Map, Value, json};

const METHODS: [&str; 5] = ["AddressBook/get", "ContactCard/set", "Identity/get", "Identity/set", "MaskedEmail/get"];

pub async fn call(
    mailboxes: &Mailboxes,
    owner: &Account,
    outbox: &Outbox,
    method: &str,
    arguments: &str,
) -> Result<TransferReply, AdminError> {
    if !METHODS.contains(&method) {
        return Err(refused("this method is not available for imports"));
    }
    let mut arguments: Map<String, Value> = serde_json::from_str(arguments).map_err(refused)?;
    arguments.insert("accountId".to_owned(), json!(ids::account(owner.id)));
    let using = ["core", "mail", "submission", "contacts"].map(|name| format!("urn:ietf:params:jmap:{name}"));
    let using = Vec::from_iter(using.into_iter().chain([Capability::MaskedEmail.uri().to_owned()]));
    let request = json!({ "using": using, "methodCalls": [[method, arguments, "0"]] }).to_string();
    let request = Request::parse(request.as_bytes()).map_err(|_| refused("invalid JMAP request"))?;
    let exchange = mail_access::jmap::exchange(mailboxes, owner, None, outbox, request).await.map_err(in_words)?;
    Ok(TransferReply::Jmap(exchange.response("").to_string()))
}

/// Adds to the arguments of the next call.
pub fn start_call(arguments: &mut String, more: &str) -> Result<TransferReply, AdminError> {
    if arguments.len() + more.len() > REQUEST_BYTES_MAX {
        arguments.clear();
        return Err(refused(format!("a call is limited to {REQUEST_BYTES_MAX} bytes")));
    }
    arguments.push_str(more);
    Ok(TransferReply::Done)
}

pub async fn add_script(
    scripts: AccountScripts,
    name: String,
    text: String,
    replaces: &[String],
) -> Result<TransferReply, AdminError> {
    let name = script_name(name).map_err(refused)?;
    match scripts.get(&name).await {
        Ok(stored) if stored == text.as_bytes() => return Ok(TransferReply::Unchanged),
        Ok(stored) if replaces.contains(&blake3::hash(&stored).to_string()) => {}
        Ok(_) => return Err(refused("the account has a different script of this name, which was kept")),
        Err(ScriptError::NonExistent) => {}
        Err(error) => return Err(script_error(error)),
    }
    let warnings = scripts.check(text.as_bytes()).await.map_err(script_error)?;
    scripts.put(&name, text.into_bytes()).boxed().await.map_err(script_error)?;
    let warnings = Vec::from_iter(warnings.lines().map(str::to_owned));
    Ok(if warnings.is_empty() { TransferReply::Done } else { TransferReply::Warnings(warnings) })
}

pub async fn activate_script(scripts: AccountScripts, name: String) -> Result<TransferReply, AdminError> {
    let name = script_name(name).map_err(refused)?;
    match scripts.list().await.map_err(script_error)?.iter().find(|script| script.is_active) {
        Some(active) if active.name == name => Ok(TransferReply::Unchanged),
        Some(active) => Err(refused(format!("not activated, because the script {:?} is active", active.name))),
        None => scripts.activate(Some(&name)).boxed().await.map(|()| TransferReply::Done).map_err(script_error),
    }
}

pub async fn list_scripts(scripts: AccountScripts) -> Result<TransferReply, AdminError> {
    let all = scripts.list().await.map_err(script_error)?;
    let active = all.iter().find(|script| script.is_active).map(|script| script.name.clone());
    Ok(TransferReply::Scripts { names: all.into_iter().map(|script| script.name).collect(), active })
}

pub async fn read_script(scripts: AccountScripts, name: String) -> Result<TransferReply, AdminError> {
    let text = scripts.get(&name).await.map_err(script_error)?;
    Ok(TransferReply::Script(String::from_utf8(text).map_err(refused)?))
}

/// Card by card, because a few with pictures fill a frame. Without a `book`, those of all address books.
pub fn contacts(
    from: &dyn Read,
    account: AccountId,
    book: Option<&str>,
    after: Option<Vec<u8>>,
) -> Result<TransferReply, ReadError> {
    let (mut text, mut missing, mut last) = (String::new(), 0, None::<Vec<u8>>);
    while text.len() < OBJECT_BYTES_MAX {
        let Some(card) = export::next(from, account, last.as_deref().or(after.as_deref()))? else { break };
        if book.is_some_and(|book| !card.is_in(book)) {
            last = Some(card.id);
            continue;
        }
        if let Some(file) = card.vcard.as_ref().filter(|body| body.inline.is_none()) {
            if last.is_some() {
                break;
            }
            let edit = card.edit.as_deref().map(|edit| String::from_utf8_lossy(edit).into_owned());
            return Ok(TransferReply::ContactFile {
                id: card.id.clone(),
                hash: file.hash.to_hex(),
                size: file.size,
                edit,
            });
        }
        match card.text(card.vcard.as_ref().and_then(|body| body.inline.as_deref()), true) {
            Some(card) => text.push_str(&card),
            None => missing += 1,
        }
        last = Some(card.id);
    }
    Ok(TransferReply::Contacts { text, missing, last })
}

fn script_error(error: ScriptError) -> AdminError {
    match error {
        ScriptError::Unavailable | ScriptError::Unknown => in_words(StoreError::Unavailable),
        error => refused(error.to_string().replace("\r\n", "; ")),
    }
}

fn refused(reason: impl ToString) -> AdminError {
    AdminError::refused(reason.to_string())
}
