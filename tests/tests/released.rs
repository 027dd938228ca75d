//! The built binary still has every interface of every release: `tests/released/interfaces.py` lists those of a binary,
//! and `interfaces.txt` beside it has the released ones, each after the first release that had it.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::time::Duration;
use tests::programs::{Program, require};

#[test]
#[ignore = "needs python3"]
fn every_released_interface_is_kept() {
    require(&["python3"]);
    let (folder, home) = (Path::new(env!("CARGO_MANIFEST_DIR")).join("released"), tempfile::tempdir().unwrap());
    let arguments = [folder.join("interfaces.py"), std::path::absolute(tests::node::binary()).unwrap()];
    let listed = Program::new("python3", home.path()).args(arguments).patience(Duration::from_secs(600)).run().ok();
    let present: BTreeSet<&str> = listed.lines().collect();

    let list = fs::read_to_string(folder.join("interfaces.txt")).unwrap();
    // A line that a later release has overruled is commented out, with the reason.
    let lines = list.lines().filter(|line| !line.starts_with('#'));
    let released: Vec<_> = lines.map(|line| line.split_once(' ').expect("a release and an interface")).collect();
    let releases: BTreeSet<_> = released.iter().map(|(release, _)| release).collect();
    assert!(releases.len() >= 3, "{releases:?}");
    assert!(list.contains(" command mailnode status\n"), "the list is incomplete");

    let lost = released.iter().filter(|(_, interface)| !present.contains(interface));
    let missing: Vec<_> = lost.map(|(release, interface)| format!("{release}: {interface}")).collect();
    assert!(missing.is_empty(), "released interfaces that the binary no longer has:\n{}", missing.join("\n"));
}
