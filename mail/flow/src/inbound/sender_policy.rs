//! Who may send in whose name: senders at MAIL, and the authors of messages of users.

use super::{Client, Inbound};
use mail_core::accounts::Account;
use mail_core::masks;
use model::directory::send_as::{self, FromCheck};
use protocols_base::address::Address;
use protocols_base::mime::{ambiguous_from, fields};
use protocols_smtp::submission::{agents, authors};
use protocols_smtp::{EnhancedCode, Reply};

/// Why the From field of a user's message is accepted.
pub enum Authorship {
    /// It names only addresses that the user may send as.
    Own,
    /// Sender or Resent-From does, and the cluster allows that.
    OnBehalf,
    /// It names this foreign address, and the cluster only logs those.
    Logged(String),
}

/// The domain that completes the addresses of a user.
pub fn domain_of(user: &Account) -> Option<&str> {
    user.address.rsplit_once('@').map(|(_, domain)| domain)
}

/// Whether a sender may begin a transaction. `user` is who has logged in.
///
/// # Errors
/// The reply that refuses it.
pub async fn check_sender(services: &Inbound, user: Option<&Account>, sender: Option<&Address>) -> Result<(), Reply> {
    if (services.is_full)() {
        return Err(Reply::new(452, EnhancedCode::new(4, 3, 1), "Insufficient storage, try again later"));
    }
    services.delivery.shards.check_quorum()?;
    // The null sender is for reports and notifications (RFC 5321 section 4.5.5); anybody may make one.
    let (Some(user), Some(sender)) = (user, sender) else { return Ok(()) };
    // Only the header tells whether it relays: see `check_masked_sender`.
    if services.policy().may_relay_mask(user.id, &sender.to_string())? {
        return Ok(());
    }
    check_login(services, user, sender).await
}

/// The rest of [`check_sender`], for a message that has no Received field.
///
/// # Errors
/// The reply that refuses the message.
pub async fn check_masked_sender(services: &Inbound, user: &Account, sender: &Address) -> Result<(), Reply> {
    if masks::has_shape(sender) { check_login(services, user, sender).await } else { Ok(()) }
}

async fn check_login(services: &Inbound, user: &Account, sender: &Address) -> Result<(), Reply> {
    // RFC 6409 section 6.1: a submission server may insist on a sender that fits the login.
    match services.policy().find_foreign(user.id, &[sender.to_string()]).await? {
        Some(foreign) => Err(Reply::new(553, EnhancedCode::new(5, 7, 1), not_yours(user, foreign))),
        None => Ok(()),
    }
}

/// Whether the client may use any sender and any From, so that these prove nothing about who wrote its mail.
pub fn may_use_any_sender(services: &Inbound, client: Client) -> bool {
    let Some(account) = client.account() else { return client.is_trusted() };
    let grants = services.directory.with_rows(|rows| send_as::grants(rows, account));
    grants.is_ok_and(|grants| grants.contains(send_as::ANY))
}

/// Whether everybody named in From is the user: the same rule that JMAP has for an EmailSubmission. `header` is the
/// header section; `is_relayed` if it came with a Received field.
///
/// # Errors
/// The reply that refuses the message.
pub async fn check_authors(
    services: &Inbound,
    user: &Account,
    header: &[u8],
    is_relayed: bool,
) -> Result<Authorship, Reply> {
    let (policy, mut checked) = (services.policy(), Vec::new());
    let mut authors = authors(header);
    // `From: Boss Smith:;` shows a name, and has no address to check.
    if authors.is_empty() && fields(header).any(|field| field.is("From")) {
        authors.push(String::new());
    }
    for author in authors {
        if !(is_relayed && policy.may_relay_mask(user.id, &author)?) {
            checked.push(author);
        }
    }
    let ambiguous = ambiguous_from(header);
    let foreign = policy.find_foreign(user.id, &checked).await?;
    let Some(foreign) = foreign.or(ambiguous.as_ref()) else { return Ok(Authorship::Own) };
    match policy.author_check()? {
        FromCheck::Enforce => {}
        FromCheck::Sender => {
            let agents = agents(header);
            if !agents.is_empty() && policy.find_foreign(user.id, &agents).await?.is_none() {
                return Ok(Authorship::OnBehalf);
            }
        }
        FromCheck::Log => return Ok(Authorship::Logged(foreign.clone())),
    }
    Err(Reply::forbidden(not_yours(user, foreign)))
}

fn not_yours(user: &Account, address: &str) -> String {
    // RFC 6531 section 3.7.4: replies are ASCII unless the client asked for more.
    let shown = |text: &str| {
        text.chars().map(|one| if one.is_ascii_graphic() { one } else { '?' }).take(150).collect::<String>()
    };
    if address.is_empty() {
        return format!("From needs an address, such as {}", shown(&user.address));
    }
    if !address.contains('@') {
        let (address, own) = (shown(address), shown(&user.address));
        return format!("You cannot send as {address}: the address needs a domain, as in {own}");
    }
    format!(
        "You cannot send as {}: the account {} has no such address. \
         An administrator can allow it with: mailnode account send-as add",
        shown(address),
        shown(&user.address)
    )
}
