//! What `ihave` changes (RFC 5463 section 4): an extension may be used behind a successful test for it, and what this server does not
//! have is an error only when the script reaches it.

use super::Compiler;
use crate::compile::{BoxedCommand, BoxedTest};
use crate::error::ScriptError;
use crate::extension::{Extension, Extensions};
use crate::run::{Command, Halt, Next, Run, Test};

/// A command or test that uses extensions which `ihave` must have found before.
#[derive(Debug)]
struct Guarded<T> {
    needs: Extensions,
    inner: T,
}

/// One that this server does not have.
#[derive(Debug)]
struct Missing(String);

/// Commands and tests alike.
pub(super) trait Postponed: Sized {
    fn guarded(self, needs: Extensions) -> Self;
    fn missing(text: String) -> Self;
}

impl Compiler {
    /// Compiles a command or test, and postpones what `ihave` postpones.
    pub(super) fn guarded<T: Postponed>(
        &mut self,
        compile: impl FnOnce(&mut Self) -> Result<T, ScriptError>,
    ) -> Result<T, ScriptError> {
        let around = std::mem::take(&mut self.relied_on);
        let compiled = compile(self);
        let relied_on = std::mem::replace(&mut self.relied_on, around);
        match compiled {
            Err(error) if error.is_missing && self.required.has(Extension::Ihave) => Ok(T::missing(error.text)),
            Ok(compiled) if !relied_on.is_empty() => Ok(compiled.guarded(relied_on)),
            compiled => compiled,
        }
    }

    /// Notes extensions that a test asks for; `None` when one is not there.
    pub(crate) fn note_tested(&mut self, names: &[String]) -> Option<Extensions> {
        let mut found = Extensions::default();
        for name in names {
            let extension = Extension::named(name)?;
            if extension.changes_grammar() && !self.required.has(extension) {
                return None;
            }
            found.add(extension);
        }
        self.tested.join(found);
        Some(found)
    }
}

fn check(needs: Extensions, run: &Run<'_>) -> Result<(), Halt> {
    match needs.first_without(run.extensions()) {
        None => Ok(()),
        Some(name) => Err(Halt::error(format!("the extension {name} is used without an ihave test"))),
    }
}

impl Postponed for BoxedCommand {
    fn guarded(self, needs: Extensions) -> Self {
        Box::new(Guarded { needs, inner: self })
    }

    fn missing(text: String) -> Self {
        Box::new(Missing(text))
    }
}

impl Postponed for BoxedTest {
    fn guarded(self, needs: Extensions) -> Self {
        Box::new(Guarded { needs, inner: self })
    }

    fn missing(text: String) -> Self {
        Box::new(Missing(text))
    }
}

impl Command for Guarded<BoxedCommand> {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        check(self.needs, run)?;
        self.inner.run(run)
    }
}

impl Test for Guarded<BoxedTest> {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        check(self.needs, run)?;
        self.inner.holds(run)
    }
}

impl Command for Missing {
    fn run(&self, _: &mut Run<'_>) -> Result<Next, Halt> {
        Err(Halt::error(&*self.0))
    }
}

impl Test for Missing {
    fn holds(&self, _: &mut Run<'_>) -> Result<bool, Halt> {
        Err(Halt::error(&*self.0))
    }
}
