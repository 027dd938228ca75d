//! The content lines of iCalendar (RFC 5545 section 3.1) and vCard (RFC 6350 section 3.3) as a tree. A property that no
//! edit touches keeps its bytes. Names are compared without case, and values are not interpreted.

use crate::limits::ical::{COMPONENT_DEPTH_MAX, CONTENT_LINES_MAX, PARAMETER_VALUES_MAX};
use std::borrow::Cow;
use std::sync::Arc;

/// Without the line break.
const LINE_BYTES: usize = 75;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Invalid {
    /// `valid-calendar-data` or `valid-address-data`.
    #[error("{0}")]
    Syntax(String),
    /// `valid-calendar-object-resource`.
    #[error("{0}")]
    Object(String),
    /// The text names the limit.
    #[error("{0}")]
    TooLarge(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Component {
    /// In upper case.
    pub name: String,
    pub properties: Vec<Property>,
    pub components: Vec<Component>,
}

/// Clones share their text. Equality ignores folding, quoting, the case of names and the order of parameters.
#[derive(Clone, Debug)]
pub struct Property(Arc<Line>);

#[derive(Clone, Debug)]
struct Line {
    group: Option<String>,
    name: String,
    parameters: Vec<Parameter>,
    value: String,
    /// Folded, with CRLF; `None` after an edit.
    written: Option<String>,
}

#[derive(Clone, Debug)]
struct Parameter {
    name: String,
    /// Decoded. A parameter without `=` has one empty value.
    values: Vec<String>,
    written: String,
}

impl Component {
    pub fn new(name: &str) -> Component {
        Component { name: name.to_ascii_uppercase(), properties: Vec::new(), components: Vec::new() }
    }

    /// Exactly one component. Accepts a byte order mark, bare LF and blank lines. The caller bounds the size in bytes.
    pub fn parse(bytes: &[u8]) -> Result<Component, Invalid> {
        let bytes = whole_characters(bytes);
        let text = str::from_utf8(&bytes).map_err(|_| syntax("the text is not UTF-8"))?;
        if let Some(character) = text.chars().find(|character| is_forbidden(*character)) {
            return Err(syntax(format!("the character U+{:04X} is not allowed", u32::from(character))));
        }
        let mut open: Vec<Component> = Vec::new();
        let mut values_left = PARAMETER_VALUES_MAX;
        let mut lines = lines(text).filter(|line| !line.trim_ascii().is_empty()).zip(1_usize..);
        while let Some((line, number)) = lines.next() {
            if number > CONTENT_LINES_MAX {
                return Err(Invalid::TooLarge(format!("more than {CONTENT_LINES_MAX} content lines")));
            }
            let property = Property::read(line, &mut values_left)?;
            let property = property.ok_or_else(|| syntax(format!("content line {number} is malformed")))?;
            let misplaced = || syntax(format!("content line {number} is outside its component"));
            match (property.name(), property.value().trim_ascii()) {
                ("BEGIN", _) if open.len() == COMPONENT_DEPTH_MAX => {
                    return Err(Invalid::TooLarge(format!("more than {COMPONENT_DEPTH_MAX} levels of components")));
                }
                ("BEGIN", name) if is_name(name) => open.push(Component::new(name)),
                ("BEGIN", _) => return Err(syntax(format!("content line {number} names no component"))),
                ("END", name) => {
                    let closed = open.pop_if(|last| last.name.eq_ignore_ascii_case(name)).ok_or_else(misplaced)?;
                    match open.last_mut() {
                        Some(parent) => parent.components.push(closed),
                        None if lines.next().is_none() => return Ok(closed),
                        None => return Err(syntax("text follows the last END")),
                    }
                }
                _ => open.last_mut().ok_or_else(misplaced)?.properties.push(property.clone()),
            }
        }
        Err(syntax(if open.is_empty() { "the text is empty" } else { "a component has no END" }))
    }

    /// UTF-8 with CRLF. Properties come before subcomponents, as Outlook requires.
    pub fn write(&self) -> Vec<u8> {
        let mut text = String::new();
        self.write_to(&mut text);
        text.into_bytes()
    }

    fn write_to(&self, text: &mut String) {
        text.extend(["BEGIN:", self.name.as_str(), "\r\n"]);
        for property in &self.properties {
            text.push_str(&property.written());
        }
        for component in &self.components {
            component.write_to(text);
        }
        text.extend(["END:", self.name.as_str(), "\r\n"]);
    }

    /// The length of what `write` returns.
    pub fn size(&self) -> usize {
        let properties: usize = self.properties.iter().map(|property| property.written().len()).sum();
        let components: usize = self.components.iter().map(Component::size).sum();
        "BEGIN:\r\nEND:\r\n".len() + 2 * self.name.len() + properties + components
    }

    pub fn property(&self, name: &str) -> Option<&Property> {
        self.properties.iter().find(|property| property.is(name))
    }

    pub fn property_mut(&mut self, name: &str) -> Option<&mut Property> {
        self.properties.iter_mut().find(|property| property.is(name))
    }

    pub fn all<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a Property> {
        self.properties.iter().filter(move |property| property.is(name))
    }

    pub fn all_mut<'a>(&'a mut self, name: &str) -> impl Iterator<Item = &'a mut Property> {
        self.properties.iter_mut().filter(move |property| property.is(name))
    }

    /// The raw value of the first property of that name.
    pub fn value(&self, name: &str) -> Option<&str> {
        self.property(name).map(Property::value)
    }

    /// Replaces all properties of its name, at the place of the first.
    pub fn set(&mut self, property: Property) {
        let first = self.properties.iter().enumerate().find(|(_, old)| old.is(property.name()));
        let at = first.map_or(self.properties.len(), |(at, _)| at);
        let property = first.map(|(_, old)| old).filter(|old| **old == property).cloned().unwrap_or(property);
        self.remove(property.name());
        self.properties.insert(at, property);
    }

    /// Removes all properties of that name.
    pub fn remove(&mut self, name: &str) {
        self.properties.retain(|property| !property.is(name));
    }

    pub fn children<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a Component> {
        self.components.iter().filter(move |component| component.name.eq_ignore_ascii_case(name))
    }
}

