//! Maildirs that Dovecot has written: in both layouts, compressed and encrypted.

use super::*;
use std::path::{Path, PathBuf};
use tests::programs::{Program, require};

/// With a message of several compressed blocks.
fn sample() -> Vec<Mail> {
    let lines: String = (0..20_000).map(|number| format!("line {number}\r\n")).collect();
    let mut mail = real_mail(40);
    mail.push(Mail { name: "long".to_owned(), bytes: format!("Subject: long\r\n\r\n{lines}").into_bytes() });
    mail
}

fn a_file(home: &Path) -> PathBuf {
    fs::read_dir(home.join("Maildir/cur")).unwrap().next().unwrap().unwrap().path()
}

#[test]
#[ignore = "needs Dovecot"]
fn every_compression_and_both_layouts_arrive_as_dovecot_serves_them() {
    let (to, mail) = (Destination::start(&[]), sample());
    let kinds: [(&str, &str, &[u8]); 5] = [
        ("", "maildir++", b""),
        ("gz", "fs", b"\x1f\x8b"),
        ("bz2", "maildir++", b"BZh"),
        ("lz4", "maildir++", b"Dovecot-LZ4"),
        ("zstd", "fs", b"\x28\xb5\x2f\xfd"),
    ];
    for (compression, layout, magic) in kinds {
        let settings = format!("mail_plugins = zlib\nplugin {{\nzlib_save = {compression}\n}}");
        let dovecot = Dovecot::start(&format!("maildir:~/Maildir:LAYOUT={layout}"), &settings);
        dovecot.fill("ann", &FOLDERS, &mail);
        let (home, address) = (dovecot.home("ann"), format!("ann{compression}@example.org"));
        let file = a_file(&home);
        let stored = fs::read(&file).unwrap();
        assert!(stored.starts_with(magic), "{compression}");
        to.node.add_account(&address, PASSWORD);
        let import = ["maildir", &address, home.to_str().unwrap(), "--keep-uids"];
        let (report, said) = to.import(&import, 0);
        assert_eq!(report["left_out_count"], 0, "{said}");
        assert_eq!(dovecot.assert_same("ann", &mut to.log_in(&address)), mail.len());
        if !compression.is_empty() {
            fs::write(file.with_file_name("1.truncated"), &stored[..stored.len() - 9]).unwrap();
            let (report, said) = to.import(&import, 1);
            assert!(report["copied"] == 0 && report["problem_count"] == 1, "{report}");
            assert!(said.contains("1.truncated: cannot decompress"), "{said}");
        }
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn encrypted_files_are_named_and_arrive_by_imap() {
    require(&["openssl"]);
    let (to, mail) = (Destination::start(&[ANN]), sample());
    let openssl = |arguments: &str| Program::new("openssl", to.directory.path()).args(arguments.split(' '));
    let private = openssl("genpkey -algorithm EC -pkeyopt ec_paramgen_curve:prime256v1").run().ok();
    let public = openssl("pkey -pubout").input(private.as_str()).run().ok();
    // As mailcow has it.
    let settings = "mail_plugins = zlib mail_crypt\nplugin {\nzlib_save = lz4\nmail_crypt_save_version = 2\n\
                    mail_crypt_global_private_key = <$DIRECTORY/private\n\
                    mail_crypt_global_public_key = <$DIRECTORY/public\n}";
    let keys = [("private", private.as_str()), ("public", &public)];
    let dovecot = Dovecot::start_with("maildir:~/Maildir", settings, &keys);
    dovecot.fill("ann", &FOLDERS, &mail);
    let (report, said) = to.import(&["maildir", ANN, dovecot.home("ann").to_str().unwrap()], 1);
    assert!(report["copied"] == 0 && report["problem_count"] == mail.len(), "{report}");
    assert!(said.contains("encrypted by Dovecot's mail_crypt; use `mailnode import imap`"), "{said}");
    to.import_from(&dovecot, &["imap", ANN, "--user", "ann", "--password-file", &to.file("password", PASSWORD)], 0);
    assert_eq!(dovecot.assert_same("ann", &mut to.log_in(ANN)), mail.len());
}
