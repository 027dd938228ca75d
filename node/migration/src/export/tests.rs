//! An export from a node whose mailbox becomes unavailable.

use super::*;
use mail_api::admin::{AdminError, Command, TransferReply, TransferRequest, command};
use node_server::admin::SOCKET_NAME;
use serde::Serialize;
use serde_json::json;
use std::io::Read;
use std::os::unix::net::{UnixListener, UnixStream};

const TEXT: &[u8] = b"Subject: x\r\n\r\ntext\r\n";

/// What happens at the message of the second folder.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    None,
    Outage,
    OutageWithinMessage,
    ShortOutage,
    Damage,
}

fn send(stream: &mut UnixStream, bytes: &[u8]) {
    stream.write_all(&u32::try_from(bytes.len()).unwrap().to_be_bytes()).unwrap();
    stream.write_all(bytes).unwrap();
}

fn reply<T: Serialize>(stream: &mut UnixStream, result: Result<T, AdminError>) {
    send(stream, &serde_json::to_vec(&result).unwrap());
}

fn fail(stream: &mut UnixStream) {
    reply::<TransferReply>(stream, Err(AdminError::unavailable("no replica")));
}

fn receive(stream: &mut UnixStream) -> Option<Vec<u8>> {
    let mut length = [0; 4];
    stream.read_exact(&mut length).ok()?;
    let mut bytes = vec![0; u32::from_be_bytes(length) as usize];
    stream.read_exact(&mut bytes).ok().map(|()| bytes)
}

fn answer(request: &TransferRequest) -> TransferReply {
    let size = TEXT.len() as u64;
    let folder = |id, name: &str| FolderItem {
        id,
        name: name.to_owned(),
        special_use: None,
        subscribed: true,
        uidvalidity: 1,
        uidnext: 2,
        messages: 1,
        bytes: size,
    };
    match request {
        TransferRequest::Folders => TransferReply::Folders(vec![folder(1, "INBOX"), folder(2, "Work")]),
        TransferRequest::Messages { folder, .. } => {
            let item = MessageItem { uid: 1, hash: folder.to_string(), size, internal_date: 0, flags: 0 };
            TransferReply::Messages { items: vec![item], keywords: Vec::new(), next: None }
        }
        TransferRequest::Scripts => TransferReply::Scripts { names: Vec::new(), active: None },
        TransferRequest::Contacts { .. } => TransferReply::Contacts { text: String::new(), missing: 0, last: None },
        TransferRequest::AddressBooks => TransferReply::AddressBooks(Vec::new()),
        TransferRequest::Calendars => TransferReply::Calendars(Vec::new()),
        TransferRequest::Jmap { .. } => TransferReply::Jmap(r#"{"methodResponses": [["", {"list": []}]]}"#.to_owned()),
        _ => TransferReply::Done,
    }
}

fn serve(mut stream: UnixStream, mut fault: Fault) {
    receive(&mut stream).unwrap();
    send(&mut stream, json!({ "version": 1, "result": command::Transfer::encode(&()) }).to_string().as_bytes());
    let mut is_down = false;
    while let Some(bytes) = receive(&mut stream) {
        let request: TransferRequest = serde_json::from_slice(&bytes).unwrap();
        let is_hit = fault != Fault::None && matches!(&request, TransferRequest::Read { hash, .. } if hash == "2");
        if is_down || (is_hit && fault != Fault::OutageWithinMessage) {
            fail(&mut stream);
            is_down = fault == Fault::Outage;
            fault = if fault == Fault::ShortOutage { Fault::None } else { fault };
            continue;
        }
        reply(&mut stream, Ok(answer(&request)));
        if is_hit {
            send(&mut stream, b"Subj");
            stream.write_all(&u32::MAX.to_be_bytes()).unwrap();
            fail(&mut stream);
        } else if matches!(request, TransferRequest::Read { .. }) {
            send(&mut stream, TEXT);
            send(&mut stream, b"");
        }
    }
}

/// The messages copied and the problems, and how it has ended.
fn run(directory: &Path, format: ExportFormat, fault: Fault) -> ((u64, u64), Result<(), Stop>) {
    let data = tempfile::tempdir().unwrap();
    let listener = UnixListener::bind(data.path().join(SOCKET_NAME)).unwrap();
    std::thread::spawn(move || serve(listener.accept().unwrap().0, fault));
    let (report, done) = export(TransferClient::open(data.path(), "ann@example.org").unwrap(), directory, format);
    ((report.copied + report.already_there, report.problem_count), done)
}

#[test]
fn an_outage_of_the_mailbox_stops_an_export_with_its_own_reason_and_a_rerun_completes_it() {
    for format in [ExportFormat::Maildir, ExportFormat::Mbox] {
        for fault in [Fault::Outage, Fault::OutageWithinMessage] {
            let out = tempfile::tempdir().unwrap();
            let (counts, done) = run(out.path(), format, fault);
            assert_eq!(counts, (1, 0), "{format:?} {fault:?}");
            assert!(matches!(&done, Err(Stop::Node(error @ ClientError::Node(_))) if !error.is_refusal()), "{done:?}");
            let (counts, done) = run(out.path(), format, Fault::None);
            assert!(counts == (2, 0) && done.is_ok(), "{format:?} {fault:?}: {counts:?} {done:?}");
            for name in ["INBOX.mbox", "Work.mbox"].into_iter().filter(|_| format == ExportFormat::Mbox) {
                assert_eq!(std::fs::read_to_string(out.path().join(name)).unwrap().matches("Subj").count(), 1);
                assert!(!out.path().join(format!("{name}.part")).exists());
            }
        }
    }
}

#[test]
fn only_a_message_that_stays_unreadable_is_a_problem_and_complete_files_are_never_replaced() {
    for (fault, expected) in [(Fault::ShortOutage, (2, 0)), (Fault::Damage, (1, 1))] {
        let out = tempfile::tempdir().unwrap();
        let (counts, done) = run(out.path(), ExportFormat::Mbox, fault);
        assert!(counts == expected && done.is_ok(), "{fault:?}: {counts:?} {done:?}");
        assert_eq!(run(out.path(), ExportFormat::Mbox, Fault::None).0, (0, 2));
    }
}
