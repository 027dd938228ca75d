//! `include`, `return` and `global` (RFC 6609).

use crate::account::Library;
use crate::compile::Entry;
use crate::error::{ScriptError, quoted};
use crate::extension::Extension;
use crate::run::{Command, Halt, Next, Run};

pub(super) const INCLUDE: Entry<dyn Command> = Entry {
    name: "include",
    needs: Some(Extension::Include),
    compile: |call| {
        let libraries = [("personal", None, Library::Personal), ("global", None, Library::Global)];
        let library = call.one_of(&libraries)?.unwrap_or_default();
        let (once, is_optional) = (call.flag("once", None)?, call.flag("optional", None)?);
        let at = call.next_position();
        let name = call.constant("the name of a script")?;
        // RFC 5804 section 1.6.
        if name.is_empty()
            || name.chars().any(|character| character.is_control() || "\u{2028}\u{2029}".contains(character))
        {
            return Err(ScriptError::new(at, format!("{} is not a valid script name", quoted(&name))));
        }
        call.compiler.may_store_nothing = true;
        match library {
            Library::Personal => call.compiler.reach.includes.push(name.clone()),
            Library::Global => call.compiler.reach.global_includes.push(name.clone()),
        }
        Ok(Box::new(Include { library, once, is_optional, name }))
    },
};

pub(super) const RETURN: Entry<dyn Command> =
    Entry { name: "return", needs: Some(Extension::Include), compile: |_| Ok(Box::new(Return)) };

pub(super) const GLOBAL: Entry<dyn Command> = Entry {
    name: "global",
    needs: Some(Extension::Include),
    compile: |call| {
        call.compiler.need(Extension::Variables, call.at, "global")?;
        let at = call.next_position();
        for name in call.constants("names of variables")? {
            call.compiler.declare_global(&name, at)?;
        }
        Ok(Box::new(Global))
    },
};

#[derive(Debug)]
struct Include {
    library: Library,
    once: bool,
    is_optional: bool,
    name: String,
}

#[derive(Debug)]
struct Return;

/// The compiler has done all there is to do.
#[derive(Debug)]
struct Global;

impl Command for Include {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        run.include((self.library, &self.name), self.once, self.is_optional)
    }
}

impl Command for Return {
    fn run(&self, _: &mut Run<'_>) -> Result<Next, Halt> {
        Ok(Next::Caller)
    }
}

impl Command for Global {
    fn run(&self, _: &mut Run<'_>) -> Result<Next, Halt> {
        Ok(Next::Command)
    }
}