impl Property {
    /// No argument, here or in an edit, can break the line: line breaks are escaped and control characters dropped.
    pub fn new(name: &str, raw_value: &str) -> Property {
        let name = as_name(name).to_ascii_uppercase();
        Property(Arc::new(Line {
            group: None,
            name,
            parameters: Vec::new(),
            value: as_value(raw_value),
            written: None,
        }))
    }

    /// With a value of the type TEXT.
    pub fn text(name: &str, unescaped: &str) -> Property {
        Property::new(name, &unescaped.replace('\\', "\\\\").replace(';', "\\;").replace(',', "\\,"))
    }

    /// As `set_parameter`: replaces other values of the parameter.
    pub fn with(mut self, parameter: &str, value: &str) -> Property {
        self.set_parameter(parameter, Some(value));
        self
    }

    /// In upper case, without the group.
    pub fn name(&self) -> &str {
        &self.0.name
    }

    pub fn is(&self, name: &str) -> bool {
        self.0.name.eq_ignore_ascii_case(name)
    }

    /// As written, such as `item1`.
    pub fn group(&self) -> Option<&str> {
        self.0.group.as_deref()
    }

    pub fn set_group(&mut self, group: Option<&str>) {
        if self.group() != group {
            self.edit().group = group.map(as_name).filter(|group| !group.is_empty());
        }
    }

    /// Unfolded, with its escapes.
    pub fn value(&self) -> &str {
        &self.0.value
    }

    /// The value as TEXT (RFC 5545 section 3.3.11). Google also escapes colons and quotes.
    pub fn text_value(&self) -> String {
        unescape(self.value(), '\\', |escaped| match escaped {
            'n' | 'N' => Some('\n'),
            '\\' | ';' | ',' | ':' | '"' => Some(escaped),
            _ => None,
        })
    }

