//! A server that throttles and says BYE, in the words of Microsoft 365 and Gmail. A token logs in only once.

use super::*;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use std::fs;
use std::path::Path;

const THROTTLED: &str = "TAG NO Request is throttled. Suggested Backoff Time: 30 milliseconds\r\n";
const BYE: &str = "* BYE Session invalidated - AccessTokenExpired\r\n";
const ALL: [&str; 3] = ["mail 1", "mail 2", "mail 3"];

/// The beginning of a command, and the response that replaces the usual one, once.
type Fault = (&'static str, &'static str);

fn usual(command: &str) -> String {
    let listed = |uid| format!("* {uid} FETCH (UID {uid} INTERNALDATE \"05-Mar-2019 10:00:00 +0000\")\r\n");
    let untagged = match command.split(' ').collect::<Vec<_>>()[..] {
        ["CAPABILITY"] => "* CAPABILITY IMAP4rev1 AUTH=XOAUTH2 LOGINDISABLED\r\n".to_owned(),
        ["LIST", ..] => "* LIST () \"/\" INBOX\r\n".to_owned(),
        ["EXAMINE", _] => "* 3 EXISTS\r\n* OK [UIDVALIDITY 7] valid\r\n".to_owned(),
        ["UID", _, "1:*", ..] => (1..=3).map(listed).collect(),
        ["UID", _, uid, _] => format!("* {uid} FETCH (UID {uid} BODY[] {{6}}\r\nmail {uid})\r\n"),
        _ => String::new(),
    };
    untagged + "TAG OK done\r\n"
}

fn serve(mut stream: TcpStream, faults: &mut Vec<Fault>, token_file: &Path) -> io::Result<()> {
    let mut lines = BufReader::new(stream.try_clone()?).lines();
    stream.write_all(b"* OK ready\r\n")?;
    while let Some(line) = lines.next().transpose()? {
        let (tag, command) = line.split_once(' ').unwrap();
        if command == "AUTHENTICATE XOAUTH2" {
            stream.write_all(b"+ \r\n")?;
            let token = fs::read_to_string(token_file)?;
            assert_eq!(lines.next().unwrap()?, STANDARD.encode(format!("user=ann\x01auth=Bearer {token}\x01\x01")));
            fs::write(token_file, token + "x")?;
        }
        let fault = faults.iter().position(|(start, _)| command.starts_with(start));
        let response = fault.map_or_else(|| usual(command), |at| faults.remove(at).1.to_owned());
        stream.write_all(response.replace("TAG", tag).as_bytes())?;
    }
    Ok(())
}

/// The messages, followed by the lines of the report.
fn import(faults: &[Fault]) -> Result<Vec<String>, Stop> {
    let (listener, directory) = (TcpListener::bind("127.0.0.1:0").unwrap(), tempfile::tempdir().unwrap());
    let (port, file) = (listener.local_addr().unwrap().port(), directory.path().join("token"));
    fs::write(&file, "token").unwrap();
    let (credentials, mut faults) = (Credentials::TokenFile(file.clone()), faults.to_vec());
    thread::spawn(move || listener.incoming().for_each(|stream| drop(serve(stream.unwrap(), &mut faults, &file))));
    let trust = Trust { tls: Tls::None, certificate: Certificate::Known };
    let (host, user, run) = ("127.0.0.1".to_owned(), "ann".to_owned(), ImapRun::default());
    let mut source = ImapSource::open(ImapServer { host, port, trust, user, credentials, run })?;
    let (mut report, mut texts) = (Report::default(), Vec::new());
    source.folders(&mut report)?;
    let items = source.items(0, &mut report)?;
    source.read(0, &items, &mut |_, offer| {
        match offer.body {
            Ok(body) => texts.push(io::read_to_string(body).unwrap()),
            Err(reason) => report.problem(offer.place, reason),
        }
        Ok(Taken::Done)
    })?;
    texts.extend(report.problem_lines().lines().map(str::to_owned));
    Ok(texts)
}

#[test]
fn throttling_or_bye_at_any_command_loses_nothing() {
    let commands = ["LIST", "LSUB", "STATUS", "EXAMINE", "UID FETCH 1:*", "UID FETCH 2"];
    for response in [THROTTLED, BYE] {
        assert_eq!(import(&commands.map(|command| (command, response))).unwrap(), ALL, "{response}");
    }
    assert_eq!(import(&[("AUTHENTICATE", THROTTLED), ("UID FETCH 3", "TAG OK Success [THROTTLED]\r\n")]).unwrap(), ALL);
}

#[test]
fn throttling_is_never_blamed_on_a_message() {
    assert_eq!(import(&[("UID FETCH 2", THROTTLED); 7]).unwrap(), ALL);
    let for_a_day = "TAG BAD Request is throttled. Suggested Backoff Time: 86400000 milliseconds\r\n";
    assert!(import(&[("UID FETCH 2", for_a_day)]).unwrap_err().to_string().ends_with("try again later"));
}

#[test]
fn bye_right_after_a_message_does_not_copy_it_twice() {
    let response = "* 2 FETCH (UID 2 BODY[] {6}\r\nmail 2)\r\n* BYE Connection closed. 14\r\n";
    assert_eq!(import(&[("UID FETCH 2", response)]).unwrap(), ALL);
}

#[test]
fn a_message_that_always_ends_the_connection_spoils_no_other() {
    let found = import(&[("UID FETCH 2", "* BYE Internal error\r\n"); 9]).unwrap();
    assert_eq!(found, ["mail 1", "mail 3", "INBOX, UID 2: BYE Internal error"]);
}

#[test]
fn a_new_uidvalidity_after_bye_ends_the_import() {
    let faults = [("EXAMINE", "* 3 EXISTS\r\n* OK [UIDVALIDITY 6] valid\r\nTAG OK done\r\n"), ("UID FETCH 2", BYE)];
    assert!(import(&faults).unwrap_err().to_string().contains("UIDs have changed"));
}

#[test]
fn what_the_server_withholds_is_named() {
    let faults = [
        ("LIST", "* LIST (\\All) \"/\" All\r\n* LIST (\\Flagged) \"/\" Starred\r\nTAG OK done\r\n"),
        ("EXAMINE", "* 4 EXISTS\r\nTAG OK done\r\n"),
        ("UID FETCH 2", "* 2 FETCH (UID 2 BODY[] NIL)\r\nTAG OK done\r\n"),
    ];
    let expected = [
        "mail 1",
        "mail 3",
        "left out: Starred: this folder only shows messages of other folders",
        "All: the server listed only 3 of 4 messages",
        "All, UID 2: the server did not return the message; it may have been deleted",
    ];
    assert_eq!(import(&faults).unwrap(), expected);
}
