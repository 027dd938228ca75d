//! `keep`, `fileinto` and `discard` (RFC 5228 section 4), with what extensions add: copies, flags and how a mailbox is found.

use super::flags::valid_flags;
use crate::compile::{Call, Effect, Entry, Template};
use crate::error::{ScriptError, quoted};
use crate::extension::Extension;
use crate::outcome::{Mailbox, Store};
use crate::run::{Command, Halt, Next, Run};
use model::mailbox::name::{canonical, check_new};

pub(super) const KEEP: Entry<dyn Command> = Entry {
    name: "keep",
    needs: None,
    compile: |call| {
        call.compiler.add_effect(call.at, Effect::Store(None));
        Ok(Box::new(Keep { flags: call.tagged_list("flags", Some(Extension::Flags))? }))
    },
};

pub(super) const FILE_INTO: Entry<dyn Command> = Entry {
    name: "fileinto",
    needs: Some(Extension::FileInto),
    compile: |call| {
        let is_copy = call.flag("copy", Some(Extension::Copy))?;
        let mut target = Target::of(call)?;
        let at = call.next_position();
        target.name = call.text("the name of a mailbox")?;
        if let Some(name) = target.name.as_constant() {
            check_name(name).map_err(|error| ScriptError::new(at, error))?;
        }
        target.check(call);
        call.compiler.add_effect(call.at, Effect::Store(target.name.as_constant().and_then(canonical)));
        Ok(Box::new(FileInto { is_copy, target }))
    },
};

pub(super) const DISCARD: Entry<dyn Command> = Entry {
    name: "discard",
    needs: None,
    compile: |call| {
        call.compiler.may_store_nothing = true;
        Ok(Box::new(Discard))
    },
};

#[derive(Debug)]
struct Keep {
    flags: Option<Vec<Template>>,
}

#[derive(Debug)]
struct FileInto {
    /// The implicit keep stays (RFC 3894 section 3).
    is_copy: bool,
    target: Target,
}

#[derive(Debug)]
struct Discard;

/// A mailbox and the flags for what goes there.
#[derive(Debug)]
pub(super) struct Target {
    name: Template,
    create: bool,
    special_use: Option<Template>,
    id: Option<Template>,
    flags: Option<Vec<Template>>,
}

impl Target {
    /// Takes the tags that tell how a mailbox is found. The name comes later.
    fn of(call: &mut Call<'_>) -> Result<Target, ScriptError> {
        let target = Target {
            name: Template::Constant(String::new()),
            create: call.flag("create", Some(Extension::Mailbox))?,
            special_use: call.tagged_text("specialuse", Some(Extension::SpecialUse))?,
            id: call.tagged_text("mailboxid", Some(Extension::MailboxId))?,
            flags: call.tagged_list("flags", Some(Extension::Flags))?,
        };
        // RFC 9042 section 4.2.
        if target.special_use.is_some() && target.id.is_some() {
            return Err(ScriptError::new(
                call.at,
                format!("{} cannot have both :specialuse and :mailboxid", call.name),
            ));
        }
        Ok(target)
    }

    /// Takes `:fcc` and the tags that go with it (RFC 8580 section 3).
    pub(super) fn of_copy(call: &mut Call<'_>) -> Result<Option<Target>, ScriptError> {
        let Some(name) = call.tagged_text("fcc", Some(Extension::FileCopy))? else { return Ok(None) };
        let target = Target { name, ..Target::of(call)? };
        target.check(call);
        Ok(Some(target))
    }

    fn check(&self, call: &mut Call<'_>) {
        if let Some(attribute) = &self.special_use {
            call.compiler.check_constant(call.at, attribute, check_special_use);
        }
        call.compiler.check_constant(call.at, &self.name, |name| match check_new(name) {
            Err(reason) if self.create => Err(format!("folder {} cannot be created: {reason}", quoted(name))),
            _ => check_name(name),
        });
    }

    fn mailbox(&self, run: &mut Run<'_>) -> Result<Mailbox, Halt> {
        let name = run.text(&self.name)?;
        check_name(&name).map_err(Halt::error)?;
        let mut text = |template: &Option<Template>| {
            template.as_ref().map(|template| run.text(template).map(|text| text.into_owned())).transpose()
        };
        let (special_use, id) = (text(&self.special_use)?, text(&self.id)?);
        Ok(Mailbox { name: name.into_owned(), create: self.create, special_use, id })
    }

    /// Where a copy of a new message goes. The flags are its own (RFC 8580 section 3.1.1).
    pub(super) fn store(&self, run: &mut Run<'_>) -> Result<Store, Halt> {
        let flags = self.flags.as_ref().map(|flags| valid_flags(run, flags)).transpose()?.unwrap_or_default();
        Ok(Store { mailbox: self.mailbox(run)?, flags, edited: None, origin: run.origin() })
    }
}

/// RFC 8579 section 4. The usual mistake is a single backslash, which a quoted string drops.
fn check_special_use(attribute: &str) -> Result<(), String> {
    match attribute.strip_prefix('\\') {
        Some(name) if !name.is_empty() && !name.contains([' ', '\\']) => Ok(()),
        _ => Err(format!(r#"{} is not a special use; write it like "\\Junk""#, quoted(attribute))),
    }
}

fn check_name(name: &str) -> Result<(), String> {
    match (canonical(name), check_new(name)) {
        (None, Err(reason)) => Err(format!("{} is not a valid mailbox name: {reason}", quoted(name))),
        _ => Ok(()),
    }
}

/// The flags of a message: those named, else those of the internal variable (RFC 5232 section 5).
fn flags_or_current(run: &mut Run<'_>, flags: &Option<Vec<Template>>) -> Result<Vec<String>, Halt> {
    match flags {
        Some(flags) => valid_flags(run, flags),
        None => Ok(run.flags.clone()),
    }
}

impl Command for Keep {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let flags = flags_or_current(run, &self.flags)?;
        run.store(Mailbox::named(&run.occasion.mailbox), flags)?;
        run.cancel_keep();
        Ok(Next::Command)
    }
}

impl Command for FileInto {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let (mailbox, flags) = (self.target.mailbox(run)?, flags_or_current(run, &self.target.flags)?);
        run.store(mailbox, flags)?;
        if !self.is_copy {
            run.cancel_keep();
        }
        Ok(Next::Command)
    }
}

impl Command for Discard {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        run.cancel_keep();
        Ok(Next::Command)
    }
}
