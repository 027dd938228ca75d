//! Gathers the items of an import into batches of about one entry, with the words by which a report names them.

use super::Item;
use crate::limits::dav::{IMPORT_BYTES_PER_STEP_MAX, TITLE_BYTES_MAX};
use crate::plan::cut;
use model::limits::RESOURCES_PER_ENTRY_MAX;
use protocols_ical::file::{Contents, Skipped};
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;

#[derive(Debug, Default)]
pub struct Batch {
    pub items: Vec<Item>,
    /// One for each item.
    pub labels: Vec<String>,
    /// What cannot become an item: its label, and why.
    pub skipped: Vec<(String, String)>,
    bytes: usize,
}

impl Batch {
    /// The most bytes that the items of a batch can have.
    pub const BYTES_MAX: usize = IMPORT_BYTES_PER_STEP_MAX + RESOURCE_BYTES_MAX;

    /// The next objects of a file; `None` at its end.
    pub fn of_file(contents: &mut Contents) -> Option<Batch> {
        let mut batch = Batch::default();
        while !batch.is_full()
            && let Some(next) = contents.next()
        {
            match next {
                Ok(object) => {
                    let label = format!("{} (UID {})", quoted(&object.title()), cut(&object.uid, TITLE_BYTES_MAX));
                    batch.push(label, Item { name: None, bytes: object.write().into() });
                }
                Err(Skipped { title, why, .. }) => batch.skipped.push((quoted(&title), why.to_string())),
            }
        }
        (!batch.items.is_empty() || !batch.skipped.is_empty()).then_some(batch)
    }

    /// Not to be called on a full batch.
    pub fn push(&mut self, label: String, item: Item) {
        if item.bytes.len() > RESOURCE_BYTES_MAX {
            return self.skipped.push((label, format!("more than {RESOURCE_BYTES_MAX} bytes")));
        }
        self.bytes += item.bytes.len();
        self.items.push(item);
        self.labels.push(label);
    }

    pub fn is_full(&self) -> bool {
        self.items.len() + self.skipped.len() >= RESOURCES_PER_ENTRY_MAX || self.bytes >= IMPORT_BYTES_PER_STEP_MAX
    }
}

fn quoted(title: &str) -> String {
    if title.is_empty() { "untitled".to_owned() } else { format!("\"{}\"", cut(title, TITLE_BYTES_MAX)) }
}
