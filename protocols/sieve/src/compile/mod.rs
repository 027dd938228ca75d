//! From the syntax tree to a program: every command and test is looked up in its registry, takes its arguments, and what it needs of
//! `require` is checked. Errors are gathered, so that an author sees all of them at once.

mod call;
mod certain;
mod ihave;
mod template;

pub(super) use call::Call;
pub(super) use certain::Effect;
pub(super) use template::{Piece, Template, Variable, is_identifier};

use super::commands::{self, Conditional};
use super::error::{Position, ScriptError, quoted};
use super::extension::{Extension, Extensions, extensions};
use super::run::{Command, Test};
use super::syntax::{self, Node};
use super::test_commands;
use crate::limits::sieve::{ERRORS_MAX, REGEXES_MAX, SCRIPT_BYTES_MAX, VARIABLE_NAME_BYTES_MAX, VARIABLES_MAX};
use protocols_base::address::Address;
use std::collections::BTreeSet;

pub(super) type BoxedCommand = Box<dyn Command>;
pub(super) type BoxedTest = Box<dyn Test>;

/// One command or test of the language: its name, the extension it belongs to, and how its arguments are read.
pub(super) struct Entry<T: ?Sized + 'static> {
    pub(super) name: &'static str,
    pub(super) needs: Option<Extension>,
    pub(super) compile: fn(&mut Call<'_>) -> Result<Box<T>, ScriptError>,
}

/// A script that can be run.
#[derive(Debug)]
pub struct Script {
    pub(super) block: Block,
    /// What `require` names.
    pub(super) extensions: Extensions,
    may_store_nothing: bool,
    reach: Reach,
    warnings: Vec<ScriptError>,
}

/// Whom the `redirect` and `notify` commands of a script name, in whatever branch.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reach {
    /// The constant recipients, in the order of the script.
    pub addresses: Vec<Address>,
    /// Whether a recipient comes from a variable or a list.
    pub has_computed: bool,
    /// The personal scripts that it includes, which may name more.
    pub includes: Vec<String>,
    /// The global scripts that it includes.
    pub global_includes: Vec<String>,
    /// Whether it has a `redirect`.
    pub has_redirect: bool,
}

impl Script {
    /// Whether it requires `spamtest` or `spamtestplus` (RFC 5235).
    pub fn tests_for_spam(&self) -> bool {
        self.extensions.has(Extension::SpamTest)
    }

    /// Whether it has a `redirect`, `discard` or `reject`, or an `include`, whose script may have one.
    pub fn may_store_nothing(&self) -> bool {
        self.may_store_nothing
    }

    /// Whom it may send mail to, other than the sender.
    pub fn reach(&self) -> &Reach {
        &self.reach
    }

    /// Actions that fail for every message that reaches them, in the order of the script. Only [`compile_new`] looks
    /// for them.
    pub fn warnings(&self) -> Vec<String> {
        self.warnings.iter().map(ToString::to_string).collect()
    }
}

/// Commands that are carried out one after the other.
#[derive(Debug, Default)]
pub(super) struct Block(pub(super) Vec<Step>);

#[derive(Debug)]
pub(super) struct Step {
    pub(super) line: u32,
    pub(super) command: BoxedCommand,
}

/// Compiles a stored script.
///
/// # Errors
/// What is wrong with it, in the order of the script, and at least one error.
pub fn compile(source: &[u8]) -> Result<Script, Vec<ScriptError>> {
    compile_with(Compiler::default(), source)
}

/// Compiles a script that is about to be stored, with its [`Script::warnings`].
///
/// # Errors
/// As [`compile`], and constant arguments that fail whenever they are reached.
pub fn compile_new(source: &[u8], redirects_max: usize) -> Result<Script, Vec<ScriptError>> {
    compile_with(Compiler { is_strict: true, redirects_max, ..Compiler::default() }, source)
}

