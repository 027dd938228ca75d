//! `import imap` from a server with the habits of Gmail and Exchange, behind a proxy that injects faults.

use clients::imap::Imap;
use parking_lot::Mutex;
use serde_json::Value;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::{fs, thread};
use tests::fault_proxy::{Fault, FaultProxy};
use tests::node::Node;

const DATE: &str = "05-Mar-2019 10:00:00 +0000";
const STAND_IN: &str = "From: Microsoft Exchange Server\r\n\
                        Subject: Retrieval using the IMAP4 protocol failed for the following message: 9\r\n\r\n";

/// All messages have the same date and size, which only Gmail states exactly.
#[derive(Default)]
struct Server {
    is_gmail: bool,
    /// The folder, X-GM-MSGID (also the UID) and text of each message.
    messages: Vec<(&'static str, u32, &'static str)>,
    /// The UIDs whose bodies were asked for.
    downloads: Vec<u32>,
}

impl Server {
    fn respond(&mut self, command: &str, selected: &mut String) -> String {
        let words: Vec<&str> = command.split(' ').collect();
        if words[0] == "EXAMINE" {
            *selected = words[1].replace('"', "");
        }
        let mut here = self.messages.iter().filter(|it| it.0 == selected.as_str());
        match words[..] {
            ["CAPABILITY"] if self.is_gmail => "* CAPABILITY IMAP4rev1 X-GM-EXT-1\r\n".to_owned(),
            ["LIST", ..] => {
                let mut names: Vec<&str> = self.messages.iter().map(|it| it.0).collect();
                names.dedup();
                let line =
                    |name: &str| format!("* LIST ({}) \"/\" {name}\r\n", if name == "All" { "\\All" } else { "" });
                names.into_iter().map(line).collect()
            }
            ["EXAMINE", _] => format!("* {} EXISTS\r\n* OK [UIDVALIDITY 7] valid\r\n", here.count()),
            ["UID", "FETCH", "1:*", ..] => here
                .map(|(_, uid, _)| {
                    let id = if command.contains("X-GM-MSGID") { format!(" X-GM-MSGID {uid}") } else { String::new() };
                    let size = if self.is_gmail { 21 } else { 4711 };
                    format!("* 1 FETCH (UID {uid} RFC822.SIZE {size} INTERNALDATE \"{DATE}\"{id})\r\n")
                })
                .collect(),
            ["UID", "FETCH", uid, _] => {
                let &(_, uid, text) = here.find(|it| it.1.to_string() == uid).unwrap();
                self.downloads.push(uid);
                format!("* 1 FETCH (UID {uid} BODY[] {{{}}}\r\n{text})\r\n", text.len())
            }
            _ => String::new(),
        }
    }
}

fn serve(mut stream: TcpStream, server: &Mutex<Server>) -> io::Result<()> {
    let mut selected = String::new();
    let name = if server.lock().is_gmail { "Gimap" } else { "The Microsoft Exchange IMAP4 service" };
    stream.write_all(format!("* OK {name} is ready\r\n").as_bytes())?;
    for line in BufReader::new(stream.try_clone()?).lines() {
        let line = line?;
        let (tag, command) = line.split_once(' ').unwrap();
        let untagged = server.lock().respond(command, &mut selected);
        stream.write_all(format!("{untagged}{tag} OK done\r\n").as_bytes())?;
    }
    Ok(())
}

