//! Programs that others wrote, driven by the scripts in `tests/dav`.

use super::{ANN, BOB, Site, assert_only_noted};
use clients::dav::calendar;
use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tests::cluster::PASSWORD;
use tests::programs::{Program, require, require_file};

/// Where `.ci/setup` puts what `tests/dav` names, below the home directory: `python/` and `node_modules/`.
const FOLDER: &str = ".cache/mailnode-tools/dav-clients";
/// How long a script may run, on a machine that also compiles.
const RUN_TIMEOUT: Duration = Duration::from_secs(1800);

struct Rig {
    site: Site,
    tools: PathBuf,
}

impl Rig {
    /// Panics if the clients or one of these programs are not installed.
    fn start(programs: &[&str]) -> Rig {
        let tools = env::home_dir().unwrap_or_default().join(FOLDER);
        require_file("the clients of tests/dav", tools.join("pins"));
        require(programs);
        Rig { site: Site::start(&[]), tools }
    }

    fn program(&self, name: impl AsRef<OsStr>) -> Program {
        let certificate = self.site.node.data().join("tls/self-signed.pem");
        Program::new(name, self.site.folder.path())
            .patience(RUN_TIMEOUT)
            .environment("SSL_CERT_FILE", &certificate)
            .environment("NODE_EXTRA_CA_CERTS", &certificate)
            .environment("PYTHONDONTWRITEBYTECODE", "1")
    }

    fn python(&self) -> Program {
        self.program(self.tools.join("python/bin/python"))
    }

    /// A script that logs in as Ann at this host and path.
    fn script(&self, name: &str, host: &str, path: &str) -> Program {
        let url = format!("https://{host}:{}{path}", self.site.node.address("https").port());
        let program = if name.ends_with(".py") { self.python() } else { self.program("node") };
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("dav").join(name);
        program.args([script]).args(["--url", &url, "--user", ANN, "--password", PASSWORD])
    }
}

#[test]
#[ignore = "needs the clients of tests/dav"]
fn vdirsyncer_gets_its_bytes_back_and_an_edit_by_jmap_keeps_unknown_lines() {
    let rig = Rig::start(&[]);
    rig.script("with_vdirsyncer.py", "localhost", "/").args(["--folder", "."]).run().ok();
    let file = rig.site.folder.path().join("phone/carddav/contacts/c3.vcf");
    let before = fs::read_to_string(&file).unwrap();
    rig.site.add_note("First person 3", "Met in Lisbon");
    rig.python().args(["-m", "vdirsyncer", "--config", "phone/config", "sync"]).run().ok();
    assert_only_noted(&before, &fs::read_to_string(&file).unwrap(), "Met in Lisbon");
}

#[test]
#[ignore = "needs node and the clients of tests/dav"]
fn pythons_caldav_and_tsdav_create_find_change_and_delete() {
    let rig = Rig::start(&["node"]);
    rig.script("with_caldav.py", "localhost", "/").run().ok();
    rig.script("with_tsdav.mjs", "localhost", "/").args(["--modules"]).args([&rig.tools]).run().ok();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn caldav_server_tester_finds_more_than_91_features_full_and_none_broken() {
    let rig = Rig::start(&[]);
    print!("{}", rig.script("with_server_tester.py", "localhost", "/dav/").args(["--attendee", BOB]).run().ok());
}

fn compare_expansions(count: &str) {
    let rig = Rig::start(&[]);
    print!("{}", rig.script("expansion.py", "localhost", &calendar(ANN)).args(["--count", count]).run().ok());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn expansion_agrees_with_recurring_ical_events() {
    compare_expansions("200");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn expansion_agrees_on_5000_series() {
    compare_expansions("5000");
}

#[test]
#[ignore = "long: .ci/full thunderbird"]
fn headless_thunderbird_syncs_events_and_cards() {
    let rig = Rig::start(&["thunderbird"]);
    rig.script("with_thunderbird.py", "localhost", "/").run().ok();
}
