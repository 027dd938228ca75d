//! Work without its type.
//!
//! There are some eighty kinds of work. If routing, retrying and streaming were generic, each kind would get its own
//! copy of them, which makes megabytes of code. So a kind is wrapped in [`AnyWork`] at the door, and only encoding,
//! decoding and `run` are compiled for each kind.

use super::answers::{AnyAnswer, AnyOut, Running};
use super::work::Sent;
use super::{Out, Work};
use bytes::Bytes;
use futures::FutureExt;
use model::{ReadError, codec};
use serde::{Deserialize, Serialize};

/// What a node tells a delegate along with the work.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Terms {
    /// The delegate refuses if it has no full-text index.
    pub needs_index: bool,
    /// A node has waited for a leader in vain, so the delegate only looks whether it knows one (I10).
    pub has_waited: bool,
}

/// [`Work`] of any kind, with the context in which it would run on this node. It takes only answers of its own kind.
pub(super) trait AnyWork: Send + Sync {
    fn kind(&self) -> &'static str;
    fn searches_text(&self) -> bool;
    fn is_repeatable(&self) -> bool;
    fn is_progress(&self, answer: &AnyAnswer) -> bool;
    fn advance(&mut self, answer: &AnyAnswer);

    /// The request for a delegate.
    fn encode(&self, terms: Terms) -> Bytes;
    fn decode_answer(&self, encoded: &[u8]) -> Result<Sent<AnyAnswer>, ReadError>;

    fn run(self: Box<Self>, out: AnyOut) -> Running;
}

/// Work that can be tried while a copy of it stays behind.
pub(super) trait ResumableWork: AnyWork {
    fn copy(&self) -> Box<dyn AnyWork>;
}

/// Work with its context: the one implementation of [`AnyWork`].
#[derive(Clone)]
pub(super) struct Bound<W: Work> {
    work: W,
    context: W::Context,
}

impl<W: Work> Bound<W> {
    pub fn boxed(work: W, context: &W::Context) -> Box<Self> {
        Box::new(Bound { work, context: context.clone() })
    }
}

impl<W: Work> AnyWork for Bound<W> {
    fn kind(&self) -> &'static str {
        W::KIND
    }

    fn searches_text(&self) -> bool {
        self.work.searches_text()
    }

    fn is_repeatable(&self) -> bool {
        self.work.is_repeatable()
    }

    fn is_progress(&self, answer: &AnyAnswer) -> bool {
        answer.downcast_ref().is_some_and(W::is_progress)
    }

    fn advance(&mut self, answer: &AnyAnswer) {
        if let Some(answer) = answer.downcast_ref() {
            self.work.advance(answer);
        }
    }

    fn encode(&self, terms: Terms) -> Bytes {
        codec::encode(&(terms, &self.work)).into()
    }

    fn decode_answer(&self, encoded: &[u8]) -> Result<Sent<AnyAnswer>, ReadError> {
        Ok(match codec::decode::<Sent<W::Answer>>(encoded)? {
            Sent::Answer(answer) => Sent::Answer(Box::new(answer)),
            Sent::Failed(error) => Sent::Failed(error),
            Sent::TooLarge => Sent::TooLarge,
        })
    }

    fn run(self: Box<Self>, out: AnyOut) -> Running {
        self.work.run(self.context, Out::typed(out)).boxed()
    }
}

impl<W: Work + Clone> ResumableWork for Bound<W> {
    fn copy(&self) -> Box<dyn AnyWork> {
        Box::new(self.clone())
    }
}
