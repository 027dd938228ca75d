//! The arguments of one command or test while it is compiled: tags are taken by name, then the others in their order. What nobody took
//! is an error.

use super::template::Template;
use super::{Block, BoxedTest, Compiler};
use crate::error::{Position, ScriptError};
use crate::extension::Extension;
use crate::syntax::{Argument, Node, Value};

/// A command or test with the arguments that are left.
pub(crate) struct Call<'c> {
    /// Where it begins.
    pub(crate) at: Position,
    pub(crate) name: String,
    pub(crate) compiler: &'c mut Compiler,
    arguments: Vec<Argument>,
    tests: Vec<Node>,
    block: Option<Vec<Node>>,
    last_tag: Option<Position>,
}

impl<'c> Call<'c> {
    pub(super) fn new(node: Node, compiler: &'c mut Compiler) -> Self {
        let Node { at, name, arguments, tests, block } = node;
        Call { at, name, compiler, arguments, tests, block, last_tag: None }
    }

    /// Takes a tag. One that belongs to an extension needs it.
    pub(crate) fn flag(&mut self, tag: &str, needs: Option<Extension>) -> Result<bool, ScriptError> {
        Ok(self.place_of(tag, needs)?.is_some())
    }

    /// Takes the one tag of several that exclude each other.
    pub(crate) fn one_of<T: Copy>(&mut self, tags: &[(&str, Option<Extension>, T)]) -> Result<Option<T>, ScriptError> {
        let mut found: Option<(&str, T)> = None;
        for (tag, needs, value) in tags {
            if self.flag(tag, *needs)? {
                if let Some((first, _)) = found {
                    let text = format!("{} cannot have both :{first} and :{tag}", self.name);
                    return Err(ScriptError::new(self.last_tag.unwrap_or(self.at), text));
                }
                found = Some((tag, *value));
            }
        }
        Ok(found.map(|(_, value)| value))
    }

    /// Takes a tag and the string behind it.
    pub(crate) fn tagged_text(&mut self, tag: &str, needs: Option<Extension>) -> Result<Option<Template>, ScriptError> {
        let Some(place) = self.place_of(tag, needs)? else { return Ok(None) };
        let argument = self.value_of(tag, place, "a string")?;
        self.as_text(argument, &format!("a string after :{tag}")).map(Some)
    }

    /// Takes a tag and the string behind it, which must not have variables.
    pub(crate) fn tagged_constant(
        &mut self,
        tag: &str,
        needs: Option<Extension>,
    ) -> Result<Option<String>, ScriptError> {
        match self.tagged_text(tag, needs)? {
            None => Ok(None),
            Some(Template::Constant(text)) => Ok(Some(text)),
            Some(Template::Pieces(_)) => {
                Err(ScriptError::new(self.at, format!("the string after :{tag} cannot contain variables")))
            }
        }
    }

    /// Takes a tag and the strings behind it.
    pub(crate) fn tagged_list(
        &mut self,
        tag: &str,
        needs: Option<Extension>,
    ) -> Result<Option<Vec<Template>>, ScriptError> {
        let Some(place) = self.place_of(tag, needs)? else { return Ok(None) };
        let argument = self.value_of(tag, place, "strings")?;
        self.as_list(argument, &format!("strings after :{tag}")).map(Some)
    }

    /// Takes a tag and the number behind it.
    pub(crate) fn tagged_number(&mut self, tag: &str, needs: Option<Extension>) -> Result<Option<u64>, ScriptError> {
        let Some(place) = self.place_of(tag, needs)? else { return Ok(None) };
        match self.value_of(tag, place, "a number")? {
            Argument { value: Value::Number(number), .. } => Ok(Some(number)),
            other => Err(ScriptError::new(other.at, format!("expected a number after :{tag}"))),
        }
    }

    /// Takes the next argument, a string. `what` says what it is.
    pub(crate) fn text(&mut self, what: &str) -> Result<Template, ScriptError> {
        let argument = self.next(what)?;
        self.as_text(argument, what)
    }

    /// Takes the next argument, a string without variables.
    pub(crate) fn constant(&mut self, what: &str) -> Result<String, ScriptError> {
        let at = self.next_position();
        match self.text(what)? {
            Template::Constant(text) => Ok(text),
            Template::Pieces(_) => Err(ScriptError::new(at, format!("{what} cannot contain variables here"))),
        }
    }

    /// Takes the next argument, one string or several.
    pub(crate) fn list(&mut self, what: &str) -> Result<Vec<Template>, ScriptError> {
        let argument = self.next(what)?;
        self.as_list(argument, what)
    }

    /// As [`Self::list`], for strings without variables.
    pub(crate) fn constants(&mut self, what: &str) -> Result<Vec<String>, ScriptError> {
        let at = self.next_position();
        let constant = |text| match text {
            Template::Constant(text) => Ok(text),
            Template::Pieces(_) => Err(ScriptError::new(at, format!("{what} cannot contain variables here"))),
        };
        self.list(what)?.into_iter().map(constant).collect()
    }

