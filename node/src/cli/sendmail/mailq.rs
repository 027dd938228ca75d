//! `mailq`: the cluster's queue and this machine's spool in the layout of Postfix, which monitoring scripts parse.
//! Also `sendmail -q`.

use super::flags::Flush;
use super::status::{Fault, Status};
use chrono::{DateTime, Local};
use cluster::{Clock, SystemClock};
use mail_api::admin::command;
use mail_core::time::rfc3339;
use node_server::admin::{Client, ClientError, QueueChange, QueueFilter, QueueItem};
use node_server::spool::{Spool, Waiting};
use node_server::terminal::printable::printable;
use std::io::{self, Write};
use std::path::Path;

/// Postfix's for long queue ids, with the first column widened for ours.
const HEADING: &str = "------------Queue ID------------- --Size-- ----Arrival Time---- -Sender/Recipient-------\n";
const RECIPIENT_COLUMN: usize = 64;

/// One message.
struct Request {
    id: String,
    /// `*` while it is being delivered, `!` on hold.
    mark: char,
    size: u64,
    /// RFC 3339.
    arrival: String,
    sender: String,
    /// Those that are pending, each after the reason for its delay.
    recipients: Vec<(String, String)>,
}

/// A node binds its socket at once, but answers only as a member, and joining may take any time.
pub fn connect(data: &Path) -> Result<Client, Fault> {
    let client = Client::connect_now(data)?;
    if data.join(storage::IDENTITY_FILE).try_exists().is_ok_and(|is_member| !is_member) {
        return Err(Fault::new(Status::Unavailable, "the node has not joined its cluster yet"));
    }
    Ok(client)
}

pub fn list(data: &Path) -> Result<(), Fault> {
    let client = match connect(data) {
        Err(fault) if fault.status == Status::NoPermission => return Err(fault),
        other => other,
    };
    // The spool first: a message that moves on meanwhile is then shown twice, not missed.
    let waiting = Spool::of(data).waiting().map_err(|error| {
        let status =
            if error.kind() == io::ErrorKind::PermissionDenied { Status::NoPermission } else { Status::IoError };
        Fault::new(status, format!("cannot read the spool: {error}"))
    })?;
    let mut requests: Vec<Request> = waiting.into_iter().map(spooled).collect();
    let queue = client.and_then(|mut client| queue(&mut client, &QueueFilter::default()).map_err(Fault::from));
    let missing = queue.map(|items| requests.extend(items.into_iter().map(queued)));
    // A queue that cannot be read is not called empty.
    if missing.is_ok() || !requests.is_empty() {
        match io::stdout().write_all(layout(&requests).as_bytes()) {
            Err(error) if error.kind() != io::ErrorKind::BrokenPipe => return Err(error.into()),
            _ => {}
        }
    }
    missing.map_err(|fault| Fault::new(fault.status, format!("only this machine's spool was read: {}", fault.text)))
}

pub fn flush(data: &Path, which: &Flush) -> Result<(), Fault> {
    let mut client = connect(data)?;
    let retry = |id: String| command::QueueChange { id, change: QueueChange::Retry };
    let to = match which {
        Flush::All => None,
        Flush::Domain(domain) => Some(domain.clone()),
        Flush::Id(id) => return Ok(client.call(retry(id.clone())).map(drop)?),
    };
    let now = rfc3339(SystemClock.now());
    let items = queue(&mut client, &QueueFilter { to, held: Some(false), ..QueueFilter::default() })?;
    // What a user has scheduled is not sent early.
    for item in items.into_iter().filter(|item| item.attempts > 0 || item.next_attempt <= now) {
        match client.call(retry(item.id)) {
            Err(error) if !error.is_refusal() => return Err(error.into()),
            // A refusal means that it has left the queue.
            _ => {}
        }
    }
    Ok(())
}

fn queue(client: &mut Client, filter: &QueueFilter) -> Result<Vec<QueueItem>, ClientError> {
    client.list(|page| command::QueueList { page, filter: filter.clone() }, |item| item.id.clone())
}

