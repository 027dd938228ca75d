//! What Microsoft's server does and Samba does not: it accepts an empty password, and splits long attributes into
//! ranges unasked. Also servers that fail after the bind.

use super::{ANN, BASE, PASSWORD, SERVICE, SERVICE_PASSWORD, Site, start_node};
use crate::sources::kit::Outcome::{Accepted, Wrong};
use crate::sources::kit::{Protocol, by_password};
use clients::imap::Imap;
use std::io::{self, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::thread;

/// Returns its `--url`. With a `fault`, that is the reply to every search.
fn start(fault: Option<Vec<u8>>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let flag = format!("--url ldap://{}", listener.local_addr().unwrap());
    thread::spawn(move || {
        for stream in listener.incoming() {
            let fault = fault.clone();
            thread::spawn(move || serve(stream?, fault));
        }
    });
    flag
}

fn serve(mut stream: TcpStream, fault: Option<Vec<u8>>) -> io::Result<()> {
    loop {
        let message = read_element(&mut stream)?;
        let mut request = message.as_slice();
        let id = element(0x02, read_element(&mut request)?);
        let reply = |body: Vec<u8>| element(0x30, [id.clone(), body].concat());
        let result = |tag, code| reply(element(tag, [0x0a, 1, code, 4, 0, 4, 0]));
        let text = String::from_utf8_lossy(request);
        let is_accepted = request.ends_with(&[0x80, 0]) || text.ends_with(PASSWORD) || text.ends_with(SERVICE_PASSWORD);
        stream.write_all(&match (request[0], &fault) {
            (0x60, _) => result(0x61, if is_accepted { 0 } else { 49 }),
            (_, Some(fault)) => fault.clone(),
            (_, None) => [reply(search(&text)), result(0x65, 0)].concat(),
        })?;
    }
}

fn search(request: &str) -> Vec<u8> {
    let [ann, staff] = ["ann", "staff"].map(|name| format!("CN={name},{BASE}"));
    let (dn, attributes) = match request {
        _ if request.contains("objectGUID") => (&ann, vec![("objectGUID", "0123456789abcdef"), ("MAIL", ANN)]),
        _ if request.contains("range=1-*") => (&staff, vec![("member;range=1-1", "CN=second")]),
        _ if request.contains("range=2-*") => (&staff, vec![("member;range=2-*", ann.as_str())]),
        _ => (&staff, vec![("cn", "staff"), ("member;range=0-0", "CN=first")]),
    };
    let attribute = |(name, value)| element(0x30, [element(4, name), element(0x31, element(4, value))].concat());
    element(0x64, [element(4, dn), element(0x30, Vec::from_iter(attributes.into_iter().flat_map(attribute)))].concat())
}

fn element(tag: u8, content: impl AsRef<[u8]>) -> Vec<u8> {
    [&[tag, 0x84][..], &(content.as_ref().len() as u32).to_be_bytes(), content.as_ref()].concat()
}

fn read_element(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut read = |count: usize| {
        let mut bytes = vec![0_u8; count];
        from.read_exact(&mut bytes).map(|()| bytes)
    };
    let length = match usize::from(read(2)?[1]) {
        short @ ..0x80 => short,
        long => read(long - 0x80)?.iter().fold(0, |length, byte| length * 256 + usize::from(*byte)),
    };
    read(length)
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_empty_password_is_refused_and_all_ranges_are_read() {
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&format!("{} --plaintext --preset ad", start(None)));
    site.sync();
    site.prints("group list", "staff");
    thread::scope(|scope| {
        for protocol in [Protocol::Jmap, Protocol::Webmail] {
            scope.spawn(move || assert_eq!(by_password(site.0, protocol, ANN, ""), Wrong));
        }
        let status = Imap::connect(node.address("imap")).unwrap().command(&format!("LOGIN {ANN} \"\"")).unwrap().status;
        assert!(status.starts_with("NO [AUTHENTICATIONFAILED]"), "{status}");
    });
    assert_eq!(site.login("ann", PASSWORD), Accepted);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_server_that_fails_after_the_bind_is_an_outage_and_is_passed_over() {
    let (_data, node) = start_node(&[]);
    let (site, good) = (Site(&node), start(None));
    site.add_source(&format!("{good} --plaintext --preset ad"));
    let nested = (0..50_000_u32).rev().flat_map(|depth| [[0x30, 0x84].as_slice(), &(depth * 6).to_be_bytes()].concat());
    for (fault, cause) in [
        (b"HTTP/1.1 400 Bad Request\r\n".to_vec(), "not valid LDAP"),
        (vec![0x30, 0], "not valid LDAP"),
        (nested.collect(), "not valid LDAP"),
        (vec![0x30, 0x84, 0x7f, 0xff, 0xff, 0xff], "exceeds the limit"),
    ] {
        site.fails(&format!("auth set ldap {SERVICE} {}", start(Some(fault))), cause);
    }
    site.ok(&format!("auth set ldap {SERVICE} {} {good} --timeout 4s --no-probe", start(Some(Vec::new()))));
    assert_eq!(site.login("ann", PASSWORD), Accepted);
}
