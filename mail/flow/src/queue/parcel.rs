//! A message for one host and the form in which that host can take it: as it is, with shorter lines or in 7 bits, below its DKIM signatures.
//! Bodies on disk are read in pieces by blocking threads.

use super::relay_header::HeaderEdit;
use crate::limits::queue::HEADER_SEARCHED_BYTES_MAX;
use cluster::BodyReader;
use cluster::runtime::blocking;
use mail_core::dkim::{Form, Signatures, Source};
use model::MessageId;
use protocols_base::mime::seven_bit::{self, Conversion, Converter, Survey};
use protocols_base::mime::write;
use protocols_smtp::header_peek::{HeaderFacts, HeaderPeek};
use protocols_smtp::{Body, Mail, Recipient, xtext};
use std::io;
use std::sync::Arc;
use tokio::sync::OnceCell;

/// A message for one host.
pub struct Parcel {
    /// The queue message, for logs.
    pub message: MessageId,
    /// Sender and wishes.
    pub mail: Mail,
    /// For whom; results come in this order.
    pub recipients: Vec<Recipient>,
    /// Whether they are archives, which must not report to the sender.
    pub is_archive_copy: bool,
    /// For an archive: the addresses of RCPT, blind ones included, which are put on top of this copy alone.
    pub archived: Vec<String>,
    /// Its bytes.
    pub body: Arc<BodyReader>,
    /// What they hold, when it has been asked for.
    pub survey: Arc<Surveys>,
    /// How their header section is changed for a relay service.
    pub edit: Option<Arc<HeaderEdit>>,
    /// What is put above them.
    pub signatures: Arc<Signatures>,
    /// For the time that is left until its deadline (RFC 2852).
    pub clock: Arc<dyn cluster::Clock>,
}

/// What a body needs on its way, found once for all hosts.
#[derive(Default)]
pub struct Surveys {
    seven_bit: OnceCell<Survey>,
    short_lines: OnceCell<Option<Conversion>>,
}

/// A message in the form for one host.
pub struct Prepared {
    /// Sender and wishes, with what the content is in this form.
    pub mail: Mail,
    /// Size of this form in bytes, with its signatures.
    pub bytes: u64,
    /// The form itself.
    pub content: Content,
}

/// The bytes that have not been sent yet.
pub struct Content {
    /// The recipients for an archive, and the signatures.
    top: String,
    rest: Form,
}

impl Parcel {
    /// The same for some of its recipients, by their index.
    pub fn to_some(&self, indexes: &[usize]) -> Parcel {
        let recipients = indexes.iter().filter_map(|index| self.recipients.get(*index).cloned()).collect();
        Parcel {
            clock: self.clock.clone(),
            message: self.message,
            mail: self.mail.clone(),
            recipients,
            is_archive_copy: self.is_archive_copy,
            archived: self.archived.clone(),
            body: self.body.clone(),
            survey: self.survey.clone(),
            edit: self.edit.clone(),
            signatures: self.signatures.clone(),
        }
    }

    /// The form for a host that takes 8-bit content or does not; `None` when there is none.
    ///
    /// # Errors
    /// When the body cannot be read.
    pub async fn prepare(&self, takes_eight_bit: bool) -> io::Result<Option<Prepared>> {
        let mut mail = self.mail.clone();
        let Some((form, bytes)) = self.form(takes_eight_bit, &mut mail).await? else { return Ok(None) };
        let (form, bytes) = self.edited(form, bytes).await?;
        let mut top = String::from_iter(self.archived.iter().map(|address| envelope_field(address)));
        top += &self.signatures.of(&self.body, &form).await?;
        let bytes = bytes + top.len() as u64;
        Ok(Some(Prepared { mail, bytes, content: Content { top, rest: form } }))
    }

    /// The same form with its header section changed, and the new size.
    async fn edited(&self, mut form: Form, bytes: u64) -> io::Result<(Form, u64)> {
        let Some(edit) = self.edit.clone() else { return Ok((form, bytes)) };
        let body = self.body.clone();
        let read = blocking(move || {
            let start = form.read_header(&body)?;
            let edited = edit.apply(&start);
            let bytes = bytes + edited.len() as u64 - start.len() as u64;
            Ok((Form::Edited(edited, Box::new(form)), bytes))
        });
        read.await?
    }

