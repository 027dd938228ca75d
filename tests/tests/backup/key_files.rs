//! Key files that an editor has saved.

use super::{KEY, Shell};
use std::fs;

#[test]
#[ignore = "long: .ci/full processes"]
fn a_key_file_counts_as_its_bytes_and_else_as_its_text() {
    let shell = Shell::new(None);
    let _node = shell.start("live");
    let saved = format!("\u{feff}Mail backup\r\nkey: {KEY}\r\n");
    fs::write(shell.path("saved"), Vec::from_iter(saved.encode_utf16().flat_map(u16::to_le_bytes))).unwrap();
    shell.run("live", "backup set first --key-file key").ok();
    shell.run("live", "backup now").ok();
    shell.run("live", "backup set first --key-file saved").ok();
    for key in ["key", "saved"] {
        shell.run("empty", &format!("backup verify first --key-file {key}")).ok();
    }
    shell.run("live", "backup set second --key-file saved").ok();
    shell.run("live", "backup now").ok();
    shell.run("empty", "backup verify second --key-file saved").ok();
    shell.fails("empty", "backup verify second --key-file key", 1, "wrong key");
}
