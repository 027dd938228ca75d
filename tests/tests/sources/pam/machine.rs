//! A machine's users and PAM service in a temporary directory: nss_wrapper lists them, pam_matrix has their passwords.

use std::fs;
use std::os::unix::net::UnixStream;
use std::process::Command;
use tempfile::TempDir;
use tests::cluster::{PATIENCE, wait_until};
use tests::node::{self, Node};
use tests::programs::Server;

pub const PASSWORD: &str = "correct horse";
/// `openssl passwd -6 -salt mailnode 'correct horse'`
pub const HASH: &str =
    "$6$mailnode$DALBphyRjTHi9HSVNozAx4riYT51zs5DuldFIANTR42DvynagiOP.IyURAyVlhBTqziE7nC9FFWB7Q9/YIyTR.";

const PASSWD: &str = "\
root:x:0:0:root:/root:/bin/sh
daemon:x:999:999::/:/bin/false
nobody:x:65534:65534::/:/bin/false
ann:x:1000:1000:Ann Müller,Room 1,,:/home/ann:/bin/sh
bob:x:1001:2000::/home/bob:/bin/sh
cat:x:1002:100::/home/cat:/bin/sh
";

pub struct Machine {
    directory: TempDir,
    matrix: String,
    nss_wrapper: String,
}

impl Machine {
    pub fn new() -> Machine {
        let (matrix, nss_wrapper) = (library("pam_wrapper/pam_matrix.so"), library("libnss_wrapper.so"));
        let machine = Machine { directory: tempfile::tempdir().unwrap(), matrix, nss_wrapper };
        let each = |rest: &str| -> String {
            PASSWD.lines().flat_map(|line| [line.split(':').next().unwrap(), rest]).collect()
        };
        machine.write("passwd", PASSWD);
        machine.write("shadow", &each(&format!(":{HASH}:19000:0:99999:7:::\n")));
        machine.write("passdb", &each(&format!(":{PASSWORD}:mailnode\n")));
        machine.write("group", "sudo:x:27:ann\nann:x:1000:\nsales:x:2000:ann\n");
        fs::create_dir(machine.path("pam.d")).unwrap();
        machine.set_first_module("");
        machine
    }

    pub fn path(&self, file: &str) -> String {
        self.directory.path().join(file).display().to_string()
    }

    pub fn write(&self, file: &str, text: &str) {
        fs::write(self.path(file), text).unwrap();
    }

    /// In all files of users.
    pub fn replace(&self, old: &str, new: &str) {
        for file in ["passwd", "shadow", "passdb"] {
            self.write(file, &fs::read_to_string(self.path(file)).unwrap().replace(old, new));
        }
    }

    pub fn set_first_module(&self, line: &str) {
        let matrix = format!("required {} passdb={}", self.matrix, self.path("passdb"));
        self.write("pam.d/mailnode", &format!("{line}\nauth {matrix}\naccount {matrix}\n"));
    }

    /// A node that starts its helpers itself, unless one listens.
    pub fn node(&self) -> Node {
        let socket = self.path("socket");
        let flags = ["--ephemeral-ports", "--bind=127.0.0.1", "--hostname=mail.example.org", "--pam-socket", &socket];
        let environment = self.environment();
        let environment: Vec<_> = environment.iter().map(|(name, value)| (*name, value.as_str())).collect();
        let mut node = Node::spawn_in(self.path("data").as_ref(), &flags, &environment).unwrap();
        node.ready().unwrap();
        node
    }

    pub fn listen(&self) -> Server {
        let mut mailnode = node::command();
        mailnode.envs(self.environment());
        self.listen_with(mailnode)
    }

    pub fn listen_with(&self, mut mailnode: Command) -> Server {
        let owner = rustix::process::geteuid().as_raw().to_string();
        mailnode.args(["pam-helper", "--listen", &self.path("socket"), "--owner", &owner]);
        let mut server = Server::start(mailnode);
        wait_until("the helper listens", PATIENCE, || {
            assert!(server.is_running());
            UnixStream::connect(self.path("socket")).is_ok()
        });
        server
    }

    fn environment(&self) -> [(&str, String); 6] {
        [
            ("LD_PRELOAD", self.nss_wrapper.clone()),
            ("LD_LIBRARY_PATH", self.path("")),
            ("NSS_WRAPPER_PASSWD", self.path("passwd")),
            ("NSS_WRAPPER_SHADOW", self.path("shadow")),
            ("NSS_WRAPPER_GROUP", self.path("group")),
            ("MAILNODE_PAM_DIRECTORY", self.path("pam.d")),
        ]
    }
}

fn library(name: &str) -> String {
    let found =
        fs::read_dir("/usr/lib").unwrap().map(|entry| entry.unwrap().path().join(name)).find(|path| path.exists());
    found.unwrap_or_else(|| panic!("needs {name} (see .ci/setup)")).display().to_string()
}
