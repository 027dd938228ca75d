//! The header section of a submitted message: its authors are repaired and checked, blind copies removed, and missing
//! fields added (RFC 6409 section 8).

use super::header_names::HeaderNames;
use super::sender_policy::{self, Authorship};
use super::session::not_stored;
use super::{ContentFilter, Inbound, InboundSession};
use crate::recipients::machine;
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_core::masks;
use model::MessageId;
use model::mailbox::row::seconds;
use protocols_base::address::Address;
use protocols_base::concealment::Concealment;
use protocols_base::mime::write::{field, mailbox};
use protocols_base::mime::{addresses, fields};
use protocols_smtp::authors::with_repaired_from;
use protocols_smtp::header_peek::HeaderFacts;
use protocols_smtp::submission::{self, ON_BEHALF, UNVERIFIED_AUTHOR, has_tangled_blind_copies};
use protocols_smtp::{EnhancedCode, Reply};

impl<F: ContentFilter> InboundSession<F> {
    /// Writes the header section that the spool has held back. Other clients' messages have none.
    ///
    /// # Errors
    /// The reply that refuses the message.
    pub(super) async fn complete_header(&mut self, user: Option<&Account>, facts: &HeaderFacts) -> Result<(), Reply> {
        let Some(spool) = self.spool.as_mut().filter(|_| self.client.is_submitting()) else { return Ok(()) };
        let (id, mut header, mut facts) = (spool.id(), spool.take_header(), facts.clone());
        // It may be a stranger's: `From: root` is no local name then, and a refusal would cause backscatter.
        let is_passed_on = self.client.is_trusted() && facts.received > 0;
        if !is_passed_on {
            header = with_repaired_from(&header, &self.default_domain(user));
        }
        let is_tangled = has_tangled_blind_copies(&header, &facts);
        // Webmail on this machine writes `ann@localhost` for the login `ann`.
        let is_local = user.map_or(self.client.uid().is_some() && !is_passed_on, |user| {
            let may_use = |author: &String| self.services.policy().may_send_as(user.id, author).unwrap_or(true);
            !submission::authors(&header).iter().all(may_use)
        });
        if is_local {
            header = self.with_local_names(&header, &self.default_domain(user), &mut facts);
        }
        self.names = HeaderNames::of(&header);
        if !is_tangled {
            header = submission::without_blind_copies(&header);
        } else if !is_passed_on {
            let text = "Bcc cannot be told from the text: end lines with CRLF, and the header with an empty line";
            return Err(Reply::new(554, EnhancedCode::new(5, 6, 0), text));
        }
        let is_relayed = facts.received > 0;
        if let (Some(user), Some(sender), false) = (user, &self.sender, is_relayed) {
            sender_policy::check_masked_sender(&self.services, user, sender).await?;
        }
        let warning = match user {
            Some(user) => author_warning(&self.services, id, user, &header, is_relayed).await?,
            None => "",
        };
        if let Some(user) = user.filter(|_| warning.is_empty() && !is_tangled) {
            let may_use = |sender: &str| self.services.policy().may_send_as(user.id, sender).unwrap_or(false);
            header = submission::without_foreign_sender(&header, may_use);
        }
        if user.is_some() || !is_passed_on {
            header = self.concealed(user, header).await?;
        }
        // The last field may have been removed or rewritten.
        facts.line_open = header.last().is_some_and(|byte| *byte != b'\n');
        // Mail of sendmail may have waited.
        let written_at = self.proposal.as_ref().map_or_else(|| self.services.clock.now(), |it| it.written_at);
        let (sender, hostname) = (self.sender.as_ref(), &self.services.hostname);
        let missing = submission::missing_fields(&facts, sender, seconds(written_at), &id.to_hex(), hostname);
        let Some(spool) = &mut self.spool else { return Ok(()) };
        spool.take(&[warning.as_bytes(), header.as_slice()].concat()).await.map_err(|error| not_stored(&error))?;
        spool.write(missing.as_bytes()).await.map_err(|error| not_stored(&error))
    }

