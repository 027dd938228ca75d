//! Follows the steps of a blob id into a body: through parts, transfer encodings and containers.

use super::blob::Source;
use super::ids::UNPACKED;
use super::store::Store;
use crate::unpack::{View, unpack};
use protocols_base::mime::{Digest, TransferEncoding};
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
        mut digest: Option<Digest>,
        steps: &[u32],
    ) -> io::Result<Option<(View, TransferEncoding)>> {
        let (mut view, mut encoding) = (View::body(self.size), TransferEncoding::Identity);
        for step in steps {
            let (body, known) = (&mut *store.bytes(self.hash, self.size)?, digest.take());
            let message = view.decoded(body, encoding)?;
            (view, encoding) = if *step == UNPACKED {
                (unpack(message, body, &self.hash.0)?, TransferEncoding::Identity)
            } else {
                let structure = known.map_or_else(|| message.digest(body), Ok)?.structure;
                let Some(part) = structure.part(*step) else { return Ok(None) };
                let encoding = Some(part.transfer_encoding()).filter(|it| *it != TransferEncoding::Unknown);
                (message.slice(part.body.clone()), encoding.unwrap_or(TransferEncoding::Identity))
            };
        }
        Ok(Some((view, encoding)))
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
