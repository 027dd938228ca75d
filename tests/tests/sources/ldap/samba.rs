//! Active Directory, as Samba provides it. Its ports and paths are fixed, so the test runs itself again in network
//! and mount namespaces, with the unpacked packages laid over `/usr`.

use super::{ANN, BASE, PASSWORD, SERVICE_PASSWORD, Site, start_node};
use crate::sources::kit::Outcome::{Accepted, Disabled, Temporary, Wrong};
use crate::sources::kit::{Protocol, assert_password, by_password};
use std::net::TcpStream;
use std::path::Path;
use std::process::Command;
use std::{env, thread};
use tests::cluster::{PATIENCE, wait_until};
use tests::node::binary;
use tests::programs::{Program, Server, unpacked};

const INSIDE: &str = "MAILNODE_TEST_IN_NAMESPACE";

#[test]
#[ignore = "long: .ci/full processes"]
fn active_directory() {
    let home = tempfile::tempdir().unwrap();
    if env::var_os(INSIDE).is_some() {
        return scenario(&Samba(home.path()));
    }
    let samba = unpacked("samba", "usr/sbin/samba");
    let unshared = Command::new("unshare").args(["--net", "--mount", "true"]).status();
    assert!(unshared.is_ok_and(|status| status.success()), "needs root and network namespaces");
    let script = r#"ip link set lo up; [ "$0" = /usr ] || mount -t overlay overlay -o "lowerdir=$0:/usr" /usr; "$@""#;
    let again = Program::new("unshare", home.path())
        .args(["--net", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", script])
        .args([samba.ancestors().nth(2).unwrap(), env::current_exe().unwrap().as_path()])
        .args(["--ignored", "--exact", thread::current().name().unwrap()]);
    let again = again.environment(INSIDE, "1").environment("MAILNODE_BINARY", binary().canonicalize().unwrap());
    assert!(again.patience(PATIENCE * 8).run().ok().contains("1 passed"));
}

fn scenario(samba: &Samba<'_>) {
    let server = samba.start();
    for user in ["ann", "bob", "cat", "dan", "eve"] {
        samba.tool(&format!("user create {user} {PASSWORD} --mail-address {user}@example.org"));
    }
    let proxies = ["SMTP:ann@example.org", "smtp:info@example.org", "sip:phone@example.org"];
    samba.set("ann", "proxyAddresses", &proxies.join("\nproxyAddresses: "));
    for (group, member) in [("sales", "ann"), ("staff", "sales")] {
        samba.apply(&format!("dn: {}\nobjectClass: group\nmember: {}", dn(group), dn(member)));
    }
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    let add = format!(
        "auth add ldap --preset ad --domain example.org --sync-interval 0 --url ldap://127.0.0.1 --base-dn {BASE} \
         --bind-dn mailnode@example.org"
    );
    site.fails(&add, "certificate");
    site.fails(&format!("{add} --plaintext"), "strongerAuthRequired");
    site.ok(&format!("{add} --ca-file {}/private/tls/cert.pem", samba.0.display()));
    assert_password(&node, ANN, PASSWORD, Accepted);
    site.prints("group list", "staff");
    let report = site.sync();
    assert!(report["created"] == 4 && report["warnings"][0].is_null(), "{report}");
    assert!(!report["changes"].to_string().contains("staff"), "the login has found the same groups: {report}");
    assert_eq!([site.deliver("info"), site.deliver("phone")], [250, 550]);

    samba.set("bob", "userAccountControl", "514");
    samba.set("cat", "accountExpires", "132223104000000000");
    samba.apply(&format!("dn: {}\nchangetype: delete", dn("dan")));
    samba.tool("user rename ann --force-new-cn Anna(*) --samaccountname anna --mail-address anna@example.org");
    assert_eq!(["bob", "cat", "dan"].map(|user| site.login(user, PASSWORD)), [Disabled, Disabled, Wrong]);
    for (name, password) in [("bob", "wrong"), ("eve", ""), ("e*", PASSWORD), ("e(\\\0", PASSWORD)] {
        assert_eq!(by_password(&node, Protocol::Jmap, &format!("{name}@example.org"), password), Wrong, "{name:?}");
    }
    samba.tool("domain passwordsettings set --account-lockout-threshold 1");
    site.test("eve", "a guess").unwrap_err();
    assert!(site.test("eve", PASSWORD).unwrap_err().contains("data 775"));
    site.sync();
    assert_eq!(["bob", "cat", "dan", "eve"].map(|user| site.is_enabled(user)), [false, false, false, true]);
    assert_eq!(site.messages("anna"), 1);

    let mut session = site.imap("anna");
    samba.tool("user setpassword anna --newpassword Another-secret-2");
    site.sync();
    wait_until("the old password's session ends", PATIENCE, || session.command("NOOP").is_err());
    site.test("anna", "Another-secret-2").unwrap();
    drop(server);
    assert_eq!((site.login("eve", PASSWORD), site.deliver("eve")), (Temporary, 250));
}

/// A domain controller's directory.
struct Samba<'a>(&'a Path);

impl Samba<'_> {
    fn start(&self) -> Server {
        let home = self.0.display();
        let provision = format!(
            "domain provision --targetdir {home} --realm EXAMPLE.ORG --domain EXAMPLE --host-name dc \
             --dns-backend NONE --adminpass {SERVICE_PASSWORD}"
        );
        Program::new("samba-tool", self.0).args(provision.split(' ')).patience(PATIENCE * 4).run().ok();
        self.tool(&format!("user create mailnode {SERVICE_PASSWORD}"));
        let mut command = Command::new("/usr/sbin/samba");
        let flags = format!(
            "--interactive --no-process-group --model single --configfile {home}/etc/smb.conf --log-basename {home} \
             --option=piddirectory={home} --option=ncalrpcdir={home}/rpc --option=serverservices=ldap"
        );
        command.args(flags.split(' '));
        let mut server = Server::start(command);
        wait_until("Samba listens", PATIENCE, || {
            assert!(server.is_running(), "Samba has ended");
            TcpStream::connect("127.0.0.1:636").is_ok()
        });
        server
    }

    fn tool(&self, command: &str) {
        Program::new("samba-tool", self.0).args(command.split(' ')).args(["--configfile", "etc/smb.conf"]).run().ok();
    }

    fn apply(&self, ldif: &str) {
        let flags = format!("-a -x -H ldaps://127.0.0.1 -D Administrator@example.org -w {SERVICE_PASSWORD}");
        let program = Program::new("ldapmodify", self.0).environment("LDAPTLS_REQCERT", "never");
        program.args(flags.split(' ')).input(format!("{ldif}\n")).run().ok();
    }

    fn set(&self, user: &str, attribute: &str, value: &str) {
        self.apply(&format!("dn: {}\nchangetype: modify\nreplace: {attribute}\n{attribute}: {value}", dn(user)));
    }
}

fn dn(name: &str) -> String {
    format!("cn={name},cn=Users,{BASE}")
}
