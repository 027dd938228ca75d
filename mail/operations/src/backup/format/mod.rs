//! The stored form of a backup. It falls under the promise on stored data: every later release reads it.

mod envelope;
mod history;
mod objects;
mod pack;
mod repository;

pub use envelope::Key;
pub use history::{Chain, Generation, History};
pub use objects::{Catalog, Checkpoint, Kind, Location, Manifest, Name, Rows, SavedGroup, Segment, Upload};
pub use pack::{PackReader, PackWriter};
pub use repository::{GroupObjects, HEADER, Repository, Work};

/// The version of the backup format that this release writes.
const VERSION: u8 = 1;
