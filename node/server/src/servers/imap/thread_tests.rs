//! THREADID (RFC 8474) of real messages on a real store.

use crate::servers::harness::{Client, Node};

fn message(id: u8, subject: &str, references: &str) -> String {
    format!("Message-ID: <{id}@example.net>\r\nReferences: {references}\r\nSubject: {subject}\r\n\r\ntext\r\n")
}

async fn thread_ids(client: &mut Client) -> Vec<String> {
    let fetched = client.ok("FETCH 1:* (THREADID)").await;
    let id = |line: &String| line.split_once("THREADID (")?.1.split_once(')').map(|(id, _)| id.to_owned());
    fetched.iter().map(|line| id(line).unwrap_or_else(|| panic!("{line}"))).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_conversation_has_one_thread_id_in_every_folder_and_is_found_by_it() {
    let node = Node::start().await;
    let mut client = node.login().await;
    for (id, subject, references) in [
        (1, "Lunch", ""),
        (2, "Dinner", ""),
        (3, "AW: Lunch", "<1@example.net>"),
        (4, "Re: lunch", "<1@example.net> <3@example.net>"),
        (5, "Lunch", ""),
        (6, "Something else", "<1@example.net>"),
    ] {
        client.append("INBOX", "", &message(id, subject, references)).await;
    }
    // Too large to ride in an entry.
    let large = message(7, "Re: Dinner", "<2@example.net>") + &"line\r\n".repeat(20_000);
    client.append("INBOX", "", &large).await;
    client.ok("SELECT INBOX").await;
    let ids = thread_ids(&mut client).await;
    assert!(ids[2] == ids[0] && ids[3] == ids[0] && ids[6] == ids[1], "{ids:?}");
    assert!(![&ids[1], &ids[4], &ids[5]].contains(&&ids[0]) && ids[4] != ids[5], "{ids:?}");
    assert_eq!(client.ok(&format!("SEARCH THREADID {}", ids[0])).await, ["* SEARCH 1 3 4"]);
    client.ok("COPY 3 Archive").await;
    client.ok("SELECT Archive").await;
    assert_eq!(thread_ids(&mut client).await, [ids[0].as_str()]);
    node.shut_down().await;
}
