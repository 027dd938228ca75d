//! Applies what content filters change in an envelope. As in Postfix, a filter may name any address: the rights of the
//! client do not matter.

use super::Findings;
use crate::recipients::{Fanout, Policy, Resolved, Sender, machine};
use model::directory::view::Target;
use protocols_base::address::Address;
use protocols_smtp::milter::EnvelopeChange;
use protocols_smtp::{EnhancedCode, Mail, Recipient, Reply};
use std::fmt::Display;

const NO_SUCH_USER: EnhancedCode = EnhancedCode::new(5, 1, 1);

impl Findings {
    /// Changes the sender, and the recipients that the client gave. If none is left, the message is discarded.
    ///
    /// # Errors
    /// A temporary reply if a change cannot be made: the message must not pass as if the filter had said nothing.
    pub(crate) async fn readdress(
        &mut self,
        policy: Policy<'_>,
        mail: &mut Mail,
        recipients: &mut Vec<Resolved>,
    ) -> Result<(), Reply> {
        for change in &self.envelope {
            match change {
                EnvelopeChange::Sender(text) if text.is_empty() => mail.sender = None,
                EnvelopeChange::Sender(text) => mail.sender = Some(address(policy, text)?),
                EnvelopeChange::RemoveRecipient(text) => {
                    if let Ok(removed) = address(policy, text) {
                        recipients.retain(|to| !is_same(&to.recipient.address, &removed));
                    }
                }
                EnvelopeChange::AddRecipient(text, notify) => {
                    let added = Recipient { notify: *notify, ..Recipient::new(address(policy, text)?) };
                    if !recipients.iter().any(|to| is_same(&to.recipient.address, &added.address)) {
                        recipients.push(resolve(policy, mail, added).await?);
                    }
                }
            }
        }

        let mut fanout = Fanout::default();
        for to in recipients.iter() {
            fanout.try_add(to).map_err(|limit| deferral(format!("too many recipients ({limit})")))?;
        }
        let mut addresses = recipients.iter().map(|to| &to.recipient.address).chain(&mail.sender);
        mail.smtputf8 |= addresses.any(|address| !address.is_ascii());
        self.is_discarded |= recipients.is_empty();
        Ok(())
    }
}

async fn resolve(policy: Policy<'_>, mail: &Mail, added: Recipient) -> Result<Resolved, Reply> {
    let sender = Sender { account: None, address: mail.sender.as_ref(), is_trusted: true };
    match machine::check_recipient(policy, sender, &added, true).await {
        Ok(resolved) => Ok(resolved),
        // The queue resolves it again and bounces it, while the other recipients get the message.
        Err(reply) if reply.enhanced() == Some(NO_SUCH_USER) => {
            let target = Target::Outside(added.address.to_string());
            Ok(Resolved::new(added, vec![target]))
        }
        Err(reply) => Err(deferral(format!("{}: {reply}", added.address))),
    }
}

/// A name without a domain is in the default domain.
fn address(policy: Policy<'_>, text: &str) -> Result<Address, Reply> {
    let parsed = match text.contains('@') {
        true => Address::parse(text).ok(),
        false => Address::from_parts(text, &machine::domain(policy)).ok(),
    };
    machine::meant(policy, &parsed.ok_or_else(|| deferral(format!("{text:?} is no address")))?)
}

fn is_same(one: &Address, other: &Address) -> bool {
    one.to_string().eq_ignore_ascii_case(&other.to_string())
}

/// Only the log has the cause: the sender must not learn whom a filter adds.
fn deferral(cause: impl Display) -> Reply {
    tracing::warn!(%cause, "cannot change an envelope as a milter requested");
    let text = "The content filter has changed the envelope in a way that cannot be applied, try again later";
    Reply::new(451, EnhancedCode::new(4, 3, 5), text)
}
