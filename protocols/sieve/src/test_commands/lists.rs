//! `valid_ext_list` (RFC 6134 section 2.7).

use crate::compile::{Entry, Template};
use crate::extension::Extension;
use crate::run::{Halt, Run, Test, is_list};

pub(super) const VALID_LIST: Entry<dyn Test> = Entry {
    name: "valid_ext_list",
    needs: Some(Extension::ExternalLists),
    compile: |call| Ok(Box::new(ValidList { names: call.list("names of lists such as \":addrbook:default\"")? })),
};

#[derive(Debug)]
struct ValidList {
    names: Vec<Template>,
}

impl Test for ValidList {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        Ok(run.texts(&self.names)?.iter().all(|name| is_list(name)))
    }
}
