//! `addheader` and `deleteheader` (RFC 5293).

use crate::added_field::added_field;
use crate::compile::{Call, Effect, Entry, Template};
use crate::error::{ScriptError, quoted};
use crate::extension::Extension;
use crate::limits::sieve::VARIABLE_BYTES_MAX;
use crate::matching::Comparison;
use crate::run::{Command, Halt, HeaderField, Next, Run};
use crate::test_commands::Index;

/// Trace fields, which loops are found by (RFC 5293 section 6), what this server writes about the sender, and what `replace` keeps
/// (RFC 5703 section 5).
const PROTECTED: [&str; 6] =
    ["received", "auto-submitted", "return-path", "authentication-results", "original-subject", "original-from"];

pub(super) const ADD: Entry<dyn Command> = Entry {
    name: "addheader",
    needs: Some(Extension::EditHeader),
    compile: |call| {
        let is_last = call.flag("last", None)?;
        let name = field_name(call)?;
        let value = call.text("a value")?;
        call.compiler.check_constant(call.at, &value, check_value);
        call.compiler.add_effect(call.at, Effect::AddHeader);
        Ok(Box::new(AddHeader { is_last, name, value }))
    },
};

pub(super) const DELETE: Entry<dyn Command> = Entry {
    name: "deleteheader",
    needs: Some(Extension::EditHeader),
    compile: |call| {
        let (index, comparison) = (Index::of(call, None)?, Comparison::of(call)?);
        let name = field_name(call)?;
        let values = if call.left() > 0 { Some(comparison.keys(call)?) } else { None };
        Ok(Box::new(DeleteHeader { index, comparison, name, values }))
    },
};

#[derive(Debug)]
struct AddHeader {
    is_last: bool,
    name: Template,
    value: Template,
}

#[derive(Debug)]
struct DeleteHeader {
    index: Option<Index>,
    comparison: Comparison,
    name: Template,
    /// `None`: any value.
    values: Option<Vec<Template>>,
}

fn field_name(call: &mut Call<'_>) -> Result<Template, ScriptError> {
    let at = call.next_position();
    let name = call.text("the name of a header field")?;
    match name.as_constant() {
        Some(constant) => check_name(constant).map_err(|error| ScriptError::new(at, error)).map(|()| name),
        None => Ok(name),
    }
}

/// `field-name = 1*ftext` (RFC 5322 section 3.6.8)
pub(super) fn check_name(name: &str) -> Result<(), String> {
    let is_name = !name.is_empty() && name.bytes().all(|octet| octet.is_ascii_graphic() && octet != b':');
    if is_name { Ok(()) } else { Err(format!("{} is not a valid header field name", quoted(name))) }
}

fn check_value(value: &str) -> Result<(), String> {
    if value.len() > VARIABLE_BYTES_MAX {
        return Err(format!("a header field is limited to {VARIABLE_BYTES_MAX} bytes"));
    }
    Ok(())
}

fn may_change(run: &mut Run<'_>, name: &str) -> bool {
    let is_protected = PROTECTED.iter().any(|known| known.eq_ignore_ascii_case(name));
    if is_protected {
        run.note(format!("the header field {name} cannot be changed"));
    }
    !is_protected
}

impl Command for AddHeader {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let (name, value) = (run.text(&self.name)?, run.text(&self.value)?);
        check_name(&name).map_err(Halt::error)?;
        check_value(&value).map_err(Halt::error)?;
        if !may_change(run, &name) {
            return Ok(Next::Command);
        }
        run.count_added_field()?;
        let field = HeaderField::new(&name, added_field(&name, &value));
        run.mail.edit(|fields| if self.is_last { fields.push(field) } else { fields.insert(0, field) })?;
        Ok(Next::Command)
    }
}

impl Command for DeleteHeader {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let name = run.text(&self.name)?;
        check_name(&name).map_err(Halt::error)?;
        if !may_change(run, &name) {
            return Ok(Next::Command);
        }
        let named = run.mail.fields().iter().enumerate().filter(|(_, field)| field.is(&name));
        let mut places: Vec<usize> = named.map(|(place, _)| place).collect();
        if let Some(index) = self.index {
            places = index.choose(places).into_iter().collect();
        }
        if let Some(values) = &self.values {
            let mut matching = Vec::new();
            for place in places {
                let text = run.mail.fields().get(place).map(HeaderField::text).unwrap_or_default();
                if run.compare(&self.comparison, &[text], values)? {
                    matching.push(place);
                }
            }
            places = matching;
        }
        if !places.is_empty() {
            run.mail.edit(|fields| {
                let mut place = 0;
                fields.retain(|_| {
                    place += 1;
                    places.binary_search(&(place - 1)).is_err()
                });
            })?;
        }
        Ok(Next::Command)
    }
}
