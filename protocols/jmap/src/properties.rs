//! The rules of /set for the properties of every type (RFC 8620 section 5.3): an update may repeat what cannot be
//! changed, and `invalidProperties` lists all that are wrong.

use super::error::SetError;
use super::object::Members;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Collects the errors of one object.
#[derive(Default)]
#[must_use = "`finish` returns the error"]
pub struct Invalid {
    /// Names of properties by reason.
    properties: BTreeMap<String, BTreeSet<String>>,
    /// The first error that names no property.
    other: Option<SetError>,
}

impl Invalid {
    /// For a create: removes and records the properties that are not `settable`.
    pub fn of_create(object: &mut Members, settable: &[&str]) -> Invalid {
        let mut invalid = Invalid::default();
        for name in take_others(object, |name| settable.contains(&name)).keys() {
            invalid.add(name, "this property cannot be set");
        }
        invalid
    }

    /// For an update: removes the paths outside the `settable` properties, and records those that would change the
    /// object. `current` gets the names of their properties, if there are any, and returns the object as /get does.
    pub fn of_update(
        patch: &mut Members,
        settable: &[&str],
        current: impl FnOnce(&[&str]) -> Result<Value, SetError>,
    ) -> Result<Invalid, SetError> {
        let fixed = take_others(patch, |path| settable.contains(&property_of(path)));
        let mut invalid = Invalid::default();
        if fixed.is_empty() {
            return Ok(invalid);
        }
        let names: BTreeSet<&str> = fixed.keys().map(|path| property_of(path)).collect();
        let current = current(&Vec::from_iter(names))?;
        for (path, value) in &fixed {
            let name = property_of(path);
            if current.get(name).is_none() {
                invalid.add(name, "unknown property");
            } else if current.pointer(&format!("/{path}")).unwrap_or(&Value::Null) != value {
                invalid.add(name, "this property cannot be changed");
            }
        }
        Ok(invalid)
    }

    /// Records a property.
    pub fn add(&mut self, name: &str, reason: &str) {
        self.properties.entry(reason.to_owned()).or_default().insert(name.to_owned());
    }

    /// Removes a property and returns its value; `None` if it is absent, or of another type, which is recorded.
    pub fn take<T: DeserializeOwned>(&mut self, object: &mut Members, name: &str) -> Option<T> {
        serde_json::from_value(object.remove(name)?).map_err(|error| self.add(name, &error.to_string())).ok()
    }

    /// Returns the value, or records the error.
    pub fn check<T>(&mut self, result: Result<T, SetError>) -> Option<T> {
        let error = match result {
            Ok(value) => return Some(value),
            Err(error) => error,
        };
        match error.properties() {
            Some((names, reason)) => names.iter().filter_map(Value::as_str).for_each(|name| self.add(name, reason)),
            None => drop(self.other.get_or_insert(error)),
        }
        None
    }

    /// One `invalidProperties` for all recorded properties, or else the first other error.
    pub fn finish(self) -> Result<(), SetError> {
        let with_names = |(reason, names): (&String, &BTreeSet<String>)| {
            format!("{}: {reason}", Vec::from_iter(names.iter().map(String::as_str)).join(", "))
        };
        let description = match self.properties.keys().next() {
            None => return self.other.map_or(Ok(()), Err),
            Some(reason) if self.properties.len() == 1 => reason.clone(),
            Some(_) => self.properties.iter().map(with_names).collect::<Vec<_>>().join("; "),
        };
        let names: BTreeSet<String> = self.properties.into_values().flatten().collect();
        Err(SetError::invalid_properties(names, description))
    }
}

fn take_others(members: &mut Members, is_kept: impl Fn(&str) -> bool) -> Members {
    let (kept, others) = std::mem::take(members).into_iter().partition(|(name, _)| is_kept(name));
    *members = kept;
    others
}

fn property_of(path: &str) -> &str {
    path.split_once('/').map_or(path, |(name, _)| name)
}
