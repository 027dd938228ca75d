//! A server that says what real ones say on bad days.

mod damage;
mod interruptions;

use super::*;
use crate::source::{Offer, Role, Taken};
use node_server::admin::{FolderUse, Labels};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::thread;

/// Answers commands; ends the first connection in the middle of message 2.
fn serve(stream: TcpStream, is_first: bool) -> io::Result<()> {
    let mut to = stream.try_clone()?;
    to.write_all(b"* OK ready\r\n")?;
    for line in BufReader::new(stream).lines() {
        let line = line?;
        let (tag, command) = line.split_once(' ').unwrap();
        let untagged = match command {
            "CAPABILITY" => "* CAPABILITY IMAP4rev1\r\n",
            "LOGIN \"ann\" \"a\\\"b\"" => "",
            "LIST \"\" \"*\"" => {
                "* LIST (\\HasNoChildren) \".\" INBOX\r\n* LIST (\\Noselect) \".\" \"x\"\r\n\
                 * LIST (\\Sent) \".\" {8}\r\nx.Sent &\r\n* LIST () \".\" closed\r\n"
            }
            "LSUB \"\" \"*\"" => "* LSUB () \".\" INBOX\r\n",
            "STATUS \"INBOX\" (MESSAGES)" => "* STATUS INBOX (MESSAGES 4)\r\n",
            "STATUS \"x.Sent &\" (MESSAGES)" => "* STATUS \"x.Sent &\" (MESSAGES 0)\r\n",
            "EXAMINE \"INBOX\"" => "* 4 EXISTS\r\n* OK [UIDVALIDITY 7] valid\r\n* OK [UIDNEXT 9] next\r\n",
            "UID FETCH 1:* (UID FLAGS INTERNALDATE RFC822.SIZE)" => {
                "* 2 FETCH (UID 2 RFC822.SIZE 6 INTERNALDATE \" 1-Jan-1970 01:00:05 +0100\" FLAGS (\\Seen Work))\r\n\
                 * 1 FETCH (FLAGS () UID 1 RFC822.SIZE 6 INTERNALDATE \"01-Jan-1970 00:00:00 +0000\")\r\n\
                 * 3 FETCH (UID 3 RFC822.SIZE 6 FLAGS ())\r\n* 4 FETCH (UID 4 RFC822.SIZE 6 FLAGS ())\r\n\
                 * 5 FETCH (UID 5 RFC822.SIZE 99999999999 FLAGS ())\r\n"
            }
            "UID FETCH 1 (BODY.PEEK[])" => "* 9 FETCH (FLAGS ())\r\n* 1 FETCH (BODY[] {6}\r\none)\r\n UID 1)\r\n",
            "UID FETCH 2 (BODY.PEEK[])" if is_first => {
                to.write_all(b"* 2 FETCH (UID 2 BODY[] {6}\r\ntw")?;
                return Ok(());
            }
            "UID FETCH 2 (BODY.PEEK[])" => "* 2 FETCH (UID 2 BODY[] {8}\r\ntwo{9}\r\n)\r\n",
            "UID FETCH 4 (BODY.PEEK[])" => "* 4 FETCH (UID 4 BODY[] \"four\")\r\n",
            _ => {
                to.write_all(format!("{tag} NO cannot read it\r\n").as_bytes())?;
                continue;
            }
        };
        to.write_all(format!("{untagged}{tag} OK done\r\n").as_bytes())?;
    }
    Ok(())
}

fn server(password: &str) -> ImapServer {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    thread::spawn(move || {
        for (at, stream) in listener.incoming().enumerate() {
            // The client may leave at any time.
            let _ = serve(stream.unwrap(), at == 0);
        }
    });
    let trust = Trust { tls: Tls::None, certificate: Certificate::Known };
    let (user, credentials) = ("ann".to_owned(), Credentials::Password(password.to_owned()));
    ImapServer { host: "127.0.0.1".to_owned(), port, trust, user, credentials, run: ImapRun::default() }
}

#[test]
fn everything_is_read_that_can_be_read() {
    let (mut source, mut report) = (ImapSource::open(server("a\"b")).unwrap(), Report::default());
    let folders = source.folders(&mut report).unwrap();
    let names: Vec<_> = folders.iter().map(|folder| folder.levels.join("/")).collect();
    assert_eq!(names, ["INBOX", "x/Sent &"]);
    assert_eq!((folders[0].messages, folders[0].subscribed, folders[1].subscribed), (4, true, false));
    assert_eq!(folders[1].role, Some(Role::Use(FolderUse::Sent)));
    assert_eq!((report.problem_count, report.problems[0].place.as_str()), (1, "closed"));

    let items = source.items(0, &mut report).unwrap();
    assert_eq!(items.iter().map(|item| item.date).collect::<Vec<_>>(), [Some(0), Some(5), None, None, None]);
    assert!(report.problems[1].reason.ends_with("no valid INTERNALDATE: 3"), "{report:?}");
    assert_eq!((source.uids(), items[1].uid), (Some((7, 9)), Some(2)));
    assert_eq!(items[1].labels, Labels { flags: 1, keywords: vec!["Work".to_owned()] });

    let mut seen = Vec::new();
    let mut take = |item: &Item, offer: Offer<'_>| {
        let text = match offer.body {
            Ok(body) => match io::read_to_string(body) {
                Ok(text) => text,
                Err(error) => return Ok(Taken::Broken(error)),
            },
            Err(reason) => format!("{}: {reason}", offer.place),
        };
        seen.push((item.at, text));
        Ok(Taken::Done)
    };
    source.read(0, &items, &mut take).unwrap();
    seen.sort();
    assert_eq!(seen[4], (4, format!("INBOX, UID 5: {}", too_large())));
    let texts: Vec<_> = seen[..4].iter().map(|(_, text)| text.as_str()).collect();
    assert_eq!(texts, ["one)\r\n", "two{9}\r\n", "INBOX, UID 3: NO cannot read it", "four"]);
}

#[test]
fn a_refused_login_is_named() {
    let error = ImapSource::open(server("wrong ")).err().unwrap().to_string();
    assert!(
        error.contains("login as ann failed: NO cannot read it (the password begins or ends with a space)"),
        "{error}"
    );
}