fn compile_with(mut compiler: Compiler, source: &[u8]) -> Result<Script, Vec<ScriptError>> {
    let source = readable(source).map_err(|error| vec![error])?;
    // In a script without LF, CR ends the lines; otherwise its first comment would hide the rest.
    let converted = (!source.contains('\n')).then(|| source.replace('\r', "\n"));
    let source = converted.as_deref().unwrap_or(source);
    let block = match syntax::parse(source) {
        Ok(nodes) => compiler.program(nodes),
        Err(error) => {
            compiler.report(error);
            Block::default()
        }
    };
    if compiler.errors.is_empty() {
        let Compiler { required, may_store_nothing, reach, mut warnings, .. } = compiler;
        warnings.iter_mut().for_each(|warning| count_characters(source, &mut warning.at));
        return Ok(Script { block, extensions: required, may_store_nothing, reach, warnings });
    }
    compiler.errors.sort_by_key(|error| error.at);
    compiler.errors.iter_mut().for_each(|error| count_characters(source, &mut error.at));
    Err(compiler.errors)
}

/// The script as text: bounded, in UTF-8 and without NUL (RFC 5228 section 2.1).
fn readable(source: &[u8]) -> Result<&str, ScriptError> {
    let start = Position { line: 1, column: 1 };
    if source.len() > SCRIPT_BYTES_MAX {
        return Err(ScriptError::new(start, format!("a script is limited to {SCRIPT_BYTES_MAX} bytes")));
    }
    let source = source.strip_prefix("\u{feff}".as_bytes()).unwrap_or(source);
    let wrong = match std::str::from_utf8(source) {
        Ok(text) => match memchr::memchr(0, source) {
            None => return Ok(text),
            Some(place) => place,
        },
        Err(error) => error.valid_up_to(),
    };
    let before = &source[..wrong];
    let line = memchr::memchr_iter(b'\n', before).count() + 1;
    let column = wrong - memchr::memrchr(b'\n', before).map_or(0, |end| end + 1) + 1;
    let at = Position { line: line as u32, column: column as u32 };
    Err(ScriptError::new(at, "invalid UTF-8"))
}

/// The lexer counts octets.
fn count_characters(source: &str, at: &mut Position) {
    let line = source.split('\n').nth(at.line as usize - 1).unwrap_or_default();
    let before = line.as_bytes().get(..at.column as usize - 1).unwrap_or(line.as_bytes());
    at.column = String::from_utf8_lossy(before).chars().count() as u32 + 1;
}

/// What is known while a script is compiled.
#[derive(Default)]
pub(super) struct Compiler {
    required: Extensions,
    /// Those that an `ihave` before this place names.
    tested: Extensions,
    /// Those of them that the current command uses.
    relied_on: Extensions,
    errors: Vec<ScriptError>,
    warnings: Vec<ScriptError>,
    /// Variables that the script sets.
    variables: BTreeSet<String>,
    /// Variables that `global` names.
    globals: BTreeSet<String>,
    regexes: usize,
    /// Whether the script is new and the current command can be reached.
    is_strict: bool,
    /// Of the commands that always run before the current one.
    effects: Vec<Effect>,
    /// More redirects than this get a warning.
    redirects_max: usize,
    /// See [`Script::may_store_nothing`].
    pub(super) may_store_nothing: bool,
    pub(super) reach: Reach,
    /// Whether `valid_ext_list` came before.
    tests_lists: bool,
    /// Names of the loops around the current command.
    pub(super) loops: Vec<Option<String>>,
}

impl Compiler {
    fn program(&mut self, nodes: Vec<Node>) -> Block {
        let mut nodes = nodes.into_iter().peekable();
        while let Some(node) = nodes.next_if(|node| node.name == "require") {
            if let Err(error) = self.require(node) {
                self.report(error);
            }
        }
        self.block(nodes.collect())
    }

    fn report(&mut self, error: ScriptError) {
        if self.errors.len() < ERRORS_MAX {
            self.errors.push(error);
        }
    }

