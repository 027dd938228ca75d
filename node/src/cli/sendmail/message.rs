//! Streams one message into the spool. It gets the repairs of SMTP's DATA and loses its Bcc fields. Only the header
//! section is held in memory, because with `-t` the envelope depends on it.

use super::addresses;
use super::status::{Fault, Status};
use mail_core::limits::MESSAGE_BYTES_MAX;
use node_server::spool::{Draft, Envelope, Spool};
use protocols_base::mime;
use protocols_smtp::server::{Event, Intake};

/// Dropping it leaves nothing in the spool.
pub struct Message<'a> {
    spool: &'a Spool,
    envelope: Envelope,
    reads_recipients: bool,
    intake: Intake,
    header: Vec<u8>,
    /// From the end of the header section on.
    draft: Option<Draft>,
    ends_in_line_end: bool,
}

impl<'a> Message<'a> {
    pub fn new(spool: &'a Spool, envelope: Envelope, reads_recipients: bool) -> Message<'a> {
        let intake = Intake::new(MESSAGE_BYTES_MAX);
        Message { spool, envelope, reads_recipients, intake, header: Vec::new(), draft: None, ends_in_line_end: true }
    }

    /// The next bytes, with any line ends and without dot-stuffing.
    pub fn push(&mut self, bytes: &[u8]) -> Result<(), Fault> {
        let Some(last) = bytes.last() else { return Ok(()) };
        self.ends_in_line_end = *last == b'\n';
        self.take(bytes.to_vec())
    }

    /// Returns the name in the spool, once the message is durable there.
    pub fn finish(mut self) -> Result<String, Fault> {
        if !self.ends_in_line_end {
            self.push(b"\n")?;
        }
        self.take(Vec::new())?;
        let draft = match self.draft.take() {
            Some(draft) => draft,
            None => self.begin()?,
        };
        draft.commit().map_err(Fault::of_spool)
    }

    /// No bytes are the end.
    fn take(&mut self, bytes: Vec<u8>) -> Result<(), Fault> {
        let events = self.intake.push(bytes);
        if let Some(reply) = self.intake.refusal() {
            return Err(Fault::new(Status::DataError, reply.text()));
        }
        for event in events {
            match event {
                Event::DataChunk(chunk) => match &mut self.draft {
                    Some(draft) => draft.write(&chunk).map_err(Fault::of_spool)?,
                    None => self.header.extend_from_slice(&chunk),
                },
                Event::HeaderEnd(_) if self.draft.is_none() => self.draft = Some(self.begin()?),
                _ => {}
            }
        }
        Ok(())
    }

    fn begin(&mut self) -> Result<Draft, Fault> {
        let (mut envelope, header) = (std::mem::take(&mut self.envelope), std::mem::take(&mut self.header));
        if self.reads_recipients {
            envelope.recipients.extend(addresses::of_header(&header)?);
        }
        envelope.recipients = addresses::without_repeats(envelope.recipients);
        if envelope.recipients.is_empty() {
            return Err(Fault::new(Status::Usage, "no recipient addresses found"));
        }
        let mut draft = self.spool.draft(&envelope).map_err(Fault::of_spool)?;
        for field in mime::fields(&header).filter(|field| !field.is("Bcc") && !field.is("Resent-Bcc")) {
            draft.write(field.whole).map_err(Fault::of_spool)?;
        }
        Ok(draft)
    }
}
