//! Debian's slapd with `dc=example,dc=org`, two service accounts and a CA of its own.

use super::{BASE, PASSWORD, SERVICE_PASSWORD};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use rustix::process::{Pid, Signal, kill_process};
use std::fs;
use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::process::Command;
use tempfile::TempDir;
use tests::cluster::{PATIENCE, wait_until};
use tests::programs::{Program, Server, free_address, require, unpacked};

pub struct Slapd {
    pub plain: SocketAddr,
    pub tls: SocketAddr,
    program: PathBuf,
    server: Option<Server>,
    directory: TempDir,
}

impl Slapd {
    /// With these users.
    pub fn start(users: &[&str]) -> Slapd {
        require(&["ldapmodify"]);
        let program = unpacked("slapd", "usr/sbin/slapd");
        let root = program.ancestors().nth(3).unwrap().to_str().unwrap();
        let (configuration, directory) = (include_str!("slapd.conf").replace("@ROOT@", root), TempDir::new().unwrap());
        let mut slapd = Slapd { plain: free_address(), tls: free_address(), program, server: None, directory };
        fs::write(slapd.file("slapd.conf"), configuration).unwrap();
        slapd.issue_certificate();
        slapd.restart();
        let service = |cn| format!("dn: cn={cn},{BASE}\nobjectClass: person\nsn: x\nuserPassword: {SERVICE_PASSWORD}");
        let mut entries = vec![
            format!("dn: {BASE}\nobjectClass: domain"),
            format!("dn: ou=people,{BASE}\nobjectClass: organizationalUnit"),
            service("mailnode"),
            service("limited"),
        ];
        entries.extend(users.iter().map(|name| person(name)));
        slapd.apply(&entries.join("\n\n"));
        slapd
    }

    pub fn restart(&mut self) {
        self.stop();
        let mut command = Command::new(&self.program);
        let urls = format!("ldap://{} ldaps://{}", self.plain, self.tls);
        command.current_dir(&self.directory).args(["-d", "0", "-f", "slapd.conf", "-h", &urls]);
        let libraries = format!("../lib/{}-linux-gnu", std::env::consts::ARCH);
        command.env("LD_LIBRARY_PATH", self.program.with_file_name(libraries));
        let server = self.server.insert(Server::start(command));
        wait_until("slapd listens", PATIENCE, || {
            assert!(server.is_running(), "slapd has ended");
            [self.plain, self.tls].iter().all(|address| TcpStream::connect(address).is_ok())
        });
    }

    pub fn stop(&mut self) {
        self.server = None;
    }

    /// The kernel still accepts connections, but nothing answers.
    pub fn hang(&self) {
        let pid = fs::read_to_string(self.file("slapd.pid")).unwrap().trim().parse().unwrap();
        kill_process(Pid::from_raw(pid).unwrap(), Signal::STOP).unwrap();
    }

    /// Applies LDIF. A record without a `changetype` is added, and may bring its `entryUUID`.
    pub fn apply(&self, ldif: &str) {
        let flags = format!("-a -x -M -e relax -H ldap://{} -D cn=root,{BASE} -w root", self.plain);
        Program::new("ldapmodify", self.directory.path()).args(flags.split(' ')).input(format!("{ldif}\n")).run().ok();
    }

    pub fn set(&self, user: &str, attribute: &str, value: &str) {
        self.apply(&format!("dn: {}\nchangetype: modify\nreplace: {attribute}\n{attribute}: {value}", dn(user)));
    }

    pub fn delete(&self, user: &str) {
        self.apply(&format!("dn: {}\nchangetype: delete", dn(user)));
    }

    /// The flags for ldaps with its CA.
    pub fn flags(&self) -> String {
        format!("--url ldaps://{} --ca-file {}", self.tls, self.file("ca.pem"))
    }

    pub fn file(&self, name: &str) -> String {
        self.directory.path().join(name).display().to_string()
    }

    fn issue_certificate(&self) {
        let mut authority = CertificateParams::default();
        authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        authority.distinguished_name.push(DnType::CommonName, format!("CA of {}", self.tls));
        let authority = CertifiedIssuer::self_signed(authority, KeyPair::generate().unwrap()).unwrap();
        let names = ["ldap.example.org".to_owned(), self.plain.ip().to_string(), self.tls.ip().to_string()];
        let key = KeyPair::generate().unwrap();
        let server = CertificateParams::new(names).unwrap().signed_by(&key, &authority).unwrap();
        fs::write(self.file("ca.pem"), authority.pem()).unwrap();
        fs::write(self.file("server.pem"), server.pem()).unwrap();
        fs::write(self.file("server.key"), key.serialize_pem()).unwrap();
    }
}

pub fn dn(user: &str) -> String {
    format!("uid={user},ou=people,{BASE}")
}

/// The identifier follows from the name, so that two servers with the same users are replicas.
pub fn person(name: &str) -> String {
    format!(
        "dn: {}\nobjectClass: inetOrgPerson\nobjectClass: extensibleObject\ncn: {name}\nsn: {name}\n\
         mail: {name}@example.org\nuserPassword: {PASSWORD}\nentryUUID: 00000000-0000-4000-8000-{:.12}",
        dn(name),
        blake3::hash(name.as_bytes()).to_hex().as_str(),
    )
}
