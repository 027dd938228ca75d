//! Mail of the sendmail command. It passes the checks of a trusted client, but nobody waits for the replies: what is
//! refused for good is bounced.
//!
//! The driver calls `begin_local`, the content filters, `add_local_recipients` and `fail_local`, feeds the message as
//! DATA, and calls `end_local`.

mod bounce;
mod proposal;

pub use bounce::{Failed, Returned};
pub use proposal::{Proposal, WriteAhead};

use super::envelope::TOO_MANY_RECIPIENTS;
use super::{ContentFilter, InboundSession};
use crate::recipients::machine;
use protocols_base::address::Address;
use protocols_smtp::{EnhancedCode, Envelope, Mail, Notify, Recipient, Reply, Transport};

/// Stands for the client's name in logs and for content filters.
pub const HELO: &str = "localhost";

impl<F: ContentFilter> InboundSession<F> {
    /// An address as a program wrote it, perhaps without a domain.
    pub fn local_address(&self, text: &str) -> Option<Address> {
        match text.contains('@') {
            true => Address::parse(text).ok(),
            false => Address::from_parts(text, &machine::domain(self.services.policy())).ok(),
        }
    }

    /// As MAIL. Returns the sender as it is meant.
    ///
    /// # Errors
    /// The reply while no mail can be taken.
    pub async fn begin_local(
        &mut self,
        mail: &Mail,
        full_name: Option<String>,
        proposal: Proposal,
    ) -> Result<Option<Address>, Reply> {
        (self.full_name, self.proposal) = (full_name, Some(Box::new(proposal)));
        self.check_mail(HELO, None, mail).await?;
        Ok(self.sender.clone())
    }

    /// A recipient as a program wrote it. One that is no address has failed, under a name that a report can show.
    pub fn local_recipient(&self, text: &str, notify: Option<Notify>) -> Option<Result<Recipient, Failed>> {
        let recipient = |address| Recipient { address, notify, original: None };
        if let Some(address) = self.local_address(text) {
            return Some(Ok(recipient(address)));
        }
        let shown: String = text.chars().filter(char::is_ascii_graphic).take(bounce::SHOWN_NAME_BYTES_MAX).collect();
        let address = Address::from_parts(if shown.is_empty() { "?" } else { &shown }, "invalid").ok()?;
        let reply = Reply::new(501, EnhancedCode::new(5, 1, 3), "The address is not valid");
        Some(Err(Failed { recipient: recipient(address), reply }))
    }

    /// As RCPT for each. Returns the accepted ones, and adds the others to `failed`.
    ///
    /// # Errors
    /// The first temporary refusal: the whole message waits.
    pub async fn add_local_recipients(
        &mut self,
        recipients: Vec<Recipient>,
        failed: &mut Vec<Failed>,
    ) -> Result<Vec<Recipient>, Reply> {
        let mut accepted = Vec::new();
        for recipient in recipients {
            match self.check_recipient(None, &recipient).await {
                Ok(()) => accepted.push(recipient),
                // There is no second transaction for those that do not fit.
                Err(reply) if reply.is_permanent() || reply.enhanced() == Some(TOO_MANY_RECIPIENTS) => {
                    failed.push(Failed { recipient, reply });
                }
                Err(reply) => return Err(reply),
            }
        }
        Ok(accepted)
    }

    /// As DATA.
    ///
    /// # Errors
    /// As [`Self::begin_message`].
    pub async fn begin_local_message(&mut self, mail: Mail, recipients: Vec<Recipient>) -> Result<(), Reply> {
        let id = self.proposal.as_ref().ok_or_else(proposal::not_begun)?.id;
        let transport =
            Transport { lmtp: false, extended: true, tls: false, authenticated: false, smtputf8: mail.smtputf8 };
        let envelope = Envelope { mail, recipients, helo: HELO.to_owned(), transport, authenticated: None, tls: None };
        self.begin_as(id, envelope).await
    }
}
