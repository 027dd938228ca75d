//! Scripts that send Unix text: Python's smtplib, which doubles a dot after LF, and curl, which does not.

use super::world::{PASSWORD, USER, World};

const SMTPLIB: &str = "
import smtplib, sys
port, user, password, path = sys.argv[1:]
with smtplib.SMTP('127.0.0.1', int(port), 'script', timeout=90) as smtp:
    smtp.login(user, password)
    smtp.sendmail(user, user, open(path, 'rb').read())
";

#[test]
#[ignore = "needs python3 and curl"]
fn a_unix_text_without_an_empty_line_arrives_from_smtplib_and_curl() {
    let world = World::start(&["python3", "curl"]);
    let text = format!("Disk two has failed\n.profile\n.\n10%\r50%\n{}\n", "QUJD".repeat(100_000));
    let file = world.write("unix.txt", format!("From: Miller, Ann <{USER}>\nSubject: alarm\n{text}"));
    let (file, port) = (file.to_str().unwrap(), world.port("submission").to_string());
    world.program("python3").args(["-c", SMTPLIB, &port, USER, PASSWORD, file]).run().ok();
    let (url, login) = (format!("smtp://127.0.0.1:{port}"), format!("{USER}:{PASSWORD}"));
    let envelope = ["--mail-from", USER, "--mail-rcpt", USER, "-T", file];
    world.program("curl").args(["-sS", "--max-time", "90", "--user", &login, &url]).args(envelope).run().ok();

    let expected = text.replace('\r', " ").replace('\n', "\r\n");
    for uid in [1, 2] {
        let read = |section: &str| {
            let url = format!("imap://127.0.0.1:{}/INBOX;UID={uid};SECTION={section}", world.port("imap"));
            world.program("curl").args(["-sS", "--max-time", "90", "--user", &login, &url]).run().ok()
        };
        let header = read("HEADER");
        assert!(header.contains(&format!("From: \"Miller, Ann\" <{USER}>\r\n")), "{header}");
        assert!(header.contains("\r\nDate: "), "{header}");
        assert!(read("TEXT").starts_with(&expected), "message {uid}");
    }
}
