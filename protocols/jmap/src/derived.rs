//! Follows the steps of a blob id into a body: through parts, transfer encodings and containers.

use super::blob::Source;
use super::ids::UNPACKED;
use super::store::Store;
use crate::unpack::{View, unpack};
use model::BodyHash;
use protocols_base::mime::{Digest, ReadAt, Structure, TransferEncoding};
use std::sync::OnceLock;
use std::{fmt, io};

/// The bytes of a blob that is no range of its body, such as a file in winmail.dat.
#[derive(Clone)]
pub struct Derived {
    steps: Vec<u32>,
    /// A cache: the steps determine it.
    view: OnceLock<View>,
}

impl PartialEq for Derived {
    fn eq(&self, other: &Derived) -> bool {
        self.steps == other.steps
    }
}

impl Eq for Derived {}

impl fmt::Debug for Derived {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.steps.fmt(out)
    }
}

/// Finds parts of one body. It keeps the path to the last one, so that its siblings need no parsing.
pub struct Walker {
    hash: BodyHash,
    /// The whole body, then what each step led to.
    path: Vec<Level>,
}

struct Level {
    step: u32,
    view: View,
    encoding: TransferEncoding,
    /// The decoded bytes with their structure, once a part of them was needed.
    message: Option<(View, Structure)>,
}

impl Walker {
    /// For a body whose digest may be known.
    pub fn new(hash: BodyHash, size: u64, digest: Option<Digest>) -> Walker {
        let message = digest.map(|digest| (View::body(size), digest.structure));
        Walker {
            hash,
            path: vec![Level { step: 0, view: View::body(size), encoding: TransferEncoding::Identity, message }],
        }
    }

    /// The encoded bytes at the steps of a blob id; `None` when there is no such part.
    ///
    /// # Errors
    /// When the body cannot be read.
    pub fn find(&mut self, body: &mut dyn ReadAt, steps: &[u32]) -> io::Result<Option<(View, TransferEncoding)>> {
        let shared = self.path[1..].iter().zip(steps).take_while(|(level, step)| level.step == **step).count();
        self.path.truncate(shared + 1);
        for (depth, step) in steps.iter().enumerate().skip(shared) {
            let Some(level) = self.path[depth].child(body, &self.hash, *step)? else { return Ok(None) };
            self.path.push(level);
        }
        Ok(self.path.last().map(|level| (level.view.clone(), level.encoding)))
    }
}

impl Level {
    fn child(&mut self, body: &mut dyn ReadAt, hash: &BodyHash, step: u32) -> io::Result<Option<Level>> {
        let level = |view, encoding| Level { step, view, encoding, message: None };
        if step == UNPACKED {
            let container = self.view.clone().decoded(body, self.encoding)?;
            return Ok(Some(level(unpack(container, body, &hash.0)?, TransferEncoding::Identity)));
        }
        if self.message.is_none() {
            let message = self.view.clone().decoded(body, self.encoding)?;
            let structure = message.digest(body)?.structure;
            self.message = Some((message, structure));
        }
        Ok(self.message.as_ref().and_then(|(message, structure)| {
            let part = structure.part(step)?;
            let encoding = Some(part.transfer_encoding()).filter(|it| *it != TransferEncoding::Unknown);
            Some(level(message.slice(part.body.clone()), encoding.unwrap_or(TransferEncoding::Identity)))
        }))
    }
}

impl Source {
    /// The blob at `steps` within this whole body, whose digest may be known.
    pub(super) fn follow(self, store: &dyn Store, digest: Option<Digest>, steps: &[u32]) -> io::Result<Option<Source>> {
        Ok(self.walk(store, digest, steps)?.map(|(view, encoding)| match view.range_in_body() {
            Some(range) => Source { range, encoding, ..self },
            None => {
                let range = 0..view.length();
                Source { range, encoding, derived: Some(Derived { steps: steps.to_vec(), view: view.into() }), ..self }
            }
        }))
    }

    fn walk(
        &self,
        store: &dyn Store,
        digest: Option<Digest>,
        steps: &[u32],
    ) -> io::Result<Option<(View, TransferEncoding)>> {
        if steps.is_empty() {
            return Ok(Some((View::body(self.size), TransferEncoding::Identity)));
        }
        Walker::new(self.hash, self.size, digest).find(&mut *store.bytes(self.hash, self.size)?, steps)
    }

    /// What `range` is a range of.
    ///
    /// # Errors
    /// As [`Store::bytes`].
    pub fn view(&self, store: &dyn Store) -> io::Result<View> {
        let Some(Derived { steps, view }) = &self.derived else { return Ok(View::body(self.size)) };
        if let Some(view) = view.get() {
            return Ok(view.clone());
        }
        let (found, _) = self.walk(store, None, steps)?.ok_or(io::ErrorKind::NotFound)?;
        Ok(view.get_or_init(|| found).clone())
    }

    /// Frees the view until the blob is read: it may take megabytes, and one request can name thousands of blobs.
    pub(super) fn parked(mut self) -> Source {
        self.derived.iter_mut().for_each(|derived| derived.view = OnceLock::new());
        self
    }
}
