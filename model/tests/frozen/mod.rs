//! The bytes of every variant of every replicated command and reply. bincode is positional: a changed field or a moved
//! variant makes old logs unreadable and breaks clusters of two releases.
//!
//! `format-N.txt` has the bytes that the release of format N added; a released file never changes. A new variant does
//! not compile without a sample, and the test prints its line for the file of the current format.

mod directory;
mod reply;
mod shard;
mod spam;

pub use directory::{access_commands, directory_commands, member_commands, sync, sync_changes};
pub use shard::{mailbox_commands, queue_commands};
pub use spam::spam_commands;

use model::{Feature, codec};
use serde::{Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;
use std::fmt::Debug;

const FILES: [(u32, &str); 12] = [
    (2, include_str!("format-2.txt")),
    (11, include_str!("format-11.txt")),
    (12, include_str!("format-12.txt")),
    (13, include_str!("format-13.txt")),
    (14, include_str!("format-14.txt")),
    (15, include_str!("format-15.txt")),
    (16, include_str!("format-16.txt")),
    (17, include_str!("format-17.txt")),
    (18, include_str!("format-18.txt")),
    (19, include_str!("format-19.txt")),
    (20, include_str!("format-20.txt")),
    (21, include_str!("format-21.txt")),
];

/// One variant. Neighbouring fields have different values, so that swapping two changes the bytes.
pub struct Sample<T> {
    pub name: &'static str,
    /// The format that introduced it.
    pub since: u32,
    pub value: T,
}

/// Lists `format Variant fields` for every variant of an enum; the `match` rejects an incomplete list.
macro_rules! samples {
    ($type:ident: $($since:literal $variant:ident $({ $($named:tt)* })? $(( $($unnamed:tt)* ))?),+ $(,)?) => {
        [$(crate::frozen::Sample {
            name: concat!(stringify!($type), "::", stringify!($variant)),
            since: $since,
            value: $type::$variant $({ $($named)* })? $(( $($unnamed)* ))?,
        }),+]
        .into_iter()
        .inspect(|sample| match sample.value {
            $($type::$variant { .. })|+ => {}
        })
        .collect::<Vec<_>>()
    };
}
use samples;

/// The values that `format` has.
pub fn up_to<T>(format: u32, samples: Vec<Sample<T>>) -> impl Iterator<Item = T> {
    samples.into_iter().filter(move |sample| sample.since <= format).map(|sample| sample.value)
}

/// Each sample by name: its format, and its bytes in hexadecimal.
#[derive(Default)]
struct Encoded(BTreeMap<&'static str, (u32, String)>);

impl Encoded {
    fn add<T: Serialize + DeserializeOwned + PartialEq + Debug>(&mut self, samples: Vec<Sample<T>>) {
        for Sample { name, since, value } in samples {
            let bytes = codec::encode(&value);
            assert_eq!(codec::decode::<T>(&bytes).unwrap(), value);
            self.0.insert(name, (since, bytes.iter().map(|byte| format!("{byte:02x}")).collect()));
        }
    }
}

#[test]
fn every_variant_has_the_bytes_of_its_release() {
    let mut encoded = Encoded::default();
    directory::encode(&mut encoded);
    shard::encode(&mut encoded);
    spam::encode(&mut encoded);
    reply::encode(&mut encoded);
    for (format, file) in FILES {
        for (name, bytes) in file.lines().map(|line| line.split_once(' ').unwrap()) {
            let (since, now) = encoded.0.remove(name).unwrap_or_else(|| panic!("{name} has no sample"));
            assert_eq!(now, bytes, "{name} of format {format} has changed; add a new variant instead");
            let first_file = FILES.iter().map(|(format, _)| *format).find(|format| since <= *format);
            assert_eq!(first_file, Some(format), "{name} is in the wrong file");
        }
    }
    let new: String =
        encoded.0.iter().map(|(name, (since, bytes))| format!("format {since}: {name} {bytes}\n")).collect();
    assert!(new.is_empty(), "not frozen yet:\n{new}");
}

#[test]
fn every_command_is_gated_by_the_format_that_introduced_it() {
    fn check<T>(samples: Vec<Sample<T>>, feature: impl Fn(&T) -> Option<Feature>) {
        for Sample { name, since, value } in samples {
            assert_eq!(feature(&value).map_or(1, Feature::since), since, "{name}");
        }
    }
    check(directory_commands(), |command| command.feature());
    check(member_commands(), |command| Some(command.feature()));
    check(access_commands(), |command| Some(command.feature()));
    check(mailbox_commands(), |command| command.feature());
    check(queue_commands(), |command| command.feature());
}

#[test]
fn no_proposer_can_miss_rules() {
    let mut encoded = Encoded::default();
    shard::encode(&mut encoded);
    let formats = encoded.0.iter().filter(|(name, _)| name.starts_with("Rules::")).map(|(_, (since, _))| *since);
    // A directory may lag, so for rules above the floor `by_latest_rules` would have to confirm the format.
    assert!(formats.max().unwrap() <= model::FLOOR);
}