    /// `require <capabilities: string-list>`. Its strings are constant (RFC 5229 section 1).
    fn require(&mut self, node: Node) -> Result<(), ScriptError> {
        let before = std::mem::take(&mut self.required);
        let mut call = Call::new(node, self);
        let at = call.next_position();
        let names = call.constants("the names of extensions");
        let names = names.and_then(|names| call.finish().map(|()| names));
        self.required = before;
        for name in names? {
            match Extension::named(&name) {
                Some(extension) => self.required.add(extension),
                None => self.report(ScriptError::new(at, unknown_extension(&name))),
            }
        }
        Ok(())
    }

    pub(super) fn block(&mut self, nodes: Vec<Node>) -> Block {
        let (was_strict, effects) = (self.is_strict, self.effects.len());
        let mut block = Block(Vec::with_capacity(nodes.len()));
        let mut nodes = nodes.into_iter().peekable();
        while let Some(node) = nodes.next() {
            let line = node.at.line;
            self.is_strict &= !matches!(node.name.as_str(), "stop" | "return" | "break" | "error");
            let command = if node.name == "if" {
                let mut branches = vec![node];
                while let Some(branch) = nodes.next_if(|next| next.name == "elsif" || next.name == "else") {
                    branches.push(branch);
                }
                self.conditional(branches)
            } else {
                self.command(node)
            };
            match command {
                Ok(command) => block.0.push(Step { line, command }),
                Err(error) => self.report(error),
            }
        }
        self.is_strict = was_strict;
        self.effects.truncate(effects);
        block
    }

    /// `if`, `elsif` and `else` are commands of their own in the grammar and one in their meaning (RFC 5228 section 3.1).
    fn conditional(&mut self, branches: Vec<Node>) -> Result<BoxedCommand, ScriptError> {
        let mut conditional = Conditional::default();
        for branch in branches {
            if conditional.is_complete() {
                return Err(ScriptError::new(branch.at, format!("{} cannot follow else", branch.name)));
            }
            let line = branch.at.line;
            // Filter editors disable a rule with `if false`.
            let was_strict = self.is_strict;
            self.is_strict &= !branch.tests.iter().any(is_false);
            let mut call = Call::new(branch, self);
            let test = if call.name == "else" { Ok(None) } else { call.test().map(Some) };
            // The block is compiled even if the test is wrong: its errors are shown as well.
            let block = call.block().and_then(|block| call.finish().map(|()| block));
            self.is_strict = was_strict;
            match (test, block) {
                (Ok(test), Ok(block)) => conditional.add(line, test, block),
                (Err(error), Ok(_)) | (Ok(_), Err(error)) => return Err(error),
                (Err(first), Err(second)) => {
                    self.report(first);
                    return Err(second);
                }
            }
        }
        Ok(Box::new(conditional))
    }

    fn command(&mut self, node: Node) -> Result<BoxedCommand, ScriptError> {
        let text = match node.name.as_str() {
            "require" => "require must come before all other commands",
            "elsif" | "else" => "this must follow the block of an if or elsif",
            _ => return self.guarded(|compiler| compiler.call(node, commands::COMMANDS, "command")),
        };
        Err(ScriptError::new(node.at, text))
    }

    pub(super) fn test(&mut self, node: Node) -> Result<BoxedTest, ScriptError> {
        self.tests_lists |= node.name == "valid_ext_list";
        self.guarded(|compiler| compiler.call(node, test_commands::TESTS, "test"))
    }

