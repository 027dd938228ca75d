//! `valid_notify_method` and `notify_method_capability` (RFC 5435 sections 4 and 5).

use crate::commands::check_method;
use crate::compile::{Entry, Template};
use crate::extension::Extension;
use crate::matching::Comparison;
use crate::run::{Halt, Run, Test};

pub(super) const VALID_METHOD: Entry<dyn Test> = Entry {
    name: "valid_notify_method",
    needs: Some(Extension::Notify),
    compile: |call| Ok(Box::new(ValidMethod { methods: call.list("addresses such as \"mailto:ann@example.org\"")? })),
};

pub(super) const CAPABILITY: Entry<dyn Test> = Entry {
    name: "notify_method_capability",
    needs: Some(Extension::Notify),
    compile: |call| {
        let comparison = Comparison::of(call)?;
        let method = call.text("an address such as \"mailto:ann@example.org\"")?;
        let name = call.text("the name of a capability")?;
        Ok(Box::new(Capability { comparison, method, name, keys: comparison.keys(call)? }))
    },
};

#[derive(Debug)]
struct ValidMethod {
    methods: Vec<Template>,
}

#[derive(Debug)]
struct Capability {
    comparison: Comparison,
    method: Template,
    name: Template,
    keys: Vec<Template>,
}

impl Test for ValidMethod {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        Ok(run.texts(&self.methods)?.iter().all(|method| check_method(method).is_ok()))
    }
}

impl Test for Capability {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let method = run.text(&self.method)?;
        let is_mail = method.get(..7).is_some_and(|scheme| scheme.eq_ignore_ascii_case("mailto:"));
        let value = match run.text(&self.name)?.to_ascii_lowercase().as_str() {
            // RFC 5436 section 2.2: nobody can tell.
            "online" if check_method(&method).is_ok() => "maybe",
            // RFC 8580 section 6.1: the scheme is enough.
            "fcc" if is_mail => "yes",
            _ => return Ok(false),
        };
        run.compare(&self.comparison, &[value], &self.keys)
    }
}
