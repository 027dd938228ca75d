//! The relay through which all mail leaves. It writes each message to a file: its MAIL and RCPT commands, `DATA`, and its
//! content.

use std::fs;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::thread;

/// Starts it with a new folder for the files, whose names end in `.smtp`.
pub fn start(folder: PathBuf) -> SocketAddr {
    fs::create_dir(&folder).unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    thread::spawn(move || {
        for (session, stream) in listener.incoming().map_while(Result::ok).enumerate() {
            let folder = folder.clone();
            // A killed node ends its session only.
            thread::spawn(move || drop(talk(&stream, &folder, session)));
        }
    });
    address
}

fn talk(stream: &TcpStream, folder: &Path, session: usize) -> io::Result<()> {
    let (mut lines, mut output) = (BufReader::new(stream), stream);
    output.write_all(b"220 relay.example ESMTP\r\n")?;
    let (mut transaction, mut line, mut is_content, mut count) = (Vec::new(), Vec::new(), false, 0);
    while lines.read_until(b'\n', &mut line)? > 0 {
        if !is_content && line.starts_with(b"MAIL") {
            transaction.clear();
        }
        let reply = match line.as_slice() {
            b".\r\n" if is_content => {
                (is_content, count) = (false, count + 1);
                let file = folder.join(format!("{session}-{count}"));
                fs::write(&file, &transaction)?;
                fs::rename(&file, file.with_extension("smtp"))?;
                "250 2.0.0 taken\r\n"
            }
            _ if is_content => "",
            b"DATA\r\n" => {
                is_content = true;
                "354 go\r\n"
            }
            b"QUIT\r\n" => "221 bye\r\n",
            hello if hello.starts_with(b"EHLO") => "250-relay.example\r\n250-8BITMIME\r\n250 SMTPUTF8\r\n",
            _ => "250 ok\r\n",
        };
        transaction.extend_from_slice(line.strip_prefix(b".").unwrap_or(&line));
        output.write_all(reply.as_bytes())?;
        line.clear();
    }
    Ok(())
}