    pub fn set_value(&mut self, raw_value: &str) {
        if self.value() != raw_value {
            self.edit().value = as_value(raw_value);
        }
    }

    /// The first value, unquoted and decoded (RFC 6868).
    pub fn parameter(&self, name: &str) -> Option<&str> {
        self.parameters().find(|(other, _)| other.eq_ignore_ascii_case(name)).map(|(_, value)| value)
    }

    /// Each value with its name in upper case. `TYPE=a,b` has two values, `TYPE="a,b"` one, and `WORK` an empty one.
    pub fn parameters(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.parameters.iter().flat_map(|it| it.values.iter().map(move |value| (it.name.as_str(), value.as_str())))
    }

    /// Replaces or removes all values of the parameter. The other parameters keep their spelling.
    pub fn set_parameter(&mut self, name: &str, value: Option<&str>) {
        if self.parameters().filter(|(other, _)| other.eq_ignore_ascii_case(name)).map(|(_, old)| old).eq(value) {
            return;
        }
        let parameters = &mut self.edit().parameters;
        let at = parameters.iter().position(|it| it.name.eq_ignore_ascii_case(name)).unwrap_or(parameters.len());
        parameters.retain(|it| !it.name.eq_ignore_ascii_case(name));
        if let Some(value) = value {
            parameters.insert(at, Parameter::new(name, value));
        }
    }

    /// Repeats the parameter if it is there already.
    pub fn add_parameter(&mut self, name: &str, value: &str) {
        self.edit().parameters.push(Parameter::new(name, value));
    }

    /// `keep` gets each name in upper case.
    pub fn retain_parameters(&mut self, keep: impl Fn(&str) -> bool) {
        if !self.0.parameters.iter().all(|parameter| keep(&parameter.name)) {
            self.edit().parameters.retain(|parameter| keep(&parameter.name));
        }
    }

    fn edit(&mut self) -> &mut Line {
        let line = Arc::make_mut(&mut self.0);
        line.written = None;
        line
    }

    /// Folded, with CRLF.
    pub fn written(&self) -> Cow<'_, str> {
        if let Some(written) = &self.0.written {
            return Cow::Borrowed(written);
        }
        let mut line = self.group().map(|group| format!("{group}.")).unwrap_or_default();
        line.push_str(self.name());
        line.extend(self.0.parameters.iter().flat_map(|parameter| [";", parameter.written.as_str()]));
        line.extend([":", self.value()]);
        let (mut folded, mut rest, mut room) = (String::new(), line.as_str(), LINE_BYTES);
        while rest.len() > room
            && let Some((head, tail)) = rest.split_at_checked(rest.floor_char_boundary(room))
        {
            folded.extend([head, "\r\n "]);
            (rest, room) = (tail, LINE_BYTES - 1);
        }
        folded.extend([rest, "\r\n"]);
        Cow::Owned(folded)
    }

    /// Reads one item of `lines`; `None` if it is malformed.
    ///
    /// contentline = [group "."] name *(";" param) ":" value CRLF
    pub(super) fn read(folded: &str, values_left: &mut usize) -> Result<Option<Property>, Invalid> {
        let (line, written) = unfold(folded);
        let Some((name, mut rest)) = split_before(&line, &[';', ':']) else { return Ok(None) };
        let (group, name) = name.rsplit_once('.').map_or((None, name), |(group, name)| (Some(group), name));
        if !is_name(name) || !group.is_none_or(|group| group.split('.').all(is_name)) {
            return Ok(None);
        }
        let mut parameters = Vec::new();
        while let Some(text) = rest.strip_prefix(';') {
            let Some((parameter, after)) = Parameter::read(text, *values_left) else { return Ok(None) };
            *values_left = values_left
                .checked_sub(parameter.values.len())
                .ok_or_else(|| Invalid::TooLarge(format!("more than {PARAMETER_VALUES_MAX} parameter values")))?;
            parameters.push(parameter);
            rest = after;
        }
        let (group, name) = (group.map(str::to_owned), name.to_ascii_uppercase());
        let Some(value) = rest.strip_prefix(':').map(str::to_owned) else { return Ok(None) };
        Ok(Some(Property(Arc::new(Line { group, name, parameters, value, written: Some(written) }))))
    }

    /// By name. The values of one name keep their order.
    pub(super) fn sorted_parameters(&self) -> Vec<(&str, &str)> {
        let mut parameters: Vec<_> = self.parameters().collect();
        parameters.sort_by_key(|(name, _)| *name);
        parameters
    }
}

