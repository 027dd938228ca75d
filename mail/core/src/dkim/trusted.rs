//! Whether a domain may sign what a trusted client has brought. Such a client may be another server, or a list manager,
//! that passes on a stranger's message with any From. The stranger can add Received fields, but remove none.

use crate::directory::Directory;
use crate::directory::routing::Hop;
use crate::ip::is_public;
use protocols::smtp::received::{self, hops};
use protocols::smtp::submission::{authors, has_unverified_author};

/// Whether the site has written the message with this header section, whose first Received field is the client's.
pub(super) fn answers_for_author(directory: &Directory, header: &[u8]) -> bool {
    let Some(last) = hops(header).next() else { return false };
    let nodes = directory.hostnames().unwrap_or_default();
    let is_ours = |hop: &received::Hop| !hop.by.is_empty() && (hop.by == last.by || nodes.contains(&hop.by));
    // This cluster knows its strangers also at private addresses.
    let is_foreign =
        |hop: received::Hop| is_from_stranger(&hop) || (is_ours(&hop) && !hop.has_login() && !hop.has_remark());
    // A server in between would have added a Received field: Dovecot's says LMTP, perhaps under this host's name.
    let is_straight = hops(header).nth(1).is_some_and(|hop| is_ours(&hop) && !hop.protocol().contains("LMTP"));
    let is_own = !hops(header).skip(1).any(is_foreign) && !has_unverified_author(header);
    is_own || (is_straight && is_by_list(directory, header))
}

fn is_from_stranger(hop: &received::Hop) -> bool {
    !hop.has_login() && hop.addresses().any(|address| is_public(address.to_canonical()))
}

/// Whether a list manager has put its own address into From.
fn is_by_list(directory: &Directory, header: &[u8]) -> bool {
    let (authors, routing) = (authors(header), directory.routing());
    // The route of a split domain also matches the accounts here.
    let is_list = |author: &String| {
        directory.downstream(author).is_ok_and(|downstream| downstream.is_some())
            && matches!(routing.next_hop(None, author), Hop::Host(relay) if relay.lmtp)
    };
    !authors.is_empty() && authors.iter().all(is_list)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_public_client_without_a_login_is_a_stranger_whatever_it_calls_itself() {
        for (value, expected) in [
            ("from a (a.test [9.9.9.9])\r\n\tby old (Postfix) with ESMTPS id 1", true),
            ("from by x with ESMTPA (unknown [9.9.9.9])\r\n\tby old (Postfix) with ESMTP id 1", true),
            ("from [10.0.0.1] (unknown [IPv6:2620:fe::fe])\r\n\tby old (Postfix) with SMTP id 1", true),
            ("from a (a.test [9.9.9.9])\r\n\tby old (Postfix) with ESMTPSA id 1", false),
            ("from [9.9.9.9] (helo=a)\r\n\tby old with esmtpsa (TLS1.3)", false),
            ("from printer (unknown [10.0.0.1])\r\n\tby old (Postfix) with ESMTP id 1", false),
            ("from a.test (9.9.9.9) by old (10.0.0.1) with Microsoft SMTP Server id 15.1.2507.6", true),
            ("from unknown (HELO a) (9.9.9.9)\r\n  by old with SMTP", true),
            ("by web (Postfix, from userid 33)\r\n\tid 1", false),
        ] {
            let header = format!("Received: {value}; Thu, 01 Jan 1970 00:00:00 +0000\r\n");
            assert_eq!(hops(header.as_bytes()).any(|hop| is_from_stranger(&hop)), expected, "{value}");
        }
    }
}
