//! Which header fields a test looks at: by name, by number (RFC 5260 section 6) and of which parts (RFC 5703 section 4).

use crate::compile::{Call, Template};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::run::{Halt, HeaderField, Run};
use protocols_base::mime::Structure;

/// The number of a field among those of its names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Index {
    /// From 1 on.
    number: u64,
    from_last: bool,
}

/// Whose header fields are looked at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scope {
    /// The message.
    Message,
    /// `:mime`: the part that a loop is at, or the message.
    Part,
    /// `:mime :anychild`: that part and those in it.
    Tree,
}

/// Header fields of a test.
#[derive(Debug)]
pub(super) struct Selection {
    pub(super) scope: Scope,
    pub(super) index: Option<Index>,
    pub(super) names: Vec<Template>,
}

impl Index {
    /// Takes `:index` and `:last`.
    pub(crate) fn of(call: &mut Call<'_>, needs: Option<Extension>) -> Result<Option<Index>, ScriptError> {
        let number = call.tagged_number("index", needs)?;
        let from_last = call.flag("last", needs)?;
        match number {
            None if from_last => Err(ScriptError::new(call.at, ":last needs :index")),
            Some(0) => Err(ScriptError::new(call.at, ":index starts at 1")),
            number => Ok(number.map(|number| Index { number, from_last })),
        }
    }

    /// The one with this number.
    pub(crate) fn choose<T>(self, mut all: Vec<T>) -> Option<T> {
        let number = usize::try_from(self.number).ok()?;
        let place = if self.from_last { all.len().checked_sub(number)? } else { number - 1 };
        (place < all.len()).then(|| all.swap_remove(place))
    }
}

impl Scope {
    /// Takes `:mime` and `:anychild`.
    pub(super) fn of(call: &mut Call<'_>) -> Result<Scope, ScriptError> {
        let is_mime = call.flag("mime", Some(Extension::Mime))?;
        match (is_mime, call.flag("anychild", Some(Extension::Mime))?) {
            (false, false) => Ok(Scope::Message),
            (true, false) => Ok(Scope::Part),
            (true, true) => Ok(Scope::Tree),
            (false, true) => Err(ScriptError::new(call.at, ":anychild needs :mime")),
        }
    }

    /// The header fields of each part in scope.
    pub(super) fn sections(self, run: &mut Run<'_>) -> Result<Vec<Vec<HeaderField>>, Halt> {
        let part = run.part.unwrap_or(0);
        if self == Scope::Message || self == Scope::Part && part == 0 {
            run.spend(run.mail.fields().iter().map(|field| field.raw().len() + 100).sum())?;
            return Ok(vec![run.mail.fields().to_vec()]);
        }
        let structure = run.mail.structure()?;
        let parts = if self == Scope::Tree { descendants(&structure, part) } else { vec![part] };
        let mut sections = Vec::with_capacity(parts.len());
        for place in parts {
            if let Some(part) = structure.parts.get(place) {
                // About what reading and parsing it costs.
                run.spend((part.header.end - part.header.start) as usize * 4 + 1000)?;
                sections.push(run.mail.fields_of(place, part)?);
            }
        }
        Ok(sections)
    }
}

impl Selection {
    /// The fields, in the order of the names.
    pub(super) fn fields(&self, run: &mut Run<'_>) -> Result<Vec<HeaderField>, Halt> {
        let names = run.texts(&self.names)?;
        let sections = if self.scope == Scope::Message { Vec::new() } else { self.scope.sections(run)? };
        let mut found = Vec::new();
        for name in &names {
            let own = if self.scope == Scope::Message { run.mail.fields() } else { &[] };
            let fields = own.iter().chain(sections.iter().flatten());
            found.extend(fields.filter(|field| field.is(name)).cloned());
        }
        let all = run.mail.fields().len() + sections.iter().map(Vec::len).sum::<usize>();
        run.spend(all * names.len() + found.iter().map(|field| field.raw().len()).sum::<usize>() * 4)?;
        Ok(match self.index {
            Some(index) => index.choose(found).into_iter().collect(),
            None => found,
        })
    }
}

/// The place of a part and those of all parts in it, depth first.
pub(crate) fn descendants(structure: &Structure, part: usize) -> Vec<usize> {
    let (mut found, mut waiting) = (Vec::new(), vec![part]);
    while let Some(place) = waiting.pop() {
        found.push(place);
        let children = structure.parts.get(place).map(|part| part.children.as_slice()).unwrap_or_default();
        waiting.extend(children.iter().rev().map(|child| *child as usize));
    }
    found
}
