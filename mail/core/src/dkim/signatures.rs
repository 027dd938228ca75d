//! The DKIM-Signature fields of one message. It is read once for each form in which it goes out, however many hosts get it.
//!
//! [`answers_for_author`] decides whether a domain may sign what a trusted client has brought. Such a client may be
//! another server, or a list manager, that passes on a stranger's message with any From. The stranger can add Received
//! fields, but remove none.

use super::Form;
use super::own_domain::fallback_domain;
use super::signing::{Signers, SigningKeys};
use crate::body::beginning;
use crate::directory::routing::{Hop, Signing};
use crate::directory::{Directory, normalise_domain};
use crate::ip::is_public;
use cluster::runtime::blocking;
use cluster::{BodyReader, Clock};
use protocols_auth::dkim::Signer;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{addresses, fields};
use protocols_smtp::received::{self, hops, is_from_owner, is_from_trusted};
use protocols_smtp::submission::{authors, has_unverified_author, is_on_behalf};
use std::io;
use std::sync::Arc;
use tokio::sync::OnceCell;

/// The fields, made when they are first needed.
#[derive(Default)]
pub struct Signatures {
    /// Without it nothing is signed.
    by: Option<By>,
    as_it_is: OnceCell<String>,
    short_lines: OnceCell<String>,
    seven_bit: OnceCell<String>,
}

#[derive(Clone)]
struct By {
    keys: SigningKeys,
    clock: Arc<dyn Clock>,
    /// The domain of the envelope's sender; `None` for the null sender, which reports have.
    sender: Option<String>,
    scope: Scope,
}

/// What a next hop takes.
#[derive(Clone, Debug, Default)]
pub struct Scope {
    /// Which keys sign.
    pub signing: Signing,
    /// Fields that the signatures must not cover.
    pub unsigned_fields: &'static [&'static str],
    /// The domain of From, if the queue has replaced that field. That domain signs, whoever wrote the message.
    pub author_domain: Option<String>,
}

impl Signatures {
    /// Those of a message that this node sends. `sender` is that of the envelope, empty for the null sender.
    pub fn new(keys: SigningKeys, clock: Arc<dyn Clock>, sender: &str) -> Signatures {
        let sender = sender.rsplit_once('@').map(|(_, domain)| domain.to_owned());
        Signatures { by: Some(By { keys, clock, sender, scope: Scope::default() }), ..Signatures::default() }
    }

    /// Those of the same message for a next hop with rules of its own.
    pub fn within(&self, scope: Scope) -> Signatures {
        let by = self.by.clone().filter(|_| scope.signing != Signing::Off);
        Signatures { by: by.map(|by| By { scope, ..by }), ..Signatures::default() }
    }

    /// The fields to put above the message in this form; empty when none of our domains answers for it.
    ///
    /// # Errors
    /// When the body cannot be read.
    pub async fn of(&self, body: &Arc<BodyReader>, form: &Form) -> io::Result<String> {
        let Some(by) = &self.by else { return Ok(String::new()) };
        // Forwarded mail gets nothing, and needs no thread to find that out.
        let signs_forwarded = by.keys.seals.get() || by.scope.author_domain.is_some();
        if !signs_forwarded && body.in_memory().is_some_and(|bytes| !is_sent_here(bytes)) {
            return Ok(String::new());
        }
        let sign = || async {
            let (by, body, form) = (by.clone(), Arc::clone(body), form.clone());
            blocking(move || by.sign(&body, form)).await?
        };
        self.cell(form).get_or_try_init(sign).await.cloned()
    }

    /// A header section is edited for one next hop, which has its own [`Self::within`].
    fn cell(&self, form: &Form) -> &OnceCell<String> {
        match form {
            Form::AsItIs(_) => &self.as_it_is,
            Form::ShortLines(_) => &self.short_lines,
            Form::SevenBit(_) => &self.seven_bit,
            Form::Edited(_, rest) => self.cell(rest),
        }
    }
}

impl By {
    fn sign(&self, body: &BodyReader, mut form: Form) -> io::Result<String> {
        let header = beginning(body, HEADER_SECTION_BYTES_MAX)?;
        let (signers, results) = match self.signers(&header) {
            Some(signers) => (signers, None),
            None => match self.sealers(&header) {
                Some((sealers, results)) => (sealers, Some(results)),
                None => return Ok(String::new()),
            },
        };
        let (mut signer, mut piece) = (Signer::default(), Vec::new());
        loop {
            form.read(body, &mut piece)?;
            if piece.is_empty() {
                break;
            }
            signer.push(&piece);
            piece.clear();
        }
        let Some(message) = signer.finish() else { return Ok(String::new()) };
        let message = message.without(self.scope.unsigned_fields);
        let now = self.clock.now();
        Ok(match results {
            Some(results) => signers.seal(&message, &results, now),
            None => signers.sign(&message, self.scope.signing, now),
        })
    }

    /// Who signs mail that was written here, by a user or by a trusted client. Mail of other hosts is not signed: it may name any author.
    fn signers(&self, header: &[u8]) -> Option<Signers> {
        let of_author = |or_above| self.find(&domain_of_author(header)?, or_above);
        match &self.sender {
            _ if let Some(domain) = &self.scope.author_domain => self.find(domain, false),
            _ if is_written_here(header) => of_author(true),
            _ if is_from_trusted(header) => {
                of_author(true).filter(|_| answers_for_author(&self.keys.directory, header))
            }
            _ if !is_from_owner(header) => None,
            Some(sender) if is_on_behalf(header) && may_vouch(sender, header) => None,
            // Only the envelope was verified: the domain of From must not vouch for it.
            sender if has_unverified_author(header) => self.find(sender.as_deref()?, false),
            // Envelope and From were both compared with the login; DMARC wants the domain of From.
            Some(sender) => self.find(sender, false).map(|of_sender| of_author(false).unwrap_or(of_sender)),
            None => of_author(false),
        }
    }

