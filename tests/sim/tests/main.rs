//! A sample of seeds. `.ci/full` runs a thousand, optimised.

mod branches;
mod executor;
mod imap_and_jmap;
mod named;
mod seeds;
