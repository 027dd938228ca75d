//! Where a recipient address leads: the accounts and folders to deliver to.

use mail_core::directory::{Directory, Resolution, fold};
use mail_core::masks::Masked;
use mail_core::trace::TraceEvent;
use model::directory::view::Target;
use model::{AccountId, BodyRef, MessageId};
use protocols_base::address::Address;
use protocols_smtp::Recipient;

/// A recipient and the places its address leads to, at least one.
#[derive(Clone, Debug)]
pub struct Resolved {
    /// As the client gave it.
    pub recipient: Recipient,
    /// Mailboxes here and addresses outside.
    pub targets: Vec<Target>,
    /// Restricted lists of other domains that it leads to, but that do not admit the sender.
    pub left_out: Vec<String>,
    /// Whether a script has named it. Its original recipient is then the script's account, not the word of a client.
    pub is_from_script: bool,
    /// For an archive copy: the addresses of RCPT that the archive may learn.
    pub archived: Vec<String>,
}

impl Resolved {
    /// With nothing left out.
    pub fn new(recipient: Recipient, targets: Vec<Target>) -> Resolved {
        Resolved { recipient, targets, left_out: Vec::new(), is_from_script: false, archived: Vec::new() }
    }

    /// Records in the trace of the message `id` which lists do not get it.
    pub fn trace_left_out(&self, id: MessageId) {
        for list in &self.left_out {
            tracing::info!(%id, alias = %self.recipient.address, %list, "{}", TraceEvent::ListLeftOut);
        }
    }
}

/// As the folder of a target, in this spelling, it marks a message that was classified as junk without the spam filter.
pub const JUNK: &str = "Junk";

/// One envelope recipient in one account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocalTarget {
    /// Whose.
    pub account: AccountId,
    /// The account's own address, which names its Maildir.
    pub address: String,
    /// The folder its sub-address names.
    pub folder: Option<String>,
    /// Set by delivery when the account has no such folder.
    pub is_folder_missing: bool,
    /// See [`JUNK`]. Only the global script `before` runs for such a message, and it gets no vacation response.
    pub is_junk: bool,
    /// Whether an `archive:` rule has added it. Its scripts do not answer the sender, who must not learn of it.
    pub is_archive_copy: bool,
    /// Whether the message was accepted already, so that a refusal becomes a bounce.
    pub is_queued: bool,
    /// The address by which the message came to it: that of RCPT.
    pub recipient: Address,
    /// Its own copy of the message, when it does not get the shared body.
    pub body: Option<BodyRef>,
    /// What the spam filter decided for it, if the message was judged.
    pub verdict: Option<spam::Verdict>,
    /// Set by delivery when `recipient` is a masked address.
    pub mask: Option<Masked>,
}

impl LocalTarget {
    /// Before delivery has looked at it.
    pub fn new(account: AccountId, address: String, recipient: Address, folder: Option<String>) -> LocalTarget {
        let (is_junk, is_folder_missing) = (folder.as_deref() == Some(JUNK), false);
        LocalTarget {
            account,
            address,
            folder,
            is_folder_missing,
            is_junk,
            is_archive_copy: false,
            is_queued: false,
            recipient,
            body: None,
            verdict: None,
            mask: None,
        }
    }

    /// Whether it came through a mask that is switched off: it goes to Trash, and no script can keep it.
    pub fn is_unwanted(&self) -> bool {
        self.mask.as_ref().is_some_and(Masked::is_off)
    }

    /// The envelope recipient, unless it is the account's own address.
    pub fn other_recipient(&self) -> Option<String> {
        Some(self.recipient.to_string()).filter(|recipient| !recipient.eq_ignore_ascii_case(&self.address))
    }
}

/// One for each pair of an envelope recipient and a target, in order; `None` when one leads outside.
pub fn local_targets<'a>(targets: impl Iterator<Item = (&'a Address, &'a Target)>) -> Option<Vec<LocalTarget>> {
    let local = |(recipient, target): (&Address, &Target)| match target.clone() {
        Target::Account { account, address, folder } => {
            Some(LocalTarget::new(account, address, recipient.clone(), folder))
        }
        Target::Outside(_) | Target::Waiting { .. } => None,
    };
    targets.map(local).collect()
}

/// Where the address leads if no account forwards.
pub fn members(directory: &Directory, address: &Address) -> Vec<Target> {
    match directory.resolve(&address.unquoted()) {
        Ok(Resolution::Targets(targets)) => as_addressed(address, &targets),
        _ => Vec::new(),
    }
}

/// As [`as_written`], for an address that a sender has chosen: that cannot set the mark [`JUNK`].
pub fn as_addressed(address: &Address, targets: &[Target]) -> Vec<Target> {
    if address.sub_address().1 == Some(JUNK) { targets.to_vec() } else { as_written(address, targets) }
}

/// The targets of an address with the folder's name as it was written: the directory folds the case of local parts, the
/// names of folders keep theirs.
pub fn as_written(address: &Address, targets: &[Target]) -> Vec<Target> {
    let (_, written) = address.sub_address();
    let restore = |target: &Target| match (target, written) {
        (Target::Account { account, address, folder: Some(folder) }, Some(written)) if fold(written) == *folder => {
            Target::Account { account: *account, address: address.clone(), folder: Some(written.to_owned()) }
        }
        (Target::Waiting { address, folder: Some(folder) }, Some(written)) if fold(written) == *folder => {
            Target::Waiting { address: address.clone(), folder: Some(written.to_owned()) }
        }
        _ => target.clone(),
    };
    targets.iter().map(restore).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn account(account: u64, folder: Option<&str>) -> Target {
        let address = format!("{account}@example.org");
        Target::Account { account: AccountId(account), address, folder: folder.map(str::to_owned) }
    }

    #[test]
    fn an_account_reached_twice_is_two_targets_and_outside_needs_the_queue() {
        let by = Address::parse("list@example.org").unwrap();
        let targets = [account(1, Some("lists")), account(2, None), account(1, None)];
        let local = local_targets(targets.iter().map(|target| (&by, target))).unwrap();
        assert_eq!(local.len(), 3);
        assert_eq!(local[0].folder.as_deref(), Some("lists"));
        let outside = [account(1, None), Target::Outside("bob@example.net".into())];
        assert_eq!(local_targets(outside.iter().map(|target| (&by, target))), None);
    }

    #[test]
    fn a_folder_keeps_the_case_it_was_written_in() {
        let address = Address::parse("Ann+Lists/Rust@example.org").unwrap();
        let written = as_written(&address, &[account(1, Some("lists/rust")), account(2, None), account(3, Some("x"))]);
        assert_eq!(written, [account(1, Some("Lists/Rust")), account(2, None), account(3, Some("x"))]);
        let address = Address::parse("ann+Rene\u{301}@example.org").unwrap();
        assert_eq!(as_written(&address, &[account(1, Some("ren\u{e9}"))]), [account(1, Some("Rene\u{301}"))]);
    }
}
