//! Stages the bodies that delivery writes itself: edited copies, redirected messages and new ones.

use super::shards::{Shards, try_blocking};
use crate::delivery::Message;
use crate::delivery::plan::{around_delivery_fields, leading_verdict};
use crate::limits::TRACE_FIELDS_BYTES_MAX;
use crate::recipients::Resolved;
use crate::scripts::Arrival;
use cluster::{Bodies, BodyHold, Cluster};
use mail_mailbox::reading::source::MessageSource;
use model::directory::view::Target;
use model::{BodyRef, MessageId};
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{fields, read_range};
use protocols_sieve::{Edited, Piece};
use protocols_smtp::received::return_path;
use protocols_smtp::{Mail, Reply};
use spam::Verdict;
use std::io;
use std::ops::Range;
use std::sync::Arc;

/// The octets of a message that is sent.
#[derive(Clone)]
pub enum Content {
    Written(Arc<Vec<u8>>),
    /// One that arrived, changed perhaps.
    Redirected {
        body: BodyRef,
        /// The fields of its lineage.
        lineage: String,
        edited: Option<Arc<Edited>>,
        /// Goes on top of an altered message, which then is neither signed nor sealed: a script could put any words under a
        /// colleague's name.
        received: String,
        /// Replaces the account's own verdict, which others must not see. Only mailboxes here get it.
        verdict: Option<Verdict>,
    },
}

impl Content {
    /// Stages it below `path`. Blocks.
    pub fn stage(&self, bodies: &Arc<Bodies>, path: &str) -> io::Result<BodyRef> {
        let mut staged = bodies.stage();
        staged.write(path.as_bytes())?;
        match self {
            Content::Written(octets) => staged.write(octets)?,
            Content::Redirected { body, lineage, edited, received, verdict } => {
                if let Some(verdict) = verdict.as_ref().filter(|_| !path.is_empty()) {
                    staged.write(verdict.field().as_bytes())?;
                }
                let own_verdict_bytes =
                    |below: &[u8]| verdict.as_ref().and(leading_verdict(below)).map_or(0, |(_, length)| length);
                staged.write(lineage.as_bytes())?;
                let source = MessageSource::of(bodies, body);
                match edited {
                    Some(edited) => {
                        if is_altered(edited, &source)? {
                            staged.write(received.as_bytes())?;
                        }
                        let (above, _, below) = around_delivery_fields(&edited.header);
                        staged.write(above)?;
                        staged.write(&below[own_verdict_bytes(below)..])?;
                        write_pieces(&edited.body, &source, &mut |piece| staged.write(piece))?;
                    }
                    None => {
                        let first = head(&source, TRACE_FIELDS_BYTES_MAX)?;
                        let (above, path, below) = around_delivery_fields(&first);
                        let begins = if above.is_empty() { (path.len() + own_verdict_bytes(below)) as u64 } else { 0 };
                        source.pieces(begins..body.size, &mut |piece| staged.write(piece))?;
                    }
                }
            }
        }
        staged.finish()
    }
}

/// Whether a script has changed more than `X-` fields. The warning of an unverified author decides about signing.
fn is_altered(edited: &Edited, source: &MessageSource<'_>) -> io::Result<bool> {
    fn visible(header: &[u8]) -> impl Iterator<Item = &[u8]> {
        let is_private = |name: &[u8]| name.get(..2).is_some_and(|start| start.eq_ignore_ascii_case(b"X-"));
        fields(header)
            .filter(move |field| !is_private(field.name) || field.is("X-Authentication-Warning"))
            .map(|field| field.whole)
    }
    let original = head(source, HEADER_SECTION_BYTES_MAX)?;
    let has_new_text = edited.body.iter().any(|piece| matches!(piece, Piece::New(_)));
    Ok(has_new_text || !visible(&edited.header).eq(visible(&original)))
}

/// Writes the text of a message that a script has changed.
fn write_pieces(
    pieces: &[Piece],
    source: &MessageSource<'_>,
    write: &mut dyn FnMut(&[u8]) -> io::Result<()>,
) -> io::Result<()> {
    pieces.iter().try_for_each(|piece| match piece {
        Piece::Original(range) => source.pieces(range.clone(), write),
        Piece::New(octets) => write(octets),
    })
}

