//! Requests to servers of this test, and to addresses that must not be asked.

use super::*;
use crate::dns::Dns;
use flate2::Compression;
use flate2::read::{GzEncoder, ZlibEncoder};
use futures::TryStreamExt;
use mail_flow::dav::subscriptions::{FeedClient, Fetched};
use protocols_dav::limits::dav::FEED_BYTES_MAX;
use protocols_dav::subscription::{FailureKind, FeedUrl, Validators};
use std::net::{Ipv4Addr, SocketAddr};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, UdpSocket};

fn foreign(allowed: &[&str]) -> Foreign {
    asking("127.0.0.1:1".parse().unwrap(), allowed)
}

/// One that asks this name server.
fn asking(name_server: SocketAddr, allowed: &[&str]) -> Foreign {
    let allowed: Vec<_> = allowed.iter().map(|network| network.parse().unwrap()).collect();
    let dns = Dns::at(name_server).unwrap();
    Foreign::new(Destinations::new(dns, &allowed, Arc::new(Vec::new))).unwrap()
}

/// Gives these responses to one connection each; returns its address, and the requests at the end.
async fn server(responses: Vec<String>) -> (String, tokio::task::JoinHandle<Vec<String>>) {
    raw_server(responses.into_iter().map(String::into_bytes).collect()).await
}

async fn raw_server(responses: Vec<Vec<u8>>) -> (String, tokio::task::JoinHandle<Vec<String>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    let served = tokio::spawn(async move {
        let mut requests = Vec::new();
        for response in responses {
            let (mut stream, _) = listener.accept().await.unwrap();
            let mut request = Vec::new();
            while !request.ends_with(b"\r\n\r\n") {
                request.push(stream.read_u8().await.unwrap());
            }
            requests.push(String::from_utf8(request).unwrap());
            // A client that has had enough is gone.
            drop(stream.write_all(&response).await);
        }
        requests
    });
    (address, served)
}

async fn read(foreign: &Foreign, url: &str) -> Result<Vec<u8>, String> {
    let content = foreign.image(url).await.map_err(|error| error.to_string())?;
    content.try_concat().await.map_err(|error| error.to_string())
}

#[tokio::test]
async fn an_image_is_fetched_and_the_server_learns_nothing() {
    let redirect = "HTTP/1.1 302 Found\r\nLocation: /b%20c?d\r\nSet-Cookie: id=1\r\nContent-Length: 0\r\n\r\n";
    let image = "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nGIF";
    let (address, served) = server(vec![redirect.into(), image.into()]).await;
    assert_eq!(read(&foreign(&["127.0.0.0/8"]), &format!("{address}/a#x")).await, Ok(b"GIF".to_vec()));
    let requests = served.await.unwrap();
    assert!(requests[0].starts_with("GET /a HTTP/1.1\r\n") && requests[1].starts_with("GET /b%20c?d HTTP/1.1\r\n"));
    for request in &requests {
        let names: Vec<_> =
            request.lines().skip(1).filter_map(|line| line.split_once(':')).map(|(name, _)| name).collect();
        assert_eq!(names, ["accept", "host", "user-agent", "connection"], "{request}");
    }
}

#[tokio::test]
async fn only_public_servers_are_asked_also_behind_a_redirect() {
    let none = foreign(&[]);
    for url in [
        "http://127.0.0.1/",
        "http://2130706433/",
        "http://0x7f.1/",
        "http://[::1]/",
        "http://[::ffff:10.0.0.1]/",
        "http://10.0.0.1/",
        "http://100.64.0.1/",
        "http://169.254.169.254/latest/meta-data",
        "http://[fe80::1]/",
        "http://user@192.168.0.1/",
        "http://9.9.9.9:25/",
    ] {
        assert!(matches!(none.image(url).await, Err(Failure::Forbidden)), "{url}");
    }
    for url in ["ftp://9.9.9.9/", "file:///etc/passwd", "x", "//9.9.9.9/", "data:,x"] {
        assert!(matches!(none.image(url).await, Err(Failure::Url)), "{url}");
    }
    assert!(matches!(none.unsubscribe("http://9.9.9.9/").await, Err(Failure::Url)));
    let redirect = |to: &str| format!("HTTP/1.1 301 Moved\r\nLocation: {to}\r\nContent-Length: 0\r\n\r\n");
    let (address, _served) = server(vec![redirect("http://10.0.0.1/"), redirect("file:///etc/passwd")]).await;
    let local = foreign(&["127.0.0.0/8"]);
    assert!(matches!(local.image(&address).await, Err(Failure::Forbidden)));
    assert!(matches!(local.image(&address).await, Err(Failure::Url)));
}

#[tokio::test]
async fn endless_answers_end() {
    let redirect = "HTTP/1.1 302 Found\r\nLocation: /\r\nContent-Length: 0\r\n\r\n".to_owned();
    let local = foreign(&["127.0.0.0/8"]);
    let (address, _served) = server(vec![redirect; REDIRECTS_MAX + 1]).await;
    assert!(matches!(local.image(&address).await, Err(Failure::Redirects)));
    let announced = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n", IMAGE_BYTES_MAX + 1);
    let unannounced = "HTTP/1.1 200 OK\r\n\r\n".to_owned() + &"x".repeat(IMAGE_BYTES_MAX as usize + 1);
    let (address, _served) = server(vec![announced, unannounced]).await;
    assert!(matches!(local.image(&address).await, Err(Failure::Large)));
    assert_eq!(read(&local, &address).await, Err(Failure::Large.to_string()));
    assert_eq!(local.images.available_permits(), IMAGES_AT_ONCE_MAX);
}

