//! A sample of seeds. `.ci/full` runs a thousand, optimised.

mod imap_and_jmap;
mod named;
mod seeds;