    /// Takes the next argument, a number.
    pub(crate) fn number(&mut self, what: &str) -> Result<u64, ScriptError> {
        match self.next(what)? {
            Argument { value: Value::Number(number), .. } => Ok(number),
            other => Err(ScriptError::new(other.at, format!("{} needs {what} here", self.name))),
        }
    }

    /// Arguments that are left.
    pub(crate) fn left(&self) -> usize {
        self.arguments.len()
    }

    /// Where the next argument is.
    pub(crate) fn next_position(&self) -> Position {
        self.arguments.first().map_or(self.at, |argument| argument.at)
    }

    /// Takes the one test.
    pub(crate) fn test(&mut self) -> Result<BoxedTest, ScriptError> {
        let mut tests = self.tests()?;
        match (tests.pop(), tests.is_empty()) {
            (Some(test), true) => Ok(test),
            _ => Err(ScriptError::new(self.at, format!("{} needs one test; allof and anyof join several", self.name))),
        }
    }

    /// Takes all tests, at least one.
    pub(crate) fn tests(&mut self) -> Result<Vec<BoxedTest>, ScriptError> {
        let tests = std::mem::take(&mut self.tests);
        if tests.is_empty() {
            return Err(ScriptError::new(self.at, format!("{} needs a test", self.name)));
        }
        tests.into_iter().map(|test| self.compiler.test(test)).collect()
    }

    /// Takes the block.
    pub(crate) fn block(&mut self) -> Result<Block, ScriptError> {
        match self.block.take() {
            Some(block) => Ok(self.compiler.block(block)),
            None => Err(ScriptError::new(self.at, format!("{} needs a block in braces", self.name))),
        }
    }

    /// Checks that nothing is left.
    pub(super) fn finish(&mut self) -> Result<(), ScriptError> {
        self.expect_no_tag()?;
        if let Some(argument) = self.arguments.first() {
            return Err(ScriptError::new(argument.at, format!("{} has too many arguments", self.name)));
        }
        if let Some(test) = self.tests.first() {
            let text = format!("{} does not take a test; is a semicolon missing before {}?", self.name, test.name);
            return Err(ScriptError::new(test.at, text));
        }
        if self.block.is_some() {
            return Err(ScriptError::new(
                self.at,
                format!("{} does not take a block: end it with a semicolon", self.name),
            ));
        }
        Ok(())
    }

    /// Takes a tag out; returns the place of what was behind it.
    fn place_of(&mut self, tag: &str, needs: Option<Extension>) -> Result<Option<usize>, ScriptError> {
        let is_tag = |argument: &Argument| matches!(&argument.value, Value::Tag(name) if name == tag);
        let Some(place) = self.arguments.iter().position(is_tag) else { return Ok(None) };
        let at = self.arguments.remove(place).at;
        if let Some(again) = self.arguments.iter().find(|argument| is_tag(argument)) {
            return Err(ScriptError::new(again.at, format!("{} has :{tag} twice", self.name)));
        }
        if let Some(extension) = needs {
            self.compiler.need(extension, at, &format!(":{tag}"))?;
        }
        self.last_tag = self.last_tag.max(Some(at));
        Ok(Some(place))
    }

    fn value_of(&mut self, tag: &str, place: usize, what: &str) -> Result<Argument, ScriptError> {
        match self.arguments.get(place) {
            Some(Argument { value: Value::Tag(_), .. }) | None => {
                Err(ScriptError::new(self.last_tag.unwrap_or(self.at), format!(":{tag} must be followed by {what}")))
            }
            Some(_) => Ok(self.arguments.remove(place)),
        }
    }

    fn next(&mut self, what: &str) -> Result<Argument, ScriptError> {
        self.expect_no_tag()?;
        if self.arguments.is_empty() {
            return Err(ScriptError::new(self.at, format!("{} needs {what}", self.name)));
        }
        Ok(self.arguments.remove(0))
    }

    /// RFC 5228 section 2.6.2: tagged arguments come first.
    fn expect_no_tag(&self) -> Result<(), ScriptError> {
        for argument in &self.arguments {
            if let Value::Tag(tag) = &argument.value {
                return Err(ScriptError::missing(argument.at, format!("{} does not accept :{tag}", self.name)));
            }
        }
        match (self.last_tag, self.arguments.first()) {
            (Some(tag), Some(argument)) if tag > argument.at => {
                Err(ScriptError::new(tag, "tagged arguments must come before positional arguments"))
            }
            _ => Ok(()),
        }
    }

    fn as_text(&mut self, argument: Argument, what: &str) -> Result<Template, ScriptError> {
        match argument.value {
            Value::Text(text) => Template::new(text, argument.at, self.compiler),
            _ => Err(ScriptError::new(argument.at, format!("{} needs {what} here", self.name))),
        }
    }

    fn as_list(&mut self, argument: Argument, what: &str) -> Result<Vec<Template>, ScriptError> {
        let texts = match argument.value {
            Value::Text(text) => vec![text],
            Value::List(texts) => texts,
            _ => return Err(ScriptError::new(argument.at, format!("{} needs {what} here", self.name))),
        };
        texts.into_iter().map(|text| Template::new(text, argument.at, self.compiler)).collect()
    }
}
