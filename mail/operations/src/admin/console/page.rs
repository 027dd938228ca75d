//! The arguments that all searches share, and where a page ends.

use crate::admin::fitting;
use crate::limits::admin::ADMIN_PAGE_ITEMS_MAX;
use crate::limits::console::{PAGE_ITEMS, SEARCH_BYTES_MAX};
use mail_api::admin::AdminError;
use serde::Serialize;

pub fn limit(asked: Option<u32>) -> Result<usize, AdminError> {
    match asked.map_or(PAGE_ITEMS, |limit| limit as usize) {
        limit @ 1..=ADMIN_PAGE_ITEMS_MAX => Ok(limit),
        _ => Err(AdminError::refused(format!("limit must be from 1 to {ADMIN_PAGE_ITEMS_MAX}"))),
    }
}

pub fn text(asked: Option<&str>) -> Result<&str, AdminError> {
    let text = Some(asked.unwrap_or_default().trim()).filter(|text| text.len() <= SEARCH_BYTES_MAX);
    text.ok_or_else(|| AdminError::refused(format!("a search text has at most {SEARCH_BYTES_MAX} bytes")))
}

/// The items of the first `limit` keys, as many as fit a reply, and the last key used if any are left.
/// `read` returns `None` for a key whose row no longer matches.
pub fn fill<K: Clone, T: Serialize, E>(
    keys: &[K],
    limit: usize,
    mut read: impl FnMut(&K) -> Result<Option<T>, E>,
) -> Result<(Vec<T>, Option<K>), E> {
    let (mut failure, mut used) = (None, keys.len().min(limit));
    let results = keys.iter().take(limit).map_while(|key| read(key).map_err(|error| failure = Some(error)).ok());
    let mut positions = Vec::new();
    let items = fitting(results.enumerate().filter_map(|(position, item)| item.inspect(|_| positions.push(position))));
    if let Some(left_out) = positions.get(items.len()) {
        used = *left_out;
    }
    failure.map_or_else(|| Ok((items, keys[..used].last().filter(|_| used < keys.len()).cloned())), Err)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::admin::ADMIN_PAGE_BYTES_MAX;

    #[test]
    fn the_cursor_skips_no_key() {
        let page = |limit, bytes| {
            let read = |key: &u8| Ok::<_, ()>((*key != 2).then(|| "x".repeat(bytes)));
            fill(&[1, 2, 3, 4], limit, read).map(|(items, next)| (items.len(), next)).unwrap()
        };
        assert_eq!(
            [page(4, 1), page(2, 1), page(4, ADMIN_PAGE_BYTES_MAX / 2)],
            [(3, None), (1, Some(2)), (2, Some(3))]
        );
    }
}
