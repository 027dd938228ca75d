//! `string` (RFC 5229 section 5).

use crate::compile::{Entry, Template};
use crate::extension::Extension;
use crate::matching::Comparison;
use crate::run::{Halt, Run, Test};

pub(super) const STRING: Entry<dyn Test> = Entry {
    name: "string",
    needs: Some(Extension::Variables),
    compile: |call| {
        let comparison = Comparison::of(call)?;
        Ok(Box::new(Strings { comparison, values: call.list("strings")?, keys: comparison.keys(call)? }))
    },
};

#[derive(Debug)]
struct Strings {
    comparison: Comparison,
    values: Vec<Template>,
    keys: Vec<Template>,
}

impl Test for Strings {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let mut values = run.texts(&self.values)?;
        if self.comparison.is_count() {
            values.retain(|value| !value.is_empty());
        }
        run.compare(&self.comparison, &values, &self.keys)
    }
}
