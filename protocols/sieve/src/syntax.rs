//! The syntax tree of a script (RFC 5228 section 8.2): commands and tests with their arguments, before anything is known of them.
//! Recursion, nodes and strings are bounded.

use super::error::{Position, ScriptError};
use super::lexer::{Lexer, Token};
use crate::limits::sieve::{NESTING_MAX, NODES_MAX, STRINGS_MAX};

/// A command or a test.
#[derive(Debug)]
pub(super) struct Node {
    pub(super) at: Position,
    /// In lower case.
    pub(super) name: String,
    pub(super) arguments: Vec<Argument>,
    pub(super) tests: Vec<Node>,
    /// The commands in braces, if there are braces.
    pub(super) block: Option<Vec<Node>>,
}

/// An argument.
#[derive(Debug)]
pub(super) struct Argument {
    pub(super) at: Position,
    pub(super) value: Value,
}

#[derive(Debug)]
pub(super) enum Value {
    /// In lower case, without the colon.
    Tag(String),
    Number(u64),
    Text(String),
    List(Vec<String>),
}

/// Parses a whole script.
pub(super) fn parse(source: &str) -> Result<Vec<Node>, ScriptError> {
    let mut lexer = Lexer::new(source);
    let (at, token) = lexer.next()?;
    let mut parser = Parser { lexer, at, token, nodes: 0, strings: 0 };
    let commands = parser.commands(0)?;
    match parser.token {
        Token::End => Ok(commands),
        _ => Err(ScriptError::new(parser.at, "unmatched }")),
    }
}

struct Parser<'s> {
    lexer: Lexer<'s>,
    /// The token to look at, and where it is.
    token: Token,
    at: Position,
    nodes: usize,
    strings: usize,
}

impl Parser<'_> {
    /// Goes on to the next token and returns the current one.
    fn take(&mut self) -> Result<Token, ScriptError> {
        let (at, token) = self.lexer.next()?;
        self.at = at;
        Ok(std::mem::replace(&mut self.token, token))
    }

    fn skip(&mut self, symbol: char) -> Result<bool, ScriptError> {
        let is_there = self.token == Token::Symbol(symbol);
        if is_there {
            self.take()?;
        }
        Ok(is_there)
    }

    /// `commands = *command`, up to a `}` or the end.
    fn commands(&mut self, depth: usize) -> Result<Vec<Node>, ScriptError> {
        let mut commands = Vec::new();
        while !matches!(self.token, Token::End | Token::Symbol('}')) {
            commands.push(self.command(depth)?);
        }
        Ok(commands)
    }

    /// `command = identifier arguments (";" / block)`
    fn command(&mut self, depth: usize) -> Result<Node, ScriptError> {
        let mut node = self.node("a command", 0)?;
        let opening = self.at;
        if self.skip('{')? {
            if depth >= NESTING_MAX {
                return Err(ScriptError::new(
                    opening,
                    format!("blocks are limited to {NESTING_MAX} levels of nesting"),
                ));
            }
            node.block = Some(self.commands(depth + 1)?);
            if !self.skip('}')? {
                return Err(ScriptError::new(opening, "unterminated block: missing }"));
            }
        } else if !self.skip(';')? {
            return Err(ScriptError::new(self.at, format!("missing semicolon after {}", node.name)));
        }
        Ok(node)
    }

    /// `identifier *argument [ test / test-list ]`
    fn node(&mut self, expected: &str, depth: usize) -> Result<Node, ScriptError> {
        let at = self.at;
        if depth > NESTING_MAX {
            return Err(ScriptError::new(at, format!("tests are limited to {NESTING_MAX} levels of nesting")));
        }
        self.nodes += 1;
        if self.nodes > NODES_MAX {
            return Err(ScriptError::new(at, format!("a script is limited to {NODES_MAX} commands and tests")));
        }
        let Token::Identifier(name) = self.take()? else {
            return Err(ScriptError::new(at, format!("expected {expected}")));
        };
        let mut node = Node { at, name, arguments: Vec::new(), tests: Vec::new(), block: None };
        while let Some(argument) = self.argument()? {
            node.arguments.push(argument);
        }
        if self.skip('(')? {
            loop {
                node.tests.push(self.node("a test", depth + 1)?);
                if self.skip(')')? {
                    break;
                }
                if !self.skip(',')? {
                    return Err(ScriptError::new(self.at, "expected a comma or ) after a test"));
                }
            }
        } else if matches!(self.token, Token::Identifier(_)) {
            node.tests.push(self.node("a test", depth + 1)?);
        }
        Ok(node)
    }

    /// `argument = string-list / number / tag`
    fn argument(&mut self) -> Result<Option<Argument>, ScriptError> {
        let at = self.at;
        if !matches!(self.token, Token::Tag(_) | Token::Number(_) | Token::Text(_) | Token::Symbol('[')) {
            return Ok(None);
        }
        let value = match self.take()? {
            Token::Tag(tag) => Value::Tag(tag),
            Token::Number(number) => Value::Number(number),
            Token::Text(text) => {
                self.count_string(at)?;
                Value::Text(text)
            }
            _ => Value::List(self.list()?),
        };
        Ok(Some(Argument { at, value }))
    }

    /// The rest of `"[" string *("," string) "]"`.
    fn list(&mut self) -> Result<Vec<String>, ScriptError> {
        let mut strings = Vec::new();
        loop {
            let at = self.at;
            let Token::Text(text) = self.take()? else {
                return Err(ScriptError::new(at, "expected a string in the list"));
            };
            self.count_string(at)?;
            strings.push(text);
            if self.skip(']')? {
                return Ok(strings);
            }
            if !self.skip(',')? {
                return Err(ScriptError::new(self.at, "expected a comma or ] after a string"));
            }
        }
    }

    fn count_string(&mut self, at: Position) -> Result<(), ScriptError> {
        self.strings += 1;
        if self.strings > STRINGS_MAX {
            return Err(ScriptError::new(at, format!("a script is limited to {STRINGS_MAX} strings")));
        }
        Ok(())
    }
}
