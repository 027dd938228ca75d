//! `reject` and `ereject` (RFC 5429).

use crate::sieve::compile::{Entry, Template};
use crate::sieve::extension::Extension;
use crate::sieve::outcome::Rejection;
use crate::sieve::run::{Command, Halt, Next, Run};

pub(super) const REJECT: Entry<dyn Command> = Entry {
    name: "reject",
    needs: Some(Extension::Reject),
    compile: |call| Ok(Box::new(Reject { reason: call.text("a reason")?, is_extended: false })),
};

pub(super) const EXTENDED_REJECT: Entry<dyn Command> = Entry {
    name: "ereject",
    needs: Some(Extension::ExtendedReject),
    compile: |call| Ok(Box::new(Reject { reason: call.text("a reason")?, is_extended: true })),
};

#[derive(Debug)]
struct Reject {
    reason: Template,
    is_extended: bool,
}

impl Command for Reject {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let reason = run.text(&self.reason)?.into_owned();
        run.reject(Rejection { reason, is_extended: self.is_extended })?;
        run.cancel_keep();
        Ok(Next::Command)
    }
}