    /// The form and its size; `mail` gets what it needs on the way.
    async fn form(&self, takes_eight_bit: bool, mail: &mut Mail) -> io::Result<Option<(Form, u64)>> {
        let as_it_is = Some((Form::AsItIs(0), self.body.len()));
        if mail.smtputf8 {
            // RFC 6531 section 3.4: SMTPUTF8 is for addresses and header fields. Clients name it for every message.
            mail.smtputf8 = self.survey().await?.header_is_eight_bit;
        }
        if takes_eight_bit || mail.body == Body::Binary {
            let Some(conversion) = self.short_lines().await? else { return Ok(as_it_is) };
            let bytes = self.count(conversion.begin()).await?;
            return Ok(Some((Form::ShortLines(Box::new(conversion.begin())), bytes)));
        }
        mail.body = Body::SevenBit;
        match &self.survey().await?.content {
            seven_bit::Content::SevenBit => Ok(as_it_is),
            seven_bit::Content::Unconvertible => Ok(None),
            seven_bit::Content::Convertible(conversion) => {
                let bytes = self.count(conversion.begin()).await?;
                Ok(Some((Form::SevenBit(Box::new(conversion.begin())), bytes)))
            }
        }
    }

    /// What its header section says about itself.
    ///
    /// # Errors
    /// When the body cannot be read.
    pub async fn header_facts(&self) -> io::Result<HeaderFacts> {
        let body = self.body.clone();
        let read = blocking(move || {
            let (mut peek, mut piece, mut offset) = (HeaderPeek::new(), Vec::new(), 0);
            while offset < HEADER_SEARCHED_BYTES_MAX {
                Form::AsItIs(offset).read(&body, &mut piece)?;
                if piece.is_empty() || peek.feed(&piece).is_some() {
                    break;
                }
                offset += piece.len() as u64;
                piece.clear();
            }
            Ok(peek.facts().clone())
        });
        read.await?
    }

    async fn survey(&self) -> io::Result<&Survey> {
        let read = || async {
            let body = self.body.clone();
            let read = blocking(move || seven_bit::survey(&mut Source(&body), body.len()));
            read.await?
        };
        self.survey.seven_bit.get_or_try_init(read).await
    }

    async fn short_lines(&self) -> io::Result<Option<&Conversion>> {
        // Most messages are small and need no thread to find that out.
        if self.body.in_memory().is_some_and(|bytes| !seven_bit::has_long_line(bytes)) {
            return Ok(None);
        }
        let read = || async {
            let (body, is_binary) = (self.body.clone(), self.mail.body == Body::Binary);
            blocking(move || seven_bit::shorten_lines(&mut Source(&body), body.len(), is_binary)).await?
        };
        Ok(self.survey.short_lines.get_or_try_init(read).await?.as_ref())
    }

    /// The size of a converted message, for SIZE (RFC 1870 section 5).
    async fn count(&self, mut converter: Converter) -> io::Result<u64> {
        let body = self.body.clone();
        let read = blocking(move || {
            let (mut piece, mut bytes) = (Vec::new(), 0);
            while converter.next(&mut Source(&body), &mut piece)? {
                bytes += piece.len() as u64;
                piece.clear();
            }
            Ok(bytes)
        });
        read.await?
    }
}

/// The field that archives such as piler read. It is ASCII, so that the copy needs no SMTPUTF8 (RFC 6533 section 3).
fn envelope_field(address: &str) -> String {
    let address = if address.is_ascii() { address.to_owned() } else { xtext::encode_unicode(address) };
    write::field("X-Envelope-To", &[address])
}

impl Content {
    /// The next piece, and what is left: `None` with the last piece, which may be empty. A small message is one piece.
    ///
    /// # Errors
    /// When the body cannot be read.
    pub async fn next(mut self, body: Arc<BodyReader>) -> io::Result<(Vec<u8>, Option<Content>)> {
        let blocks = body.in_memory().is_none();
        let read = move || {
            let mut piece = Vec::new();
            self.rest.read(&body, &mut piece)?;
            let is_last = piece.is_empty() || matches!(self.rest, Form::AsItIs(offset) if offset >= body.len());
            piece.splice(..0, std::mem::take(&mut self.top).into_bytes());
            Ok((piece, (!is_last).then_some(self)))
        };
        if blocks { blocking(read).await? } else { read() }
    }
}
