//! `header` and `exists` (RFC 5228 section 5, RFC 5703 section 4).

use super::fields::{Index, Scope, Selection};
use crate::compile::{Call, Entry, Template};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::matching::Comparison;
use crate::run::{Halt, HeaderField, Run, Test};
use protocols_base::mime::{parse_structured, unfold};
use std::borrow::Cow;

pub(super) const HEADER: Entry<dyn Test> = Entry {
    name: "header",
    needs: None,
    compile: |call| {
        let (scope, index) = (Scope::of(call)?, Index::of(call, Some(Extension::Index))?);
        let view = View::of(call, scope)?;
        let comparison = Comparison::of(call)?;
        let fields = Selection { scope, index, names: call.list("names of header fields")? };
        Ok(Box::new(Header { fields, view, comparison, keys: comparison.keys(call)? }))
    },
};

pub(super) const EXISTS: Entry<dyn Test> = Entry {
    name: "exists",
    needs: None,
    compile: |call| Ok(Box::new(Exists { scope: Scope::of(call)?, names: call.list("names of header fields")? })),
};

#[derive(Debug)]
struct Header {
    fields: Selection,
    view: View,
    comparison: Comparison,
    keys: Vec<Template>,
}

#[derive(Debug)]
struct Exists {
    scope: Scope,
    names: Vec<Template>,
}

/// What of a field is compared.
#[derive(Debug)]
enum View {
    Text,
    Type(TypePart),
    /// Values of these parameters.
    Parameters(Vec<Template>),
}

/// `MIMEOPTS` of RFC 5703 section 4.1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TypePart {
    Type,
    Subtype,
    Both,
}

impl View {
    fn of(call: &mut Call<'_>, scope: Scope) -> Result<View, ScriptError> {
        let mime = Some(Extension::Mime);
        let part = call.one_of(&[
            ("type", mime, TypePart::Type),
            ("subtype", mime, TypePart::Subtype),
            ("contenttype", mime, TypePart::Both),
        ])?;
        let view = match (part, call.tagged_list("param", mime)?) {
            (None, None) => return Ok(View::Text),
            (Some(part), None) => View::Type(part),
            (None, Some(names)) => View::Parameters(names),
            (Some(_), Some(_)) => {
                return Err(ScriptError::new(
                    call.at,
                    "header accepts only one of :type, :subtype, :contenttype, :param",
                ));
            }
        };
        if scope == Scope::Message {
            return Err(ScriptError::new(call.at, ":type, :subtype, :contenttype and :param need :mime"));
        }
        Ok(view)
    }

    fn values(&self, field: &HeaderField, parameters: &[Cow<'_, str>]) -> Vec<String> {
        if matches!(self, View::Text) {
            return vec![field.text()];
        }
        let (head, found) = parse_structured(&unfold(field.raw()));
        let head = String::from_utf8_lossy(&head).trim().to_ascii_lowercase();
        let (kind, subtype) = head.split_once('/').unwrap_or((&head, ""));
        let value = match self {
            View::Type(_) if !field.is("Content-Type") && !field.is("Content-Disposition") => "",
            View::Type(TypePart::Type) => kind,
            View::Type(TypePart::Subtype) => subtype,
            View::Type(TypePart::Both) => &head,
            View::Text | View::Parameters(_) => {
                let is_named = |name: &str| parameters.iter().any(|wanted| wanted.eq_ignore_ascii_case(name));
                // An asterisk marks a value that has a charset (RFC 2231 section 4).
                let named = found.iter().filter(|parameter| is_named(parameter.name.trim_end_matches('*')));
                return named.map(|parameter| parameter.decoded()).collect();
            }
        };
        vec![value.to_owned()]
    }
}

impl Test for Header {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        if self.fields.scope == Scope::Message {
            run.note_naming(&self.fields.names, &self.comparison, &self.keys);
        }
        let fields = self.fields.fields(run)?;
        let parameters = match &self.view {
            View::Parameters(names) => run.texts(names)?,
            View::Text | View::Type(_) => Vec::new(),
        };
        let values: Vec<String> = fields.iter().flat_map(|field| self.view.values(field, &parameters)).collect();
        run.compare(&self.comparison, &values, &self.keys)
    }
}

impl Test for Exists {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let names = run.texts(&self.names)?;
        // RFC 5228 section 5.5: all of them.
        let all_in = |fields: &[&HeaderField]| names.iter().all(|name| fields.iter().any(|field| field.is(name)));
        if self.scope == Scope::Message {
            run.spend(names.len() * run.mail.fields().len())?;
            return Ok(all_in(&run.mail.fields().iter().collect::<Vec<_>>()));
        }
        let sections = self.scope.sections(run)?;
        let fields: Vec<&HeaderField> = sections.iter().flatten().collect();
        run.spend(names.len() * fields.len())?;
        Ok(all_in(&fields))
    }
}
