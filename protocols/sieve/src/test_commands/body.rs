//! `body` (RFC 5173). Texts are compared with line ends of one character, so that keys need not care; match variables are not set.

use crate::compile::{Entry, Template};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::limits::sieve::BODY_BYTES_MAX;
use crate::matching::Comparison;
use crate::run::{Halt, Run, Test};
use protocols_base::mime::{Part, Structure, part_text, read_range, visible_text};
use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

const XHTML: &str = "application/xhtml+xml";

pub(super) const BODY: Entry<dyn Test> = Entry {
    name: "body",
    needs: Some(Extension::Body),
    compile: |call| {
        let is_raw = call.one_of(&[("raw", None, true), ("text", None, false)])?;
        let transform = match (is_raw, call.tagged_list("content", None)?) {
            (Some(_), Some(_)) => {
                return Err(ScriptError::new(call.at, "body accepts only one of :raw, :text, :content"));
            }
            (Some(true), None) => Transform::Raw,
            (_, None) => Transform::Text,
            (None, Some(types)) => Transform::Content(types),
        };
        let comparison = Comparison::of(call)?;
        Ok(Box::new(Body { transform, comparison, keys: comparison.keys(call)? }))
    },
};

#[derive(Debug)]
struct Body {
    transform: Transform,
    comparison: Comparison,
    keys: Vec<Template>,
}

/// Which texts are compared (RFC 5173 section 5).
#[derive(Debug)]
enum Transform {
    /// The body as it stands.
    Raw,
    /// Parts of these types, each for itself.
    Content(Vec<Template>),
    /// What a person reads.
    Text,
}

/// The texts of `:text`, decoded once for all the rules of a script.
pub(crate) struct BodyText {
    /// Of the message that they are from: `replace` and `enclose` make a new one.
    structure: Arc<Structure>,
    texts: Vec<String>,
    upper_case: Vec<String>,
}

/// Whether a part is HTML or XHTML.
pub(crate) fn is_markup(part: &Part) -> bool {
    is_type(part, "text/html") || is_type(part, XHTML)
}

/// Whether a part has this type: `text/plain`, `text`, or any type for an empty string.
fn is_type(part: &Part, wanted: &str) -> bool {
    match wanted.split_once('/') {
        None => wanted.is_empty() || wanted.eq_ignore_ascii_case(&part.media_type),
        Some((kind, subtype)) => {
            kind.eq_ignore_ascii_case(&part.media_type) && subtype.eq_ignore_ascii_case(&part.subtype)
        }
    }
}

fn text_in(run: &mut Run<'_>, part: &Part, bytes_max: usize) -> Result<String, Halt> {
    let text = part_text(part, run.mail.source(), bytes_max)?.text;
    run.spend(text.len() * 4)?;
    Ok(text)
}

/// Octets of the message as they stand.
fn text_at(run: &mut Run<'_>, range: Range<u64>) -> Result<String, Halt> {
    let octets = read_range(run.mail.source(), range, BODY_BYTES_MAX)?;
    run.spend(octets.len() * 4)?;
    Ok(String::from_utf8_lossy(&octets).replace("\r\n", "\n"))
}

/// The texts of a part for `:content`. A container has only what stands around its parts.
fn contents(run: &mut Run<'_>, structure: &Structure, part: &Part, left: usize) -> Result<Vec<String>, Halt> {
    let mut children = structure.children(part);
    let Some(first) = children.next() else { return Ok(vec![text_in(run, part, left)?]) };
    if part.is_message() {
        return Ok(vec![text_at(run, first.header.clone())?]);
    }
    let last = children.last().unwrap_or(first);
    // The boundaries belong to neither: the line before the first part, and the one behind the last part.
    let before = text_at(run, part.body.start..first.header.start)?;
    let before = before.trim_end_matches('\n').rsplit_once('\n').map_or("", |(text, _)| text);
    let behind = text_at(run, last.body.end..part.body.end)?;
    let behind = behind.trim_start_matches('\n').split_once('\n').map_or("", |(_, text)| text);
    Ok(vec![before.to_owned(), behind.to_owned()])
}

impl Body {
    fn cached_text(&self, run: &mut Run<'_>) -> Result<Arc<BodyText>, Halt> {
        let structure = run.mail.structure()?;
        if let Some(cached) = run.body_text.as_ref().filter(|cached| Arc::ptr_eq(&cached.structure, &structure)) {
            return Ok(Arc::clone(cached));
        }
        let texts = self.texts(run)?;
        let upper_case = texts.iter().map(|text| text.to_ascii_uppercase()).collect();
        Ok(Arc::clone(run.body_text.insert(Arc::new(BodyText { structure, texts, upper_case }))))
    }

    fn texts(&self, run: &mut Run<'_>) -> Result<Vec<String>, Halt> {
        let structure = run.mail.structure()?;
        let Some(root) = structure.root() else { return Ok(Vec::new()) };
        let types = match &self.transform {
            Transform::Raw => return Ok(vec![text_at(run, root.body.clone())?]),
            Transform::Text => vec![Cow::Borrowed("text"), Cow::Borrowed(XHTML)],
            Transform::Content(types) => run.texts(types)?,
        };
        let (mut texts, mut left) = (Vec::new(), BODY_BYTES_MAX);
        for part in structure.parts.iter().filter(|part| types.iter().any(|wanted| is_type(part, wanted))) {
            let mut found = contents(run, &structure, part, left)?;
            if matches!(self.transform, Transform::Text) && is_markup(part) {
                found.iter_mut().for_each(|text| *text = visible_text(text));
            }
            left = left.saturating_sub(found.iter().map(String::len).sum());
            texts.append(&mut found);
            if left == 0 {
                break;
            }
        }
        Ok(texts)
    }
}

impl Test for Body {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        // RFC 5173 section 4: a message without the line that ends its header has no body, not even an empty one.
        if !run.mail.has_body() {
            return Ok(false);
        }
        let keys = run.texts(&self.keys)?;
        let keys: Vec<Cow<'_, str>> = keys
            .into_iter()
            .map(|key| if key.contains('\r') { Cow::Owned(key.replace("\r\n", "\n")) } else { key })
            .collect();
        if !matches!(self.transform, Transform::Text) {
            let texts = self.texts(run)?;
            return run.compare_silently(&self.comparison, &texts, &keys);
        }
        let cached = self.cached_text(run)?;
        let Some(comparison) = self.comparison.of_upper_case() else {
            return run.compare_silently(&self.comparison, &cached.texts, &keys);
        };
        let keys: Vec<Cow<'_, str>> = keys.iter().map(|key| key.to_ascii_uppercase().into()).collect();
        run.compare_silently(&comparison, &cached.upper_case, &keys)
    }
}
