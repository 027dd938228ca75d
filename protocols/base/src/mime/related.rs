//! Compound documents: the root of a `multipart/related` (RFC 2387), and the parts that URLs in its HTML name, by
//! Content-ID (RFC 2392) or Content-Location (RFC 2557).

use std::collections::BTreeMap;

use percent_encoding::percent_decode_str;

use super::parameters::{Parameter, find_parameter};
use super::structure::{Part, Structure};
use crate::limits::mime::LOCATION_SEGMENTS_MAX;

/// The position among its children of the part that `start` names, or else of the first one of the type in `type`
/// (RFC 2387 section 3). 0 for other multiparts, and if that part has no text to read, like the SMIL of an MMS.
pub fn related_root(structure: &Structure, multipart: &Part) -> usize {
    if &*multipart.subtype != "related" {
        return 0;
    }
    let parameter = |name: &str| find_parameter(&multipart.parameters, name).map(Parameter::decoded);
    let bare = |id: &str| id.trim().trim_matches(['<', '>']).to_owned();
    let children = || structure.children(multipart).enumerate();
    let by_id = parameter("start").and_then(|start| {
        let start = bare(&start);
        children().find(|(_, part)| part.content_id.as_ref().is_some_and(|id| bare(&id.decoded()) == start))
    });
    let by_type = parameter("type").and_then(|kind| {
        let (media_type, subtype) = kind.trim().split_once('/')?;
        children().find(|(_, part)| {
            part.media_type.eq_ignore_ascii_case(media_type) && part.subtype.eq_ignore_ascii_case(subtype)
        })
    });
    by_id.or(by_type).filter(|(_, part)| is_readable(part)).map_or(0, |(at, _)| at)
}

fn is_readable(part: &Part) -> bool {
    part.is_multipart() || part.is_text() && matches!(&*part.subtype, "plain" | "html") && !part.is_attachment()
}

/// Finds parts by the URLs that name them.
#[derive(Debug, Default)]
pub struct RelatedParts<T> {
    ids: BTreeMap<String, T>,
    locations: BTreeMap<String, T>,
}

impl<T: Clone> RelatedParts<T> {
    /// `id` has no angle brackets. Of two parts with one name, the later one is found.
    pub fn add(&mut self, part: T, id: Option<&str>, location: Option<&str>) {
        if let Some(id) = id {
            self.ids.insert(id.to_owned(), part.clone());
        }
        let Some(location) = location.map(comparable).filter(|location| !location.is_empty()) else { return };
        // A relative URL is an end of the location, whichever header or element gives its base.
        for (slash, _) in location.rmatch_indices('/').take(LOCATION_SEGMENTS_MAX) {
            if let Some(end) = location.get(slash + 1..).filter(|end| !end.is_empty()) {
                self.locations.entry(end.to_owned()).or_insert_with(|| part.clone());
            }
        }
        self.locations.insert(location, part);
    }

    pub fn find(&self, url: &str) -> Option<&T> {
        match url.split_at_checked(4).filter(|(scheme, _)| scheme.eq_ignore_ascii_case("cid:")) {
            Some((_, id)) => self.ids.get(id).or_else(|| self.ids.get(&*percent_decode_str(id).decode_utf8_lossy())),
            None if self.locations.is_empty() => None,
            None => self.locations.get(&comparable(url)),
        }
    }
}

/// Without a fragment, escapes, the white space of folding (RFC 2557 section 4.4.2), and a leading `/`, `./` or `../`.
fn comparable(url: &str) -> String {
    let mut url = percent_decode_str(url.split('#').next().unwrap_or_default()).decode_utf8_lossy().into_owned();
    url.retain(|character| !character.is_whitespace() && character != '"');
    url.trim_start_matches(['.', '/']).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_names_a_part_by_its_id_or_location() {
        let mut parts = RelatedParts::<u32>::default();
        parts.add(1, Some("a@b"), Some("my chart.png"));
        parts.add(2, None, Some("https://a.example/img/ logo.png"));
        parts.add(3, None, Some("logo.png"));
        parts.add(4, None, Some("100%25.png"));
        for (url, expected) in [
            ("CID:a%40b", Some(1)),
            ("./my%20chart.png#x", Some(1)),
            ("https://a.example/img/logo.png", Some(2)),
            ("//a.example/img/logo.png", Some(2)),
            ("../img/logo.png", Some(2)),
            ("logo.png", Some(3)),
            ("100%.png", Some(4)),
            ("https://b.example/logo.png", None),
            ("cid:logo.png", None),
            ("go.png", None),
            ("", None),
        ] {
            assert_eq!(parts.find(url).copied(), expected, "{url}");
        }
    }
}