    /// The header section without the real addresses, if it is from a mask.
    async fn concealed(&mut self, user: Option<&Account>, header: Vec<u8>) -> Result<Vec<u8>, Reply> {
        let is_masked = submission::authors(&header).iter().any(|author| masks::text_has_shape(author))
            || self.sender.as_ref().is_some_and(masks::has_shape);
        if !is_masked {
            return Ok(header);
        }
        let (directory, sender) = (self.services.directory.clone(), self.sender.clone());
        let recipients = self.spool.iter().flat_map(|spool| &spool.envelope().recipients);
        let recipients = Vec::from_iter(recipients.map(|to| to.address.clone()));
        let (submitter, written) = (user.map(|user| user.id), header.clone());
        directory.catch_up().await;
        let found = blocking(move || {
            directory.with_rows(|rows| masks::conceal(rows, (submitter, sender.as_ref()), &written, &recipients))
        });

        match found.await {
            Ok(Ok(Concealment::Needless)) => Ok(header),
            Ok(Ok(Concealment::Concealed { mask, header })) => {
                // The trace fields have been written with it.
                if self.sender.as_ref().is_some_and(|sender| !sender.to_string().eq_ignore_ascii_case(&mask)) {
                    return Err(Reply::forbidden(format!(
                        "Mail from the masked address {mask} needs it in MAIL FROM too"
                    )));
                }
                Ok(header)
            }
            Ok(Ok(Concealment::Refused(text))) => Err(Reply::forbidden(text)),
            _ => Err(Reply::try_later("Temporary directory failure, try again later")),
        }
    }

    /// The header section of a local program with an author, and with addresses that work on other machines too.
    fn with_local_names(&self, header: &[u8], domain: &str, facts: &mut HeaderFacts) -> Vec<u8> {
        let policy = self.services.policy();
        let mut completed = Vec::new();
        if !facts.has_from {
            let author = self.sender.as_ref().map_or_else(|| format!("MAILER-DAEMON@{domain}"), ToString::to_string);
            if let Some(words) = mailbox(self.full_name.as_deref(), &author) {
                completed = field("From", &words).into_bytes();
                facts.has_from = true;
            }
        }
        let meant = |address: &Address| machine::meant(policy, address).ok();
        for old in fields(header) {
            let name = ["From", "To", "Cc", "Reply-To"].into_iter().find(|name| old.is(name));
            match name.and_then(|name| Some(field(name, &with_domains(old.value, domain, meant)?))) {
                Some(new) => completed.extend_from_slice(new.as_bytes()),
                None => completed.extend_from_slice(old.whole),
            }
        }
        completed
    }
}

/// The field to put above a user's header section, or none.
async fn author_warning(
    services: &Inbound,
    id: MessageId,
    user: &Account,
    header: &[u8],
    is_relayed: bool,
) -> Result<&'static str, Reply> {
    Ok(match sender_policy::check_authors(services, user, header, is_relayed).await? {
        Authorship::Own => "",
        Authorship::OnBehalf => ON_BEHALF,
        Authorship::Logged(from) => {
            tracing::warn!(
                %id,
                account = user.address,
                from,
                "From address not allowed for this account; accepted because from-check is set to log"
            );
            UNVERIFIED_AUTHOR
        }
    })
}

/// The words of an address list in which bare names have `domain`, and other addresses are as they are `meant`. `None`
/// if nothing changes, or the list has a group or something that is no address.
fn with_domains(value: &[u8], domain: &str, meant: impl Fn(&Address) -> Option<Address>) -> Option<Vec<String>> {
    let (mut words, mut is_changed) = (Vec::<String>::new(), false);
    for entry in addresses(value) {
        let local = std::str::from_utf8(entry.mailbox.as_ref()?.as_bytes()).ok()?;
        let host = std::str::from_utf8(entry.host.as_ref()?.as_bytes()).ok()?;
        if host.is_empty() && local.contains([' ', '@', '?']) {
            return None;
        }
        let written = Address::from_parts(local, if host.is_empty() { domain } else { host }).ok()?;
        let address = meant(&written)?;
        is_changed |= host.is_empty() || address != written;
        if let Some(last) = words.last_mut() {
            last.push(',');
        }
        words.extend(mailbox(entry.decoded_name().as_deref(), &address.to_string())?);
    }
    is_changed.then_some(words)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_plain_list_with_a_bare_name_is_rewritten() {
        let completed = |value: &str| {
            with_domains(value.as_bytes(), "x.test", |address| Some(address.clone())).map(|words| words.join(" "))
        };
        assert_eq!(completed(" root, Ann <ann@y.test>").as_deref(), Some("root@x.test, Ann <ann@y.test>"));
        for kept in [" Ann <ann@y.test>", " undisclosed-recipients:;", " Us: root;", " Cron Daemon", ""] {
            assert_eq!(completed(kept), None, "{kept}");
        }
    }
}
