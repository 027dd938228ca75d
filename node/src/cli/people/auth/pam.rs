//! Turns the flags of a PAM source into its options.

use clap::Args;
use mail_api::admin::PamOptions;
use std::io;

/// Which system users become accounts.
#[derive(Debug, Args)]
pub struct PamFlags {
    /// Lowest uid that gets an account [default: 1000]
    #[arg(long, value_name = "UID")]
    pub min_uid: Option<u32>,
    /// Highest uid that gets an account [default: no limit]
    #[arg(long, value_name = "UID")]
    pub max_uid: Option<u32>,
    /// Follow renames by uid; safe only if uids are never reused and equal on all nodes
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    pub link_by_uid: Option<bool>,
}

/// Changes the options whose flags are given.
pub fn apply(flags: PamFlags, options: &mut PamOptions) -> io::Result<()> {
    options.min_uid = flags.min_uid.or(options.min_uid);
    options.max_uid = flags.max_uid.or(options.max_uid);
    options.link_by_uid = flags.link_by_uid.unwrap_or(options.link_by_uid);
    Ok(())
}
