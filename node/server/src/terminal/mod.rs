//! What the command line and a starting node share: safe text, tables and exit codes.

mod exit_code;
pub mod printable;
mod table;

pub use exit_code::Exit;
pub use table::table;
