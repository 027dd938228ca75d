//! `ihave` (RFC 5463 section 4).

use crate::compile::Entry;
use crate::extension::{Extension, Extensions};
use crate::run::{Halt, Run, Test};

pub(super) const IHAVE: Entry<dyn Test> = Entry {
    name: "ihave",
    needs: Some(Extension::Ihave),
    compile: |call| {
        let names = call.constants("names of extensions")?;
        Ok(Box::new(Ihave(call.compiler.note_tested(&names))))
    },
};

/// The extensions asked for, if this server has all of them.
#[derive(Debug)]
struct Ihave(Option<Extensions>);

impl Test for Ihave {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        self.0.into_iter().for_each(|extensions| run.enable(extensions));
        Ok(self.0.is_some())
    }
}