/// The message as a script has changed it.
pub async fn edited(cluster: &Cluster, arrival: &Arrival, edited: &Arc<Edited>) -> Result<BodyRef, Reply> {
    let (bodies, body, edited) = (cluster.bodies(), arrival.body.clone(), Arc::clone(edited));
    try_blocking(move || {
        let mut staged = bodies.stage();
        let (above, path, below) = around_delivery_fields(&edited.header);
        for part in [path, above, below] {
            staged.write(part)?;
        }
        let source = MessageSource::of(&bodies, &body);
        write_pieces(&edited.body, &source, &mut |piece| staged.write(piece))?;
        staged.finish()
    })
    .await
}

/// A message that a script wrote, as its owner keeps it.
pub async fn written(cluster: &Cluster, content: Vec<u8>) -> Result<BodyRef, Reply> {
    let bodies = cluster.bodies();
    try_blocking(move || Content::Written(content.into()).stage(&bodies, "")).await
}

/// A small body as a staged file, so that an entry need not carry it.
pub async fn as_file(cluster: &Cluster, body: BodyRef) -> Result<BodyRef, Reply> {
    let Some(bytes) = body.inline else { return Ok(body) };
    let bodies = cluster.bodies();
    let stage = try_blocking(move || {
        let mut staged = bodies.stage();
        staged.write(&bytes)?;
        staged.finish_as_file()
    });
    Ok(BodyRef { hash: stage.await?, size: body.size, inline: None })
}

/// The message with a body for its local targets and one for the others, as far as it has such targets.
pub async fn stage(
    shards: &Shards,
    id: MessageId,
    mail: Mail,
    recipients: Vec<Resolved>,
    content: Content,
) -> Result<Message, Reply> {
    let (is_local, is_outside) = (leads(&recipients, false), leads(&recipients, true));
    let (bodies, path) = (shards.cluster.bodies(), return_path(mail.sender.as_ref()));
    let staged = try_blocking(move || {
        // RFC 5321 section 4.4: final delivery puts the reverse path on top.
        let local = is_local.then(|| content.stage(&bodies, &path)).transpose()?;
        Ok::<_, io::Error>((local, is_outside.then(|| content.stage(&bodies, "")).transpose()?))
    });

    let (local_body, outside_body) = staged.await?;
    recipients.iter().for_each(|to| to.trace_left_out(id));
    Ok(Message { id, accepted_at: shards.clock.now(), mail, recipients, local_body, outside_body, quarantine: None })
}

/// Whether any target is `outside`, or any is not.
pub fn leads(recipients: &[Resolved], outside: bool) -> bool {
    recipients.iter().flat_map(|to| &to.targets).any(|to| matches!(to, Target::Outside(_)) == outside)
}

/// A copy of `body` with `fields` in place of the bytes `replaced`. Blocks.
pub fn with_fields(bodies: &Arc<Bodies>, body: &BodyRef, replaced: Range<u64>, fields: &str) -> io::Result<BodyRef> {
    let source = MessageSource::of(bodies, body);
    let mut staged = bodies.stage();
    source.pieces(0..replaced.start, &mut |piece| staged.write(piece))?;
    staged.write(fields.as_bytes())?;
    source.pieces(replaced.end..body.size, &mut |piece| staged.write(piece))?;
    staged.finish()
}

/// At most `bytes_max` of the beginning of a message. Blocks.
pub fn head(mut source: &MessageSource<'_>, bytes_max: usize) -> io::Result<Vec<u8>> {
    let size = source.size();
    read_range(&mut source, 0..size, bytes_max)
}

/// [`head`] on a blocking thread.
pub async fn read_head(cluster: &Cluster, body: &BodyRef, bytes_max: usize) -> Result<Vec<u8>, Reply> {
    let bodies = cluster.bodies();
    let body = body.clone();
    try_blocking(move || head(&MessageSource::of(&bodies, &body), bytes_max)).await
}

/// Keeps the staged ones among `bodies` for later entries: an entry that is applied or rejected releases them.
pub fn hold<'a>(cluster: &Cluster, bodies: impl Iterator<Item = &'a BodyRef>) -> Option<BodyHold> {
    let staged = Vec::from_iter(bodies.filter(|body| body.inline.is_none()).map(|body| body.hash));
    (!staged.is_empty()).then(|| cluster.bodies().hold(&staged))
}
