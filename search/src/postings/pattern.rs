//! Which terms a search asks for, as the bytes that the dictionary has for them.

use super::BORDER;
use memchr::memmem::Finder;

/// Bytes that a term contains, with a [`BORDER`] on each side on which the term has to end with them.
pub struct Pattern {
    pub(super) finder: Finder<'static>,
}

impl Pattern {
    /// Terms that contain `bytes`, which are not empty: at their start and at their end, as far as these are demanded.
    pub fn new(is_at_start: bool, bytes: &[u8], is_at_end: bool) -> Pattern {
        let border = |is_there| if is_there { &[BORDER][..] } else { &[] };
        let bytes = [border(is_at_start), bytes, border(is_at_end)].concat();
        Pattern { finder: Finder::new(&bytes).into_owned() }
    }

    /// With what the terms begin, if they all begin alike, and whether that is the whole term.
    pub(super) fn start(&self) -> Option<(&[u8], bool)> {
        let start = self.finder.needle().strip_prefix(&[BORDER])?;
        Some(start.strip_suffix(&[BORDER]).map_or((start, false), |term| (term, true)))
    }
}