/// A name server that has these IPv4 addresses for every name.
async fn name_server(addresses: &'static [[u8; 4]]) -> SocketAddr {
    let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let address = socket.local_addr().unwrap();
    tokio::spawn(async move {
        let mut query = [0; 512];
        while let Ok((length, client)) = socket.recv_from(&mut query).await {
            // RFC 1035 section 4.1: the question ends behind the name's last label, type and class.
            let name = query[12..length].iter().position(|octet| *octet == 0).unwrap();
            let question = &query[12..12 + name + 5];
            let answers = if question[name + 1..name + 3] == [0, 1] { addresses } else { &[] };
            let mut response = query[..2].to_vec();
            response.extend([0x81, 0x80, 0, 1, 0, answers.len() as u8, 0, 0, 0, 0]);
            response.extend(question);
            answers.iter().for_each(|address| {
                response.extend([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4]);
                response.extend(address);
            });
            socket.send_to(&response, client).await.unwrap();
        }
    });
    address
}

/// Names such as `10.0.0.1.nip.io`, and names with a public address beside a private one.
#[tokio::test]
async fn names_lead_to_the_addresses_that_were_checked_alone() {
    let private = asking(name_server(&[[10, 0, 0, 1], [169, 254, 169, 254]]).await, &[]);
    assert!(matches!(private.image("http://10.0.0.1.nip.example/").await, Err(Failure::Forbidden)));
    let (address, _served) = server(vec!["HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx".into()]).await;
    let port = address.rsplit(':').next().unwrap();
    let mixed = asking(name_server(&[[10, 0, 0, 1], [127, 0, 0, 1]]).await, &["127.0.0.0/8"]);
    assert_eq!(read(&mixed, &format!("http://mixed.example:{port}/")).await, Ok(b"x".to_vec()));
}

/// Every name leads to this machine.
async fn feed(url: &str) -> Result<Vec<u8>, FailureKind> {
    let foreign = asking(name_server(&[[127, 0, 0, 1]]).await, &["127.0.0.0/8"]);
    match foreign.fetch(&FeedUrl::parse(url).unwrap(), &Validators::default()).await {
        Ok(Fetched::Changed(bytes, _)) => Ok(bytes.to_vec()),
        Ok(Fetched::Unchanged) => panic!("nothing was known"),
        Err(failure) => Err(failure.kind),
    }
}

fn encoded(encoding: &str, mut body: impl io::Read) -> Vec<u8> {
    let mut response = format!("HTTP/1.1 200 OK\r\nContent-Encoding: {encoding}\r\n\r\n").into_bytes();
    body.read_to_end(&mut response).unwrap();
    response
}

#[tokio::test]
async fn a_feed_is_unpacked_within_its_limit() {
    let (text, large, level) = (&b"BEGIN:VCALENDAR"[..], vec![b'x'; FEED_BYTES_MAX + 1], Compression::fast());
    let mut cut_short = encoded("gzip", GzEncoder::new(text, level));
    cut_short.truncate(cut_short.len() - 10);
    for (response, expected) in [
        (encoded("gzip", GzEncoder::new(text, level)), Ok(text.to_vec())),
        (encoded("deflate", ZlibEncoder::new(text, level)), Ok(text.to_vec())),
        (encoded("gzip", text), Ok(text.to_vec())),
        (encoded("gzip", GzEncoder::new(&large[..], level)), Err(FailureKind::TooLarge)),
        (cut_short, Err(FailureKind::Unreachable)),
    ] {
        let (address, _served) = raw_server(vec![response]).await;
        assert_eq!(feed(&address).await, expected);
    }
}

#[tokio::test]
async fn a_feed_is_followed_to_raw_bytes_and_only_outlook_sees_a_browser() {
    let (last, at_outlook) = server(vec!["HTTP/1.1 200 OK\r\n\r\nx".into()]).await;
    let outlook = last.replace("127.0.0.1", "outlook.office365.com");
    let redirect = |to: &[u8]| [b"HTTP/1.1 302 Found\r\nLocation: ", to, b"\r\n\r\n"].concat();
    let redirects = vec![redirect(b"/Gr\xfc.ics"), redirect(format!("{outlook}/Grüße.ics").as_bytes())];
    let (first, elsewhere) = raw_server(redirects).await;
    assert_eq!(feed(&first.replace("127.0.0.1", "notoffice365.com")).await, Ok(b"x".to_vec()));

    let (elsewhere, at_outlook) = (elsewhere.await.unwrap(), at_outlook.await.unwrap().remove(0));
    assert!(elsewhere[1].starts_with("GET /Gr%FC.ics ") && !elsewhere.concat().contains("Chrome"), "{elsewhere:?}");
    assert!(at_outlook.starts_with("GET /Gr%C3%BC%C3%9Fe.ics ") && at_outlook.contains(" Chrome/"), "{at_outlook}");
}
