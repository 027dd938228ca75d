//! The SMTP reply of `reject` and `ereject` (RFC 5429 section 2.5). From the queue the sender gets it in a report.

use protocols_smtp::Reply;

/// Of one line: with its codes it stays below the 512 of RFC 5321 section 4.5.3.1.5.
const LINE_BYTES_MAX: usize = 400;
/// Clients limit the size of a reply.
const LINES_MAX: usize = 10;

/// A reason that is empty or not ASCII is replaced (section 2.1.1).
pub fn refusal(reason: &str) -> Reply {
    let reason = Some(reason.trim()).filter(|reason| reason.is_ascii() && !reason.is_empty());
    let mut lines = Vec::new();
    for line in reason.unwrap_or("Message rejected by the recipient").lines() {
        let mut rest = line.trim();
        while !rest.is_empty() && lines.len() < LINES_MAX {
            let end =
                rest.get(..=LINE_BYTES_MAX).map_or(rest.len(), |start| start.rfind(' ').unwrap_or(LINE_BYTES_MAX));
            let (first, behind) = rest.split_at(end);
            lines.push(first.replace(char::is_control, " "));
            rest = behind.trim_start();
        }
    }
    Reply::forbidden(lines.join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_stay_lines_and_long_ones_are_wrapped() {
        assert_eq!(refusal("No.\r\n\r\nCall\tus.\r\n").text(), "No.\nCall us.");
        let long = ["word"; 100].join(" ");
        assert_eq!(refusal(&long).text().lines().map(str::len).collect::<Vec<_>>(), [399, 99]);
        assert_eq!(refusal(&"x".repeat(9_000)).text().lines().count(), LINES_MAX);
    }
}