    fn call<T: ?Sized + 'static>(&mut self, node: Node, all: &[Entry<T>], what: &str) -> Result<Box<T>, ScriptError> {
        let Some(entry) = all.iter().find(|entry| entry.name == node.name) else {
            return Err(ScriptError::missing(node.at, format!("unknown {what} {}", node.name)));
        };
        if let Some(extension) = entry.needs {
            self.need(extension, node.at, entry.name)?;
        }
        let mut call = Call::new(node, self);
        let compiled = (entry.compile)(&mut call)?;
        call.finish()?;
        Ok(compiled)
    }

    /// Whether `require` names an extension that changes how strings are read.
    pub(super) fn has_required(&self, extension: Extension) -> bool {
        self.required.has(extension)
    }

    /// Checks that an extension may be used here (RFC 5228 section 2.10.5).
    pub(super) fn need(&mut self, extension: Extension, at: Position, what: &str) -> Result<(), ScriptError> {
        if self.required.has(extension) {
            return Ok(());
        }
        if self.tested.has(extension) {
            self.relied_on.add(extension);
            return Ok(());
        }
        let name = extension.name();
        Err(ScriptError::missing(at, format!("{what} needs the extension {name}: add require \"{name}\";")))
    }

    /// The variable of this name, with or without namespace.
    pub(super) fn variable(&mut self, name: &str, at: Position) -> Result<Variable, ScriptError> {
        let name = name.to_ascii_lowercase();
        match name.split_once('.') {
            None => Ok(Variable { is_global: self.globals.contains(&name), name }),
            Some(("global", name)) if is_identifier(name) => {
                self.need(Extension::Include, at, "the namespace global")?;
                Ok(Variable { is_global: true, name: name.to_owned() })
            }
            Some(_) => Err(ScriptError::missing(at, format!("{name} is not a valid variable name"))),
        }
    }

    /// The variable that a command sets.
    pub(super) fn variable_to_set(&mut self, name: &str, at: Position) -> Result<Variable, ScriptError> {
        check_name_length(name, at)?;
        if !name.split('.').all(is_identifier) {
            let text =
                format!("{name:?} is not a valid variable name: use letters, digits and _, starting with a letter");
            return Err(ScriptError::new(at, text));
        }
        let variable = self.variable(name, at)?;
        if !variable.is_global {
            self.variables.insert(variable.name.clone());
        }
        if self.variables.len() > VARIABLES_MAX {
            return Err(ScriptError::new(at, format!("a script is limited to {VARIABLES_MAX} variables")));
        }
        Ok(variable)
    }

    /// Declares a global variable (RFC 6609 section 3.4.1).
    pub(super) fn declare_global(&mut self, name: &str, at: Position) -> Result<(), ScriptError> {
        let name = name.to_ascii_lowercase();
        check_name_length(&name, at)?;
        if !is_identifier(&name) {
            return Err(ScriptError::new(at, format!("{} is not a valid variable name", quoted(&name))));
        }
        if self.variables.contains(&name) {
            return Err(ScriptError::new(
                at,
                format!("{name} is already a local variable; declare it global before using it"),
            ));
        }
        self.globals.insert(name);
        if self.globals.len() > VARIABLES_MAX {
            return Err(ScriptError::new(at, format!("a script is limited to {VARIABLES_MAX} global variables")));
        }
        Ok(())
    }

    /// Counts a regular expression.
    pub(super) fn count_regex(&mut self, at: Position) -> Result<(), ScriptError> {
        self.regexes += 1;
        if self.regexes > REGEXES_MAX {
            return Err(ScriptError::new(at, format!("a script is limited to {REGEXES_MAX} regular expressions")));
        }
        Ok(())
    }
}

fn is_false(test: &Node) -> bool {
    test.name == "false" || test.name == "allof" && test.tests.iter().any(is_false)
}

fn check_name_length(name: &str, at: Position) -> Result<(), ScriptError> {
    if name.len() > VARIABLE_NAME_BYTES_MAX {
        return Err(ScriptError::new(at, format!("a variable name is limited to {VARIABLE_NAME_BYTES_MAX} bytes")));
    }
    Ok(())
}

fn unknown_extension(name: &str) -> String {
    match extensions().find(|known| known.eq_ignore_ascii_case(name)) {
        Some(known) => format!("unknown extension {}: did you mean \"{known}\"?", quoted(name)),
        None => format!("unsupported extension {}", quoted(name)),
    }
}
