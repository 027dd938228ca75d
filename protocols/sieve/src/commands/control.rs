//! `if`, `elsif`, `else` and `stop` (RFC 5228 section 3), and `error` (RFC 5463 section 5).

use crate::compile::{Block, BoxedTest, Entry, Template};
use crate::extension::Extension;
use crate::run::{Command, Halt, Next, Run};

pub(super) const STOP: Entry<dyn Command> = Entry { name: "stop", needs: None, compile: |_| Ok(Box::new(Stop)) };

pub(super) const ERROR: Entry<dyn Command> = Entry {
    name: "error",
    needs: Some(Extension::Ihave),
    compile: |call| Ok(Box::new(Error { text: call.text("a text string")? })),
};

/// Branches of which the first one whose test is true is run.
#[derive(Debug, Default)]
pub(crate) struct Conditional(Vec<Branch>);

#[derive(Debug)]
struct Branch {
    line: u32,
    /// `None`: `else`.
    test: Option<BoxedTest>,
    block: Block,
}

#[derive(Debug)]
struct Stop;

#[derive(Debug)]
struct Error {
    text: Template,
}

impl Conditional {
    /// Adds a branch; `else` has no test.
    pub(crate) fn add(&mut self, line: u32, test: Option<BoxedTest>, block: Block) {
        self.0.push(Branch { line, test, block });
    }

    /// Whether no branch can follow.
    pub(crate) fn is_complete(&self) -> bool {
        self.0.last().is_some_and(|branch| branch.test.is_none())
    }
}

impl Command for Conditional {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        for branch in &self.0 {
            run.at_line(branch.line);
            if let Some(test) = &branch.test
                && !run.holds(&**test)?
            {
                run.note("false");
                continue;
            }
            run.note(if branch.test.is_some() { "true" } else { "else" });
            return run.branch(&branch.block);
        }
        Ok(Next::Command)
    }
}

impl Command for Stop {
    fn run(&self, _: &mut Run<'_>) -> Result<Next, Halt> {
        Ok(Next::End)
    }
}

impl Command for Error {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        Err(Halt::error(run.text(&self.text)?))
    }
}
