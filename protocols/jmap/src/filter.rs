//! Filters of lists (RFC 8620 section 5.5): operators over conditions, of which each type has its own.

use super::error::MethodError;
use crate::limits::jmap::{FILTER_DEPTH_MAX, FILTER_TERMS_MAX};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// A filter with conditions of one type.
pub enum Filter<C> {
    /// All of these hold.
    And(Vec<Filter<C>>),
    /// One of these holds.
    Or(Vec<Filter<C>>),
    /// None of these holds.
    Not(Vec<Filter<C>>),
    /// The condition holds.
    Is(C),
}

impl<C: DeserializeOwned> Filter<C> {
    /// Reads a filter; without one everything is in the list.
    pub fn read(filter: Option<Value>) -> Result<Self, MethodError> {
        match filter {
            None | Some(Value::Null) => Ok(Filter::And(Vec::new())),
            Some(filter) => Self::term(filter, 0, &mut 0),
        }
    }

    fn term(term: Value, depth: usize, terms: &mut usize) -> Result<Self, MethodError> {
        *terms += 1;
        if *terms > FILTER_TERMS_MAX || depth > FILTER_DEPTH_MAX {
            return Err(too_many_terms());
        }
        match Term::read(term)? {
            Term::Condition(members) => condition(members).map(Filter::Is),
            Term::Operator(operator, conditions) => {
                let conditions = conditions.into_iter().map(|term| Self::term(term, depth + 1, terms));
                let conditions = conditions.collect::<Result<_, _>>()?;
                Ok(match operator {
                    Operator::And => Filter::And(conditions),
                    Operator::Or => Filter::Or(conditions),
                    Operator::Not => Filter::Not(conditions),
                })
            }
        }
    }
}

impl<C> Filter<C> {
    /// Whether an object is as the filter says, of which `holds` judges conditions.
    pub fn matches(&self, holds: &impl Fn(&C) -> bool) -> bool {
        match self {
            Filter::And(terms) => terms.iter().all(|term| term.matches(holds)),
            Filter::Or(terms) => terms.iter().any(|term| term.matches(holds)),
            Filter::Not(terms) => !terms.iter().any(|term| term.matches(holds)),
            Filter::Is(condition) => holds(condition),
        }
    }
}

/// How conditions are joined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
    And,
    Or,
    Not,
}

/// One object of a filter.
pub enum Term {
    Operator(Operator, Vec<Value>),
    Condition(Map<String, Value>),
}

impl Term {
    pub fn read(term: Value) -> Result<Term, MethodError> {
        let Value::Object(mut members) = term else {
            return Err(MethodError::invalid_arguments("a filter must be an object"));
        };
        let Some(operator) = members.remove("operator") else { return Ok(Term::Condition(members)) };
        let operator = match operator.as_str() {
            Some("AND") => Operator::And,
            Some("OR") => Operator::Or,
            Some("NOT") => Operator::Not,
            _ => return Err(MethodError::invalid_arguments("the operator must be AND, OR or NOT")),
        };
        match members.remove("conditions") {
            Some(Value::Array(conditions)) => Ok(Term::Operator(operator, conditions)),
            _ => Err(MethodError::invalid_arguments("an operator requires conditions")),
        }
    }
}

/// Reads a condition. Members that the type does not know are no error of the client's: other servers may have them.
pub fn condition<C: DeserializeOwned>(members: Map<String, Value>) -> Result<C, MethodError> {
    let mut unknown = None;
    let read = serde_ignored::deserialize(Value::Object(members), |member| unknown = Some(member.to_string()));
    match unknown {
        Some(member) => Err(MethodError::new("unsupportedFilter", format!("unknown field `{member}`"))),
        None => read.map_err(|error| MethodError::invalid_arguments(error.to_string())),
    }
}

pub fn too_many_terms() -> MethodError {
    let text = format!("a filter is limited to {FILTER_TERMS_MAX} terms and {FILTER_DEPTH_MAX} levels");
    MethodError::new("unsupportedFilter", text)
}