impl PartialEq for Property {
    fn eq(&self, other: &Property) -> bool {
        (self.name(), self.value()) == (other.name(), other.value())
            && self.group().unwrap_or_default().eq_ignore_ascii_case(other.group().unwrap_or_default())
            && (self.parameters().eq(other.parameters()) || self.sorted_parameters() == other.sorted_parameters())
    }
}

impl Eq for Property {}

impl Parameter {
    fn new(name: &str, value: &str) -> Parameter {
        let name = as_name(name).to_ascii_uppercase();
        let value = value.replace(|character: char| character == '\r' || is_forbidden(character), "");
        let encoded = value.replace('^', "^^").replace('\n', "^n").replace('"', "^'");
        let quote = if encoded.contains([',', ';', ':']) { "\"" } else { "" };
        Parameter { written: format!("{name}={quote}{encoded}{quote}"), name, values: vec![value] }
    }

    /// The parameter at the start of `text`, and what follows it. Stops one value after `values_max`.
    ///
    /// param = param-name ["=" param-value *("," param-value)]
    fn read(text: &str, values_max: usize) -> Option<(Parameter, &str)> {
        let (name, mut rest) = split_before(text, &['=', ';', ':'])?;
        let mut values = Vec::new();
        while values.len() <= values_max
            && let Some(next) = rest.strip_prefix(['=', ','])
        {
            let (value, after) = match next.strip_prefix('"') {
                Some(quoted) => split_quoted(quoted)?,
                None => split_before(next, &[',', ';', ':'])?,
            };
            values.push(unescape(value, '^', |escaped| match escaped {
                'n' => Some('\n'),
                '\'' => Some('"'),
                '^' => Some('^'),
                _ => None,
            }));
            rest = after;
        }
        if values.is_empty() {
            values.push(String::new());
        }
        let written = text.get(..text.len() - rest.len())?.to_owned();
        Some((Parameter { name: name.to_ascii_uppercase(), values, written }, rest))
    }
}

/// Stored bytes as text for XML or JSON. Nothing is lost of what `Component::parse` accepts.
pub fn as_text(bytes: &[u8]) -> Cow<'_, str> {
    match str::from_utf8(bytes) {
        Ok(text) => Cow::Borrowed(text),
        Err(_) => Cow::Owned(String::from_utf8_lossy(&whole_characters(bytes)).into_owned()),
    }
}

/// Removes the folds that split a UTF-8 sequence (RFC 5545 section 3.1).
pub(super) fn whole_characters(bytes: &[u8]) -> Cow<'_, [u8]> {
    if str::from_utf8(bytes).is_ok() {
        return Cow::Borrowed(bytes);
    }
    let mut whole = Vec::with_capacity(bytes.len());
    for line in bytes.split_inclusive(|byte| *byte == b'\n') {
        if let [b' ' | b'\t', rest @ ..] = line
            && matches!(rest, [0x80..=0xbf, ..])
        {
            while whole.pop_if(|last: &mut u8| matches!(*last, b'\r' | b'\n')).is_some() {}
            whole.extend_from_slice(rest);
        } else {
            whole.extend_from_slice(line);
        }
    }
    Cow::Owned(whole)
}

/// With a space for each vertical tab and form feed, and without the other characters that [`Component::parse`] refuses.
/// `None` if it has none, or is not UTF-8.
pub fn without_controls(bytes: &[u8]) -> Option<String> {
    let bytes = whole_characters(bytes);
    let text = str::from_utf8(&bytes).ok().filter(|text| text.contains(is_forbidden))?;
    Some(text.replace(['\u{b}', '\u{c}'], " ").replace(is_forbidden, ""))
}

