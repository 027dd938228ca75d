//! Cuts listings into pages, bounded in items and in bytes.

use crate::limits::admin::{ADMIN_PAGE_BYTES_MAX, ADMIN_PAGE_ITEMS_MAX};
use mail_api::admin::Page;
use serde::Serialize;

/// The first items of a page that fit into one reply, at least one. For items whose size varies widely; the client asks for the rest.
pub fn fitting<T: Serialize>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut room = ADMIN_PAGE_BYTES_MAX;
    let fits = |item: &T| {
        let (had_room, bytes) = (room > 0, serde_json::to_vec(item).map_or(0, |json| json.len() + 1));
        room = room.saturating_sub(bytes);
        had_room
    };
    items.into_iter().take_while(fits).collect()
}

/// The items after the page's mark, sorted by name, up to the bound.
pub(super) fn page_of<T>(mut items: Vec<T>, page: &Page, name: impl Fn(&T) -> &str) -> Vec<T> {
    if let Some(after) = &page.after {
        items.retain(|item| name(item) > after.as_str());
    }
    items.sort_by(|left, right| name(left).cmp(name(right)));
    items.truncate(ADMIN_PAGE_ITEMS_MAX);
    items
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_follow_one_another_without_gap_or_repeat() {
        let all: Vec<String> = (0..2_500).map(|number| format!("{number:05}")).collect();
        let (mut seen, mut page) = (Vec::new(), Page::default());
        loop {
            let items = page_of(all.iter().rev().cloned().collect(), &page, |item| item);
            let Some(last) = items.last() else { break };
            page.after = Some(last.clone());
            seen.extend(items);
        }
        assert_eq!(seen, all);
    }
}
