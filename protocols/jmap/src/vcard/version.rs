//! Converts between vCard 3.0 (RFC 2426), as Apple writes it, and 4.0 (RFC 6350). Other lines keep their bytes.

use super::facts::is_blank;
use super::properties::{PICTURES, basic_timestamp};
use protocols_ical::content::{Component, Property};

pub(super) const APPLE_KIND: &str = "X-ADDRESSBOOKSERVER-KIND";
pub(super) const APPLE_MEMBER: &str = "X-ADDRESSBOOKSERVER-MEMBER";
/// Names the year of a date that has none.
pub(super) const APPLE_OMIT_YEAR: &str = "X-APPLE-OMIT-YEAR";
const APPLE_NO_YEAR: &str = "1604";

/// The card in that version, byte for byte if it has it; `None` when it is no vCard.
pub fn convert(vcard: &[u8], is_version_4: bool) -> Option<Vec<u8>> {
    let card = Component::parse(vcard).ok().filter(|card| card.name == "VCARD")?;
    if card.value("VERSION").map(str::trim) == Some(number(is_version_4)) {
        return Some(vcard.to_vec());
    }
    Some(converted(card, is_version_4).write())
}

pub(super) fn converted(mut card: Component, is_version_4: bool) -> Component {
    card.remove("VERSION");
    let lines = card.properties.iter().map(|line| property(line, is_version_4));
    card.properties = std::iter::once(Property::new("VERSION", number(is_version_4))).chain(lines).collect();
    // RFC 2426 section 3.1.2 requires it.
    if !is_version_4 && card.property("N").is_none() {
        card.set(Property::new("N", ";;;;"));
    }
    name_group(&mut card, None);
    card
}

/// Gives a group in version 3.0 its FN as N, where Apple's programs look for the name. An N that is neither blank nor
/// the `former` FN stays.
pub(super) fn name_group(card: &mut Component, former: Option<&str>) {
    if !card.value(APPLE_KIND).is_some_and(|kind| kind.trim().eq_ignore_ascii_case("group")) {
        return;
    }
    let Some(full) = card.property("FN").map(Property::text_value) else { return };
    let Some(name) = card.property_mut("N") else { return };

    let is_former = |former: &str| former != full && name.text_value().trim_end_matches(';') == former;
    if is_blank(name) || former.is_some_and(is_former) {
        name.set_value(&format!("{};;;;", Property::text("N", &full).value()));
    }
}

pub(super) fn is_4(card: &Component) -> bool {
    card.value("VERSION").map(str::trim) == Some("4.0")
}

fn number(is_version_4: bool) -> &'static str {
    if is_version_4 { "4.0" } else { "3.0" }
}

/// A property of either version in this one.
pub(super) fn property(line: &Property, is_version_4: bool) -> Property {
    let changed = if is_version_4 { upgraded(line) } else { downgraded(line) };
    let mut line = changed.unwrap_or_else(|| line.clone());
    let mut types = types(&line);
    if is_version_4 {
        line.set_parameter("CHARSET", None);
        if types.extract_if(.., |kind| kind.eq_ignore_ascii_case("pref")).count() > 0 {
            set_values(&mut line, "TYPE", &types);
            line.set_parameter("PREF", Some("1"));
        }
    } else {
        if line.parameter("PREF") == Some("1") {
            line.set_parameter("PREF", None);
            types.push("pref".to_owned());
        }
        set_values(&mut line, "TYPE", &types);
    }
    line
}

/// `None` if name and value stay.
fn upgraded(line: &Property) -> Option<Property> {
    let value = line.value().trim();
    match line.name() {
        APPLE_KIND => Some(renamed(line, "KIND")),
        APPLE_MEMBER => Some(renamed(line, "MEMBER")),
        "PHOTO" | "LOGO" => {
            line.parameter("ENCODING")
                .filter(|it| it.eq_ignore_ascii_case("b") || it.eq_ignore_ascii_case("base64"))?;
            let data = base64(value)?;
            let sniffed = PICTURES.iter().find(|(start, _)| data.starts_with(start)).map(|(_, format)| *format);
            let format = sniffed.or(line.parameter("TYPE"))?.to_ascii_lowercase();
            let format = format.trim_start_matches("image/");
            let uri = is_token(format).then(|| format!("data:image/{format};base64,{data}"))?;
            Some(with_value(line, &uri, &["ENCODING", "TYPE", "VALUE"]))
        }
        "BDAY" | "ANNIVERSARY" => {
            let digits = digits_of_date(line)?;
            let date = match digits.split_at_checked(4)? {
                (day, "") if value.starts_with("--") => format!("--{day}"),
                (_, day) if day.len() != 4 => return None,
                (year, day) if year == line.parameter(APPLE_OMIT_YEAR).unwrap_or(APPLE_NO_YEAR) => format!("--{day}"),
                (year, day) => format!("{year}{day}"),
            };
            Some(with_value(line, &date, &["VALUE", APPLE_OMIT_YEAR]))
        }
        "REV" => Some(with_value(line, &basic_timestamp(value)?, &["VALUE"])),
        "GEO" if !value.contains(':') => Some(with_value(line, &format!("geo:{}", value.replace(';', ",")), &[])),
        _ => None,
    }
}

