//! `hasflag` (RFC 5232 section 4).

use crate::commands::flags_of;
use crate::compile::{Entry, Template, Variable};
use crate::extension::Extension;
use crate::matching::Comparison;
use crate::run::{Halt, Run, Test};
use std::borrow::Cow;

pub(super) const HAS_FLAG: Entry<dyn Test> = Entry {
    name: "hasflag",
    needs: Some(Extension::Flags),
    compile: |call| {
        let comparison = Comparison::of(call)?;
        let mut variables = Vec::new();
        if call.left() > 1 {
            let at = call.next_position();
            call.compiler.need(Extension::Variables, at, "the name of a variable")?;
            for name in call.constants("names of variables")? {
                variables.push(call.compiler.variable(&name, at)?);
            }
        }
        Ok(Box::new(HasFlag { comparison, variables, keys: comparison.keys(call)? }))
    },
};

#[derive(Debug)]
struct HasFlag {
    comparison: Comparison,
    /// None: the internal variable.
    variables: Vec<Variable>,
    keys: Vec<Template>,
}

impl Test for HasFlag {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let flags = match self.variables.as_slice() {
            [] => run.flags.clone(),
            // The flags of several variables are counted together.
            variables => variables.iter().flat_map(|variable| flags_of([run.variable(variable)])).collect(),
        };
        // RFC 5232 section 2: a string may hold several flags.
        let keys = run.texts(&self.keys)?;
        let keys: Vec<Cow<'_, str>> = keys.iter().flat_map(|key| key.split_whitespace()).map(Cow::Borrowed).collect();
        run.compare_texts(&self.comparison, &flags, &keys)
    }
}
