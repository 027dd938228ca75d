//! `metadata`, `metadataexists`, `servermetadata` and `servermetadataexists` (RFC 5490): annotations that IMAP clients have made.

use super::mailbox::LOOKUP_WORK;
use crate::compile::{Call, Entry, Template};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::matching::Comparison;
use crate::run::{Halt, Run, Test};

pub(super) const METADATA: Entry<dyn Test> = Entry {
    name: "metadata",
    needs: Some(Extension::MailboxMetadata),
    compile: |call| {
        let comparison = Comparison::of(call)?;
        let mailbox = Some(call.text("the name of a mailbox")?);
        value(call, comparison, mailbox)
    },
};

pub(super) const SERVER_METADATA: Entry<dyn Test> = Entry {
    name: "servermetadata",
    needs: Some(Extension::ServerMetadata),
    compile: |call| {
        let comparison = Comparison::of(call)?;
        value(call, comparison, None)
    },
};

pub(super) const METADATA_EXISTS: Entry<dyn Test> = Entry {
    name: "metadataexists",
    needs: Some(Extension::MailboxMetadata),
    compile: |call| {
        let mailbox = Some(call.text("the name of a mailbox")?);
        Ok(Box::new(Exists { mailbox, names: call.list(NAMES)? }))
    },
};

pub(super) const SERVER_METADATA_EXISTS: Entry<dyn Test> = Entry {
    name: "servermetadataexists",
    needs: Some(Extension::ServerMetadata),
    compile: |call| Ok(Box::new(Exists { mailbox: None, names: call.list(NAMES)? })),
};

const NAMES: &str = "names of annotations such as \"/private/comment\"";

fn value(call: &mut Call<'_>, comparison: Comparison, mailbox: Option<Template>) -> Result<Box<dyn Test>, ScriptError> {
    let name = call.text("the name of an annotation such as \"/private/comment\"")?;
    Ok(Box::new(Value { mailbox, name, comparison, keys: comparison.keys(call)? }))
}

#[derive(Debug)]
struct Value {
    /// `None`: the account.
    mailbox: Option<Template>,
    name: Template,
    comparison: Comparison,
    keys: Vec<Template>,
}

#[derive(Debug)]
struct Exists {
    mailbox: Option<Template>,
    names: Vec<Template>,
}

fn look(run: &mut Run<'_>, mailbox: Option<&str>, name: &str) -> Result<Option<String>, Halt> {
    run.spend(LOOKUP_WORK)?;
    // RFC 5464 section 4: names are not case-sensitive.
    Ok(run.account.metadata(mailbox, &name.to_ascii_lowercase())?)
}

impl Test for Value {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let mailbox = self.mailbox.as_ref().map(|mailbox| run.text(mailbox)).transpose()?;
        let name = run.text(&self.name)?;
        let values: Vec<String> = look(run, mailbox.as_deref(), &name)?.into_iter().collect();
        run.compare(&self.comparison, &values, &self.keys)
    }
}

impl Test for Exists {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let mailbox = self.mailbox.as_ref().map(|mailbox| run.text(mailbox)).transpose()?;
        for name in run.texts(&self.names)? {
            if look(run, mailbox.as_deref(), &name)?.is_none() {
                return Ok(false);
            }
        }
        Ok(true)
    }
}
