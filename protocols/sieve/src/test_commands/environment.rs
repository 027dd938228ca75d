//! `environment` (RFC 5183): where the script runs. Items that are not known here match nothing.

use crate::compile::{Entry, Template};
use crate::extension::Extension;
use crate::matching::Comparison;
use crate::run::{Halt, Run, Test};

pub(super) const ENVIRONMENT: Entry<dyn Test> = Entry {
    name: "environment",
    needs: Some(Extension::Environment),
    compile: |call| {
        let comparison = Comparison::of(call)?;
        Ok(Box::new(Environment { comparison, name: call.text("the name of an item")?, keys: comparison.keys(call)? }))
    },
};

#[derive(Debug)]
struct Environment {
    comparison: Comparison,
    name: Template,
    keys: Vec<Template>,
}

impl Test for Environment {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let host = &run.occasion.hostname;
        let value = match run.text(&self.name)?.to_ascii_lowercase().as_str() {
            "domain" => host.split_once('.').map_or(host.as_str(), |(_, domain)| domain),
            "host" => host,
            "location" => "MDA",
            "name" => "mailnode",
            "phase" => "during",
            "version" => env!("CARGO_PKG_VERSION"),
            _ => return Ok(false),
        };
        run.compare(&self.comparison, &[value], &self.keys)
    }
}