/// `None` if name and value stay.
fn downgraded(line: &Property) -> Option<Property> {
    let value = line.value().trim();
    match line.name() {
        "KIND" if value.eq_ignore_ascii_case("group") => Some(renamed(line, APPLE_KIND)),
        "MEMBER" => Some(renamed(line, APPLE_MEMBER)),
        "PHOTO" | "LOGO" if value.starts_with("http:") || value.starts_with("https:") => {
            Some(line.clone().with("VALUE", "uri"))
        }
        "PHOTO" | "LOGO" => {
            // Some programs escape the URI as text.
            let (head, data) = value.strip_prefix("data:image/")?.split_once(',')?;
            let format = head.trim_end_matches('\\').strip_suffix(";base64")?.trim_end_matches('\\');
            let data = base64(data).filter(|_| is_token(format))?;
            let line = with_value(line, &data, &["VALUE", "MEDIATYPE"]);
            Some(line.with("ENCODING", "b").with("TYPE", &format.to_ascii_uppercase()))
        }
        "BDAY" | "ANNIVERSARY" => {
            let digits = digits_of_date(line)?;
            let has_year = !value.starts_with("--");
            let (year, day) = if has_year { digits.split_at_checked(4)? } else { (APPLE_NO_YEAR, digits.as_str()) };
            let (month, day) = day.split_at_checked(2).filter(|(_, day)| day.len() == 2)?;
            let line = with_value(line, &format!("{year}-{month}-{day}"), &[]);
            Some(if has_year { line } else { line.with(APPLE_OMIT_YEAR, year) })
        }
        "TEL" => match value.strip_prefix("tel:") {
            Some(number) => Some(with_value(line, &number.replace(';', "\\;"), &["VALUE"])),
            None => line.parameter("VALUE").filter(|_| is_text(line)).map(|_| with_value(line, value, &["VALUE"])),
        },
        "GEO" => {
            let (latitude, longitude) = value.strip_prefix("geo:")?.split_once(',')?;
            let both = format!("{};{longitude}", latitude.trim_end_matches('\\'));
            (!longitude.contains([',', ';'])).then(|| with_value(line, &both, &["VALUE"]))
        }
        _ => None,
    }
}

fn is_text(line: &Property) -> bool {
    line.parameter("VALUE").is_some_and(|kind| kind.eq_ignore_ascii_case("text"))
}

/// `None` for a text, or a date with a time.
fn digits_of_date(line: &Property) -> Option<String> {
    let digits = line.value().trim().replace('-', "");
    (!is_text(line) && digits.bytes().all(|octet| octet.is_ascii_digit())).then_some(digits)
}

/// Without the blanks that macOS folds with; `None` when it is no Base64.
fn base64(text: &str) -> Option<String> {
    let data: String = text.split_ascii_whitespace().collect();
    let is_valid = data.bytes().all(|octet| octet.is_ascii_alphanumeric() || b"+/=".contains(&octet));
    (is_valid && !data.is_empty()).then_some(data)
}

fn is_token(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|octet| octet.is_ascii_alphanumeric() || b"+-.".contains(&octet))
}

fn with_value(line: &Property, value: &str, obsolete: &[&str]) -> Property {
    let mut line = line.clone();
    line.set_value(value);
    obsolete.iter().for_each(|name| line.set_parameter(name, None));
    line
}

fn renamed(line: &Property, name: &str) -> Property {
    let mut new = Property::new(name, line.value());
    new.set_group(line.group());
    line.parameters().for_each(|(name, value)| new.add_parameter(name, value));
    new
}

/// Also those of `TYPE="work,voice"`.
pub(super) fn types(line: &Property) -> Vec<String> {
    values(line, "TYPE").iter().flat_map(|value| value.split(',')).map(str::to_owned).collect()
}

/// Of a parameter, named in upper case.
pub(super) fn values(line: &Property, parameter: &str) -> Vec<String> {
    line.parameters().filter(|(name, _)| *name == parameter).map(|(_, value)| value.to_owned()).collect()
}

pub(super) fn set_values(line: &mut Property, parameter: &str, new: &[String]) {
    if values(line, parameter) != new {
        line.set_parameter(parameter, None);
        new.iter().for_each(|value| line.add_parameter(parameter, value));
    }
}
