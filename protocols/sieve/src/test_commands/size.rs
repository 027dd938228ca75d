//! `size` (RFC 5228 section 5.9).

use crate::compile::Entry;
use crate::error::ScriptError;
use crate::run::{Halt, Run, Test};

pub(super) const SIZE: Entry<dyn Test> = Entry {
    name: "size",
    needs: None,
    compile: |call| match call.one_of(&[("over", None, true), ("under", None, false)])? {
        Some(is_over) => Ok(Box::new(Size { is_over, limit: call.number("a number of bytes")? })),
        None => Err(ScriptError::new(call.at, "size needs :over or :under")),
    },
};

#[derive(Debug)]
struct Size {
    is_over: bool,
    limit: u64,
}

impl Test for Size {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let size = run.mail.size();
        Ok(if self.is_over { size > self.limit } else { size < self.limit })
    }
}