fn spooled(waiting: Waiting) -> Request {
    let Waiting { name, spooled_at, is_doubtful, size, envelope } = waiting;
    let (mark, reason) = if is_doubtful { ('!', "may have been sent already; held in the spool") } else { (' ', "") };
    let recipients = envelope.recipients.into_iter().map(|to| (reason.to_owned(), to)).collect();
    let sender = envelope.sender.unwrap_or_default();
    Request { id: name, mark, size, arrival: rfc3339(spooled_at), sender, recipients }
}

fn queued(item: QueueItem) -> Request {
    let mark = match (item.held, item.trying) {
        (true, _) => '!',
        (false, true) => '*',
        (false, false) => ' ',
    };
    let pending = item.recipients.into_iter().filter(|to| to.state == "pending");
    let mut recipients: Vec<(String, String)> = pending.map(|to| (to.said, to.address)).collect();
    recipients.sort();
    Request { id: item.id, mark, size: item.size, arrival: item.accepted, sender: item.sender, recipients }
}

fn layout(requests: &[Request]) -> String {
    if requests.is_empty() {
        return "Mail queue is empty\n".to_owned();
    }
    let mut text = HEADING.to_owned();
    for Request { id, mark, size, arrival, sender, recipients } in requests {
        let local = DateTime::parse_from_rfc3339(arrival).map(|time| time.with_timezone(&Local));
        let arrival = local.map(|time| time.format("%a %b %e %H:%M:%S").to_string()).unwrap_or_default();
        let sender = printable(if sender.is_empty() { "MAILER-DAEMON" } else { sender.as_str() });
        text += &format!("{id:32}{mark} {size:8} {arrival:19}  {sender}\n");
        let mut shown = "";
        for (reason, address) in recipients {
            if std::mem::replace(&mut shown, reason.as_str()) != reason.as_str() {
                text += &format!("{:>79}\n", format!("({})", printable(reason)));
            }
            text += &format!("{}{}\n", " ".repeat(RECIPIENT_COLUMN), printable(address));
        }
        text.push('\n');
    }
    let kilobytes = requests.iter().map(|request| request.size).sum::<u64>() / 1024;
    let plural = if requests.len() == 1 { "" } else { "s" };
    text + &format!("-- {kilobytes} Kbytes in {} Request{plural}.\n", requests.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_is_still_joining_is_not_asked() {
        let data = tempfile::tempdir().unwrap();
        let path = data.path().join(node_server::admin::SOCKET_NAME);
        let _unserved = std::os::unix::net::UnixListener::bind(path).unwrap();
        let fault = list(data.path()).unwrap_err();
        assert!(fault.status == Status::Unavailable && fault.text.contains("not joined"), "{fault:?}");
        std::fs::write(data.path().join(storage::IDENTITY_FILE), "x").unwrap();
        assert!(connect(data.path()).is_ok());
    }

    #[test]
    fn the_layout_is_that_of_postfix() {
        assert_eq!(layout(&[]), "Mail queue is empty\n");
        let recipients = ["a@a.test", "b@a.test"].map(|to| ("450 busy\x1b".to_owned(), to.to_owned())).to_vec();
        let (id, arrival) = ("f".repeat(32), "2026-07-03T12:00:00Z".to_owned());
        let text = layout(&[Request { id, mark: '!', size: 2_100, arrival, sender: String::new(), recipients }]);
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines[1].contains("f!     2100 ") && lines[1].contains(" Jul  "), "{text}");
        assert_eq!(lines[1].find("MAILER-DAEMON"), lines[3].find("a@a.test"));
        let rest = Vec::from_iter(lines[2..].iter().map(|line| line.trim_start()));
        assert_eq!(rest, ["(450 busy\\u{1b})", "a@a.test", "b@a.test", "", "-- 2 Kbytes in 1 Request."]);
    }
}
