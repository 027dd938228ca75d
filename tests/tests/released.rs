//! The built binary still has every interface of every release: `tests/released/interfaces.py` lists those of a binary,
//! and the text files beside it are its output for the releases.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::time::Duration;
use tests::programs::{Program, installed};

#[test]
fn every_released_interface_is_kept() {
    if !installed(&["python3"]) {
        return;
    }
    let (folder, home) = (Path::new(env!("CARGO_MANIFEST_DIR")).join("released"), tempfile::tempdir().unwrap());
    let arguments = [folder.join("interfaces.py"), std::path::absolute(tests::node::binary()).unwrap()];
    let listed = Program::new("python3", home.path()).args(arguments).patience(Duration::from_secs(600)).run().ok();
    let present: BTreeSet<&str> = listed.lines().collect();

    let files = fs::read_dir(&folder).unwrap().map(|entry| entry.unwrap().path());
    let releases: BTreeSet<_> = files.filter(|path| path.extension().is_some_and(|ending| ending == "txt")).collect();
    assert!(releases.len() >= 3, "{releases:?}");
    let mut missing = Vec::new();
    for release in releases {
        let (name, frozen) = (release.file_name().unwrap().display(), fs::read_to_string(&release).unwrap());
        assert!(frozen.contains("command mailnode status\n"), "{name} is incomplete");
        // A line that a later release has overruled is commented out, with the reason.
        let lost = frozen.lines().filter(|line| !line.starts_with('#') && !present.contains(*line));
        missing.extend(lost.map(|line| format!("{name}: {line}")));
    }
    assert!(missing.is_empty(), "released interfaces that the binary no longer has:\n{}", missing.join("\n"));
}