#[test]
fn look_alikes_arrive_stand_ins_do_not_and_a_rerun_downloads_only_what_is_new() {
    let directory = tempfile::tempdir().unwrap();
    let (node, password) = (Node::start(&directory.path().join("node")).unwrap(), directory.path().join("password"));
    fs::write(&password, "secret\n").unwrap();
    let (listener, server) = (TcpListener::bind("127.0.0.1:0").unwrap(), Arc::new(Mutex::new(Server::default())));
    let (proxy, shared) = (FaultProxy::start(listener.local_addr().unwrap()), server.clone());
    thread::spawn(move || listener.incoming().for_each(|stream| drop(serve(stream.unwrap(), &shared))));
    // Returns the counts, the downloads and the lines of the report.
    let import = |user: &str, flags: &[&str]| {
        let (account, address) = (format!("{user}@example.org"), proxy.address.to_string());
        let named = ["import", "imap", &account, &address, "--user", user, "--tls", "none", "--json"];
        let output = node.cli(&[&named[..], &["--password-file", password.to_str().unwrap()], flags].concat());
        let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
        let counts =
            ["copied", "already_there", "left_out_count", "problem_count"].map(|it| report[it].as_u64().unwrap());
        let downloads = std::mem::take(&mut server.lock().downloads);
        ((counts, downloads), String::from_utf8_lossy(&output.stderr).into_owned())
    };
    let (one, two) = ("Subject: ticket 1\r\n\r\n", "Subject: ticket 2\r\n\r\n");

    node.add_account("ann@example.org", "a password for tests");
    *server.lock() = Server { is_gmail: true, messages: vec![("Trash", 1, one)], downloads: Vec::new() };
    let (found, said) = import("ann", &[]);
    assert!(found == ([1, 0, 0, 0], vec![1]) && said.contains("note: All Mail: Gmail hides"), "{found:?} {said}");
    server.lock().messages.push(("All", 2, two));
    assert_eq!(import("ann", &[]).0, ([1, 1, 0, 0], vec![2]));
    // What a label has brought is not downloaded again from All Mail.
    let three = "Subject: ticket 3\r\n\r\n";
    server.lock().messages.extend([("All", 3, three), ("Work", 3, three)]);
    assert_eq!(import("ann", &[]).0, ([1, 3, 0, 0], vec![3]));

    // What was deleted here is neither downloaded nor stored, and a new label brings one more copy.
    let mut ann = Imap::connect(node.address("imap")).unwrap();
    ann.login("ann@example.org", "a password for tests").unwrap();
    for command in ["SELECT Archive", "STORE 1 +FLAGS (\\Deleted)", "EXPUNGE"] {
        ann.ok(command).unwrap();
    }
    server.lock().messages.insert(0, ("Also", 3, three));
    assert_eq!(import("ann", &[]).0, ([1, 4, 0, 0], vec![3]));

    // A message that is cut short is a problem, and is not remembered.
    node.add_account("cy@example.org", "a password for tests");
    server.lock().messages = vec![("INBOX", 1, "Subject: ti")];
    assert_eq!(import("cy", &[]).0, ([1, 0, 0, 1], vec![1, 1]));
    assert_eq!(import("cy", &[]).0, ([0, 1, 0, 1], vec![1, 1]));
    let mut cy = Imap::connect(node.address("imap")).unwrap();
    cy.login("cy@example.org", "a password for tests").unwrap();
    cy.ok("SELECT INBOX").unwrap();
    cy.ok("STORE 1 +FLAGS (\\Flagged \\Deleted Work)").unwrap();
    // An even shorter copy is not kept, and the whole one takes the place and the flags of the short one.
    server.lock().messages[0].2 = "Subj";
    assert_eq!(import("cy", &[]).0, ([0, 1, 0, 1], vec![1, 1]));
    server.lock().messages[0].2 = one;
    assert_eq!(import("cy", &[]).0, ([1, 0, 0, 0], vec![1]));
    assert!(cy.ok("EXAMINE INBOX").unwrap().text().contains("* 1 EXISTS"));
    let whole = cy.ok("FETCH 1 (FLAGS RFC822.SIZE)").unwrap().text();
    assert!(["SIZE 21", "\\Flagged", "Work"].iter().all(|it| whole.contains(*it)), "{whole}");
    assert!(!whole.contains("\\Deleted"), "{whole}");

    // The whole message takes the places to which the cut copy was moved and copied, except in Trash.
    for (user, commands, filed) in [
        ("di", ["COPY 1 Work", "MOVE 1 Tax"], ["Work", "Tax"].as_slice()),
        ("ed", ["COPY 1 Work", "NOOP"], ["INBOX", "Work"].as_slice()),
        ("flo", ["NOOP", "MOVE 1 Trash"], ["INBOX"].as_slice()),
    ] {
        let address = format!("{user}@example.org");
        node.add_account(&address, "a password for tests");
        server.lock().messages = vec![("INBOX", 1, "Subject: ti")];
        assert_eq!(import(user, &[]).0, ([1, 0, 0, 1], vec![1, 1]));
        let mut imap = Imap::connect(node.address("imap")).unwrap();
        imap.login(&address, "a password for tests").unwrap();
        let first = ["CREATE Work", "CREATE Tax", "SELECT INBOX", "STORE 1 +FLAGS (\\Flagged)"];
        for command in first.into_iter().chain(commands) {
            imap.ok(command).unwrap();
        }
        // Neither the same cut copy nor a shorter one is added.
        for cut in ["Subject: ti", "Subj"] {
            server.lock().messages[0].2 = cut;
            assert_eq!(import(user, &[]).0, ([0, 1, 0, 1], vec![1, 1]), "{user} {cut}");
        }
        server.lock().messages[0].2 = one;
        assert_eq!(import(user, &[]).0, ([1, 0, 0, 0], vec![1]));
        assert_eq!(import(user, &[]).0, ([0, 1, 0, 0], vec![]), "{user}");
        for folder in ["INBOX", "Work", "Tax", "Trash"] {
            let exists = format!("* {} EXISTS", u8::from(filed.contains(&folder)));
            assert!(imap.ok(&format!("EXAMINE {folder}")).unwrap().text().contains(&exists), "{user} {folder}");
            if filed.contains(&folder) {
                let whole = imap.ok("FETCH 1 (FLAGS RFC822.SIZE)").unwrap().text();
                assert!(whole.contains("SIZE 21") && whole.contains("\\Flagged"), "{user} {folder}: {whole}");
            }
        }
    }

    node.add_account("bob@example.org", "a password for tests");
    let messages = vec![("INBOX", 1, one), ("INBOX", 2, STAND_IN), ("Calendar", 3, STAND_IN)];
    *server.lock() = Server { messages, ..Server::default() };
    // The connection ends at the first download, and the next three get no greeting.
    let mut failures = 0;
    proxy.set(move |piece: &str| {
        let is_down = if failures == 0 { piece.contains("BODY") } else { failures < 4 };
        failures += u32::from(is_down);
        if is_down { Fault::Close } else { Fault::None }
    });
    let (found, said) = import("bob", &[]);
    assert_eq!(found, ([1, 0, 1, 1], vec![1, 2, 3]), "{said}");
    assert!(said.contains("INBOX, UID 2: Exchange cannot") && said.contains("left out: Calendar, UID 3"), "{said}");
    server.lock().messages[1].2 = two;
    let (found, said) = import("bob", &["--exclude", "calendar", "--exclude", "Tasks"]);
    assert_eq!(found, ([1, 1, 1, 0], vec![2]), "{said}");
    assert!(said.contains("Calendar: this folder is excluded") && said.contains("note: Tasks: --exclude"), "{said}");
}
