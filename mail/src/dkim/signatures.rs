//! The DKIM-Signature fields of one message. It is read once for each form in which it goes out, however many hosts get it.

use super::signing::{Signers, SigningKeys};
use crate::body::beginning;
use crate::queue::parcel::Form;
use cluster::runtime::blocking;
use cluster::{BodyReader, Clock};
use protocols::dkim::Signer;
use protocols::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols::mime::{addresses, fields};
use protocols::smtp::received::is_from_owner;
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
}

impl Signatures {
    /// Those of a message that this node sends. `sender` is that of the envelope, empty for the null sender.
    pub fn new(keys: SigningKeys, clock: Arc<dyn Clock>, sender: &str) -> Signatures {
        let sender = sender.rsplit_once('@').map(|(_, domain)| domain.to_owned());
        Signatures { by: Some(By { keys, clock, sender }), ..Signatures::default() }
    }

    /// The fields to put above the message in this form; empty when none of our domains answers for it.
    ///
    /// # Errors
    /// When the body cannot be read.
    pub(crate) async fn of(&self, body: &Arc<BodyReader>, form: &Form) -> io::Result<String> {
        let Some(by) = &self.by else { return Ok(String::new()) };
        // Forwarded mail gets nothing, and needs no thread to find that out.
        if !by.keys.seals && body.in_memory().is_some_and(|bytes| by.author(bytes).is_none()) {
            return Ok(String::new());
        }
        let cell = match form {
            Form::AsItIs(_) => &self.as_it_is,
            Form::ShortLines(_) => &self.short_lines,
            Form::SevenBit(_) => &self.seven_bit,
        };
        let sign = || async {
            let (by, body, form) = (by.clone(), Arc::clone(body), form.clone());
            blocking(move || by.sign(&body, form)).await?
        };
        cell.get_or_try_init(sign).await.cloned()
    }
}

impl By {
    fn sign(&self, body: &BodyReader, mut form: Form) -> io::Result<String> {
        let header = beginning(body, HEADER_SECTION_BYTES_MAX)?;
        let (signers, results) =
            match self.author(&header).and_then(|(domain, is_report)| self.find(&domain, is_report)) {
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
        let now = self.clock.now();
        Ok(match results {
            Some(results) => signers.seal(&message, &results, now),
            None => signers.sign(&message, now),
        })
    }

    /// The domain that answers for the message, and whether it is a report.
    /// For one of a user: the domain of the envelope's sender, which was compared with the
    /// login. For a report of ours: the domain of its author. None for mail of other hosts that an alias forwards: it
    /// may name any author.
    fn author(&self, header: &[u8]) -> Option<(String, bool)> {
        match &self.sender {
            Some(domain) => is_from_owner(header).then(|| (domain.clone(), false)),
            None => Some((author_of_report(header)?, true)),
        }
    }

    /// Who seals mail of another host that an alias leads on, with what this cluster has found: the domain of the node that found it. Its
    /// results stand above everything (RFC 8601 section 4), so no other host can have written them.
    fn sealers(&self, header: &[u8]) -> Option<(Signers, String)> {
        let first = fields(header).next().filter(|first| self.keys.seals && first.is("Authentication-Results"))?;
        let results = String::from_utf8(first.value.to_vec()).ok()?;
        let host = results.split(';').next()?.trim();
        Some((self.find(host, true)?, results))
    }

    fn find(&self, domain: &str, or_above: bool) -> Option<Signers> {
        self.keys.find(domain, or_above).unwrap_or_else(|error| {
            tracing::error!(%error, "the DKIM keys of a domain cannot be read: a message goes unsigned");
            None
        })
    }
}

/// The domain that a report of ours is from. It begins with its author, perhaps below a Return-Path; what came from elsewhere begins with a
/// trace field of ours.
fn author_of_report(header: &[u8]) -> Option<String> {
    let mut all = fields(header);
    let from = match all.next()? {
        first if first.is("From") => first,
        first if first.is("Return-Path") => all.next().filter(|second| second.is("From"))?,
        _ => return None,
    };
    let author = addresses(from.value).into_iter().find(|address| !address.is_group_marker())?;
    String::from_utf8(author.host?.to_vec()).ok()
}
