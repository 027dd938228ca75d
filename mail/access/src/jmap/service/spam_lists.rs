//! Shows users the state of the spam filter, and changes their own allow and block entries.

use super::UserMail;
use mail_api::account::{AccountError, LoginError, OwnSpamFilter, SenderList};
use mail_junk::spam::lists::{ListAction, ListError, ListScope, parse_sender};

impl UserMail {
    pub(super) async fn own_spam_filter(&self) -> Result<OwnSpamFilter, AccountError> {
        let Some(filter) = self.backend.outbox.delivery.spam() else { return Ok(OwnSpamFilter::default()) };
        let (enabled, seconds) = (filter.is_on(), filter.node.settings.current().junk_retention.as_secs());
        let junk_retention_seconds = (enabled && seconds > 0).then_some(seconds);
        let mut shown = OwnSpamFilter { enabled, junk_retention_seconds, ..OwnSpamFilter::default() };
        for entry in filter.lists.list_entries(ListScope::Account(self.owner.id)).await.map_err(refused)? {
            match entry.action {
                ListAction::Allow => shown.allowed.push(entry.sender),
                ListAction::Block => shown.blocked.push(entry.sender),
            }
        }
        shown.digest = filter.digest_choice(&self.owner).await.map_err(|_| LoginError::Unavailable)?;
        shown.lacking = filter.samples.lacking_samples().await;
        Ok(shown)
    }

    /// Removing a sender that is not listed succeeds, so that a page can repeat the request.
    pub(super) async fn list_sender(&self, sender: &str, list: Option<SenderList>) -> Result<(), AccountError> {
        let filter = self.backend.outbox.delivery.spam().ok_or(LoginError::Unavailable)?;
        parse_sender(sender).map_err(|error| AccountError::InvalidSender(error.to_string()))?;
        let action = list.map(|list| match list {
            SenderList::Allowed => ListAction::Allow,
            SenderList::Blocked => ListAction::Block,
        });
        match filter.lists.set_list_entry(ListScope::Account(self.owner.id), sender, action).await {
            Err(ListError::Refused(_)) if list.is_none() => Ok(()),
            result => result.map(drop).map_err(refused),
        }
    }
}

fn refused(error: ListError) -> AccountError {
    match error {
        ListError::Refused(reason) => AccountError::NotListed(reason),
        ListError::Unavailable(_) => AccountError::Login(LoginError::Unavailable),
    }
}
