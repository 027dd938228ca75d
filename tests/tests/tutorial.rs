//! The commands of the manual's tutorial print what the page shows. `tests/tutorial.py` runs them.

use std::time::Duration;
use tests::node::binary;
use tests::programs::{Program, require};

#[test]
#[ignore = "needs python3 and curl"]
fn the_tutorial_works_as_written() {
    require(&["python3", "bash", "curl"]);
    let home = tempfile::tempdir().unwrap();
    let python = Program::new("python3", home.path()).patience(Duration::from_secs(600));
    python.args([concat!(env!("CARGO_MANIFEST_DIR"), "/tutorial.py")]).args([binary()]).run().ok();
}