/// A vCard for an export, with the id of its contact as the UID that it lacks. An import finds the contact by that.
/// `None` if it has a UID, or is unreadable.
pub fn with_uid(vcard: &[u8], id: &[u8]) -> Option<Vec<u8>> {
    let mut card = Component::parse(vcard).ok()?;
    if card.property("UID").is_some_and(|uid| !uid.text_value().trim().is_empty()) {
        return None;
    }
    card.set(Property::text("UID", &String::from_utf8_lossy(id)));
    Some(card.write())
}

/// XML 1.0 cannot carry these, not even as references.
pub(super) fn is_forbidden(character: char) -> bool {
    matches!(character, '\0'..='\u{8}' | '\u{b}' | '\u{c}' | '\u{e}'..='\u{1f}' | '\u{fffe}' | '\u{ffff}')
}

/// Each content line with its folds, its line break and the blank lines after it.
pub(super) fn lines(text: &str) -> impl Iterator<Item = &str> {
    let mut rest = text.trim_start_matches('\u{feff}').trim_ascii_start();
    std::iter::from_fn(move || {
        let bytes = rest.as_bytes();
        let goes_on = |at: usize| matches!(bytes.get(at..), Some([b' ' | b'\t' | b'\n', ..] | [b'\r', b'\n', ..]));
        let end = memchr::memchr_iter(b'\n', bytes).map(|at| at + 1).find(|at| !goes_on(*at));
        let (line, after) = rest.split_at_checked(end.unwrap_or(bytes.len()))?;
        rest = after;
        (!line.is_empty()).then_some(line)
    })
}

/// The line without its folds, and with them. A bare CR is dropped, because some readers take it for a line break.
fn unfold(folded: &str) -> (String, String) {
    let (mut line, mut written) = (String::with_capacity(folded.len()), String::with_capacity(folded.len()));
    for part in folded.split('\n').map(|part| part.trim_matches('\r')).filter(|part| !part.is_empty()) {
        line.extend(part.get(usize::from(!written.is_empty())..).unwrap_or_default().split('\r'));
        written.extend(part.split('\r').chain(["\r\n"]));
    }
    (line, written)
}

fn split_before<'a>(text: &'a str, delimiters: &[char]) -> Option<(&'a str, &'a str)> {
    text.split_at_checked(text.find(delimiters)?)
}

/// Only a quote before a delimiter closes the value: programs write `CN="Ann "Nan" Lee"`.
fn split_quoted(text: &str) -> Option<(&str, &str)> {
    let mut splits = text.match_indices('"').filter_map(|(at, _)| Some((text.get(..at)?, text.get(at + 1..)?)));
    splits.find(|(_, after)| after.starts_with([',', ';', ':']))
}

/// An escape that `meaning` does not know stays as it is.
fn unescape(text: &str, escape: char, meaning: impl Fn(char) -> Option<char>) -> String {
    if !text.contains(escape) {
        return text.to_owned();
    }
    let mut plain = String::with_capacity(text.len());
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        let meant = characters.peek().filter(|_| character == escape).and_then(|next| meaning(*next));
        if meant.is_some() {
            characters.next();
        }
        plain.push(meant.unwrap_or(character));
    }
    plain
}

/// Wider than the RFCs: KDE writes `X-messaging/xmpp-All`.
fn is_name_character(character: char) -> bool {
    character.is_ascii_graphic() && !matches!(character, '"' | ',' | '.' | ':' | ';' | '=')
}

fn is_name(name: &str) -> bool {
    !name.is_empty() && name.chars().all(is_name_character)
}

fn as_name(name: &str) -> String {
    name.chars().filter(|character| is_name_character(*character)).collect()
}

fn as_value(value: &str) -> String {
    value.replace(|character: char| character == '\r' || is_forbidden(character), "").replace('\n', "\\n")
}

fn syntax(text: impl Into<String>) -> Invalid {
    Invalid::Syntax(text.into())
}

#[cfg(test)]
mod tests;
