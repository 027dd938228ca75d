//! The HTML elements and attributes that a message may have. Everything else is dropped: forms, frames, plug-ins, scripts, vector
//! graphics, formulas.

/// How an element closes others, as far as mail needs it (HTML, section 13.2.6.4.7).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Has no content and no end tag.
    Void,
    /// Opened again when the element around it ends before it does.
    Formatting,
    /// Other elements within a line.
    Inline,
    /// Ends a paragraph.
    Block,
    /// `li`, `dt`, `dd`: ends the one before it.
    Item,
    /// The table itself.
    Table,
    /// Rows and groups of rows.
    Rows,
    /// Cells and captions.
    Cell,
}

/// Elements with their kind, in alphabetical order.
const ELEMENTS: [(&str, Kind); 70] = [
    ("a", Kind::Formatting),
    ("abbr", Kind::Inline),
    ("address", Kind::Block),
    ("article", Kind::Block),
    ("aside", Kind::Block),
    ("b", Kind::Formatting),
    ("bdi", Kind::Inline),
    ("bdo", Kind::Inline),
    ("big", Kind::Formatting),
    ("blockquote", Kind::Block),
    ("br", Kind::Void),
    ("caption", Kind::Cell),
    ("center", Kind::Block),
    ("cite", Kind::Inline),
    ("code", Kind::Formatting),
    ("col", Kind::Void),
    ("colgroup", Kind::Rows),
    ("dd", Kind::Item),
    ("del", Kind::Inline),
    ("details", Kind::Block),
    ("dfn", Kind::Inline),
    ("div", Kind::Block),
    ("dl", Kind::Block),
    ("dt", Kind::Item),
    ("em", Kind::Formatting),
    ("figcaption", Kind::Block),
    ("figure", Kind::Block),
    ("font", Kind::Formatting),
    ("footer", Kind::Block),
    ("h1", Kind::Block),
    ("h2", Kind::Block),
    ("h3", Kind::Block),
    ("h4", Kind::Block),
    ("h5", Kind::Block),
    ("h6", Kind::Block),
    ("header", Kind::Block),
    ("hr", Kind::Void),
    ("i", Kind::Formatting),
    ("img", Kind::Void),
    ("ins", Kind::Inline),
    ("kbd", Kind::Inline),
    ("li", Kind::Item),
    ("main", Kind::Block),
    ("mark", Kind::Inline),
    ("nav", Kind::Block),
    ("ol", Kind::Block),
    ("p", Kind::Block),
    ("pre", Kind::Block),
    ("q", Kind::Inline),
    ("s", Kind::Formatting),
    ("samp", Kind::Inline),
    ("section", Kind::Block),
    ("small", Kind::Formatting),
    ("span", Kind::Inline),
    ("strike", Kind::Formatting),
    ("strong", Kind::Formatting),
    ("sub", Kind::Inline),
    ("summary", Kind::Block),
    ("sup", Kind::Inline),
    ("table", Kind::Table),
    ("tbody", Kind::Rows),
    ("td", Kind::Cell),
    ("tfoot", Kind::Rows),
    ("th", Kind::Cell),
    ("thead", Kind::Rows),
    ("tr", Kind::Rows),
    ("tt", Kind::Formatting),
    ("u", Kind::Formatting),
    ("ul", Kind::Block),
    ("wbr", Kind::Void),
];

/// Attributes in alphabetical order. `class` is for style sheets, and `id` also for links within the message.
const ATTRIBUTES: [&str; 38] = [
    "align",
    "alt",
    "background",
    "bgcolor",
    "border",
    "bordercolor",
    "cellpadding",
    "cellspacing",
    "class",
    "clear",
    "color",
    "colspan",
    "datetime",
    "dir",
    "face",
    "height",
    "href",
    "hspace",
    "id",
    "lang",
    "noshade",
    "nowrap",
    "open",
    "reversed",
    "role",
    "rowspan",
    "rules",
    "size",
    "span",
    "src",
    "start",
    "style",
    "text",
    "title",
    "type",
    "valign",
    "vspace",
    "width",
];

/// Elements that are dropped with their content.
pub const DROPPED: [&str; 16] = [
    "applet",
    "audio",
    "canvas",
    "iframe",
    "math",
    "noembed",
    "noframes",
    "plaintext",
    "script",
    "select",
    "style",
    "svg",
    "template",
    "title",
    "video",
    "xmp",
];

/// The element of this name, in any case.
pub fn element(name: &str) -> Option<(&'static str, Kind)> {
    let lower = name.to_ascii_lowercase();
    let at = ELEMENTS.binary_search_by_key(&lower.as_str(), |(name, _)| name).ok()?;
    ELEMENTS.get(at).copied()
}

/// The attribute of this name, in any case.
pub fn attribute(name: &str) -> Option<&'static str> {
    let lower = name.to_ascii_lowercase();
    ATTRIBUTES.get(ATTRIBUTES.binary_search(&lower.as_str()).ok()?).copied()
}

/// The names of all elements.
pub fn elements() -> impl Iterator<Item = &'static str> {
    ELEMENTS.into_iter().map(|(name, _)| name)
}

/// The names of all attributes.
pub fn attributes() -> impl Iterator<Item = &'static str> {
    ATTRIBUTES.into_iter()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tables_are_in_order_and_nothing_is_both_kept_and_dropped() {
        assert!(ELEMENTS.is_sorted_by(|(one, _), (next, _)| one < next) && ATTRIBUTES.is_sorted());
        assert_eq!((element("TABLE"), attribute("onClick")), (Some(("table", Kind::Table)), None));
        assert!(DROPPED.iter().all(|name| element(name).is_none()));
    }
}