    /// Who seals mail of another host that an alias or a script forwards, with what this cluster has found: the domain of the node that found
    /// it, else the default domain. Its results stand above its Received field (RFC 8601 section 4), so no other host can have written them.
    fn sealers(&self, header: &[u8]) -> Option<(Signers, String)> {
        let mut ours = fields(header).take_while(|field| self.keys.seals.get() && !field.is("Received"));
        let first = ours.find(|field| field.is("Authentication-Results"))?;
        let results = String::from_utf8(first.value.to_vec()).ok()?;
        let host = results.split(';').next()?.trim();
        let of_cluster = || self.find(&fallback_domain(&self.keys.directory).ok()??, false);
        Some((self.find(host, true).or_else(of_cluster)?, results))
    }

    fn find(&self, domain: &str, or_above: bool) -> Option<Signers> {
        self.keys.find(domain, or_above).unwrap_or_else(|error| {
            tracing::error!(%error, "failed to read DKIM keys, sending the message unsigned");
            None
        })
    }
}

/// Whether the site itself has sent the queued message that begins so, and not a stranger.
pub fn is_sent_here(header: &[u8]) -> bool {
    is_written_here(header) || is_from_owner(header) || is_from_trusted(header)
}

/// Whether it is a report, a vacation response or a notification: whatever came in has a Received field of ours.
fn is_written_here(header: &[u8]) -> bool {
    !fields(header).any(|field| field.is("Received"))
}

/// `header` is the start of the message. A longer header section may have further authors.
fn may_vouch(domain: &str, header: &[u8]) -> bool {
    let is_cut = fields(header).map(|field| field.whole.len()).sum::<usize>() >= HEADER_SECTION_BYTES_MAX;
    is_cut || authors(header).iter().any(|author| may_align(domain, author))
}

/// Whether DMARC could count a signature of `domain` for this author. Relaxed alignment needs a common organisational
/// domain, which has at least two labels.
fn may_align(domain: &str, author: &str) -> bool {
    let of_author = author.rsplit_once('@').and_then(|(_, domain)| normalise_domain(domain).ok());
    let (Ok(domain), Some(of_author)) = (normalise_domain(domain), of_author) else { return true };
    domain.rsplit('.').take(2).eq(of_author.rsplit('.').take(2))
}

fn domain_of_author(header: &[u8]) -> Option<String> {
    let from = fields(header).find(|field| field.is("From"))?;
    let author = addresses(from.value).into_iter().find(|address| !address.is_group_marker())?;
    String::from_utf8(author.host?.to_vec()).ok()
}

/// Whether the site has written the message with this header section, whose first Received field is the client's.
fn answers_for_author(directory: &Directory, header: &[u8]) -> bool {
    let Some(last) = hops(header).next() else { return false };
    let nodes = directory.hostnames().unwrap_or_default();
    let is_ours = |hop: &received::Hop| !hop.by.is_empty() && (hop.by == last.by || nodes.contains(&hop.by));
    // This cluster knows its strangers also at private addresses.
    let is_foreign =
        |hop: received::Hop| is_from_stranger(&hop) || (is_ours(&hop) && !hop.has_login() && !hop.has_remark());
    // A server in between would have added a Received field: Dovecot's says LMTP, perhaps under this host's name.
    let is_straight = hops(header).nth(1).is_some_and(|hop| is_ours(&hop) && !hop.protocol().contains("LMTP"));
    let is_own = !hops(header).skip(1).any(is_foreign) && !has_unverified_author(header);
    is_own || (is_straight && is_by_list(directory, header))
}

fn is_from_stranger(hop: &received::Hop) -> bool {
    !hop.has_login() && hop.addresses().any(|address| is_public(address.to_canonical()))
}

/// Whether a list manager has put its own address into From.
fn is_by_list(directory: &Directory, header: &[u8]) -> bool {
    let (authors, routing) = (authors(header), directory.routing());
    // The route of a split domain also matches the accounts here.
    let is_list = |author: &String| {
        directory.downstream(author).is_ok_and(|downstream| downstream.is_some())
            && matches!(routing.next_hop(None, author), Hop::Host(relay) if relay.lmtp)
    };
    !authors.is_empty() && authors.iter().all(is_list)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_public_client_without_a_login_is_a_stranger_whatever_it_calls_itself() {
        for (value, expected) in [
            ("from a (a.test [9.9.9.9])\r\n\tby old (Postfix) with ESMTPS id 1", true),
            ("from by x with ESMTPA (unknown [9.9.9.9])\r\n\tby old (Postfix) with ESMTP id 1", true),
            ("from [10.0.0.1] (unknown [IPv6:2620:fe::fe])\r\n\tby old (Postfix) with SMTP id 1", true),
            ("from a (a.test [9.9.9.9])\r\n\tby old (Postfix) with ESMTPSA id 1", false),
            ("from [9.9.9.9] (helo=a)\r\n\tby old with esmtpsa (TLS1.3)", false),
            ("from printer (unknown [10.0.0.1])\r\n\tby old (Postfix) with ESMTP id 1", false),
            ("from a.test (9.9.9.9) by old (10.0.0.1) with Microsoft SMTP Server id 15.1.2507.6", true),
            ("from unknown (HELO a) (9.9.9.9)\r\n  by old with SMTP", true),
            ("by web (Postfix, from userid 33)\r\n\tid 1", false),
        ] {
            let header = format!("Received: {value}; Thu, 01 Jan 1970 00:00:00 +0000\r\n");
            assert_eq!(hops(header.as_bytes()).any(|hop| is_from_stranger(&hop)), expected, "{value}");
        }
    }
}
