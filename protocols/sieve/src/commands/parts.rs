//! `foreverypart`, `break` and `extracttext` (RFC 5703).

use super::set::{Modifier, modifiers};
use crate::compile::{Block, Entry, Variable};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::limits::sieve::{BODY_BYTES_MAX, VARIABLE_BYTES_MAX};
use crate::run::{Command, Halt, Next, Run};
use crate::test_commands::{descendants, is_markup};
use protocols_base::mime::{Structure, part_text, visible_text};
use std::sync::Arc;

pub(super) const FOR_EVERY_PART: Entry<dyn Command> = Entry {
    name: "foreverypart",
    needs: Some(Extension::ForEveryPart),
    compile: |call| {
        let name = call.tagged_constant("name", None)?;
        call.compiler.loops.push(name.clone());
        let block = call.block();
        call.compiler.loops.pop();
        Ok(Box::new(ForEveryPart { name, block: block? }))
    },
};

pub(super) const BREAK: Entry<dyn Command> = Entry {
    name: "break",
    needs: Some(Extension::ForEveryPart),
    compile: |call| {
        let name = call.tagged_constant("name", None)?;
        let loops = &call.compiler.loops;
        let is_inside = if name.is_some() { loops.contains(&name) } else { !loops.is_empty() };
        if !is_inside {
            return Err(ScriptError::new(call.at, "break is only allowed inside a matching loop"));
        }
        Ok(Box::new(Break { name }))
    },
};

pub(super) const EXTRACT_TEXT: Entry<dyn Command> = Entry {
    name: "extracttext",
    needs: Some(Extension::ExtractText),
    compile: |call| {
        call.compiler.need(Extension::Variables, call.at, "extracttext")?;
        let modifiers = modifiers(call)?;
        let first = call.tagged_number("first", None)?;
        let at = call.next_position();
        let name = call.constant("the name of a variable")?;
        // RFC 5703 section 7 wants this to be found early.
        if call.compiler.loops.is_empty() {
            return Err(ScriptError::new(call.at, "extracttext is only allowed inside foreverypart"));
        }
        let variable = call.compiler.variable_to_set(&name, at)?;
        Ok(Box::new(ExtractText { modifiers, first, variable }))
    },
};

#[derive(Debug)]
struct ForEveryPart {
    name: Option<String>,
    block: Block,
}

#[derive(Debug)]
struct Break {
    name: Option<String>,
}

#[derive(Debug)]
struct ExtractText {
    modifiers: Vec<Modifier>,
    /// Characters at most.
    first: Option<u64>,
    variable: Variable,
}

impl ForEveryPart {
    /// Goes through the parts of the part that the loop `around` is at (RFC 5703 section 3), or of the message.
    fn run_in(&self, run: &mut Run<'_>, around: Option<usize>) -> Result<Next, Halt> {
        let list = |structure: &Structure| match around {
            Some(part) => descendants(structure, part).split_off(1),
            None => descendants(structure, 0),
        };
        let (mut structure, enclosures) = (run.mail.structure()?, run.mail.enclosures());
        let (mut parts, mut at) = (list(&structure), 0);
        while let Some(part) = parts.get(at).copied() {
            run.part = Some(part);
            match self.block.run(run)? {
                Next::Command => {}
                // Without a name it is this loop.
                Next::BehindLoop(name) if name.is_none() || name == self.name => break,
                elsewhere => return Ok(elsewhere),
            }
            if run.mail.enclosures() > enclosures {
                break;
            }
            let now = run.mail.structure()?;
            at += 1;
            if !Arc::ptr_eq(&now, &structure) {
                // Section 5: the loop goes on behind what was replaced. As many parts follow as before.
                let behind = parts.len().saturating_sub(at - 1 + descendants(&structure, part).len());
                parts = list(&now);
                (at, structure) = (parts.len().saturating_sub(behind), now);
            }
        }
        Ok(Next::Command)
    }
}

impl Command for ForEveryPart {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let around = run.part;
        let enclosures = run.mail.enclosures();
        let next = self.run_in(run, around);
        run.part = around.filter(|_| run.mail.enclosures() == enclosures);
        next
    }
}

impl Command for Break {
    fn run(&self, _: &mut Run<'_>) -> Result<Next, Halt> {
        Ok(Next::BehindLoop(self.name.clone()))
    }
}

impl Command for ExtractText {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let structure = run.mail.structure()?;
        let part = run.part.and_then(|part| structure.parts.get(part)).filter(|part| part.is_text() || is_markup(part));
        let mut text = match part {
            // Style sheets may fill more than a variable before the first word.
            Some(part) if is_markup(part) => {
                let markup = part_text(part, run.mail.source(), BODY_BYTES_MAX)?.text;
                run.spend(markup.len() * 4)?;
                visible_text(&markup).trim().replace('\n', "\r\n")
            }
            Some(part) => part_text(part, run.mail.source(), VARIABLE_BYTES_MAX)?.text.replace('\n', "\r\n"),
            None => String::new(),
        };
        run.spend(text.len() * (self.modifiers.len() + 1))?;
        if let Some(first) = self.first.and_then(|first| usize::try_from(first).ok()) {
            text = text.chars().take(first).collect();
        }
        let text = self.modifiers.iter().fold(text, |text, modifier| modifier.apply(&text));
        run.set_variable(&self.variable, text)?;
        Ok(Next::Command)
    }
}
