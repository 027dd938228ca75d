//! Small files as editors and shells save them.

use super::*;

/// A text in the encodings and with the line ends of several systems.
pub fn saved(text: &str) -> Vec<Vec<u8>> {
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    vec![
        text.into(),
        text.trim_end_matches('\n').into(),
        format!("\n \n{text}\n\n").into(),
        text.replace('\n', "\r").into(),
        windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        windows.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        windows.into(),
    ]
}

pub fn file(bytes: impl AsRef<[u8]>) -> tempfile::TempPath {
    let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
    std::fs::write(&path, bytes).unwrap();
    path
}

#[test]
fn a_secret_is_the_same_however_it_was_saved() {
    for bytes in [" #sé cret \n", " #sé cret \nnote\n"].into_iter().flat_map(saved) {
        assert_eq!(secret(&file(bytes)).unwrap(), " #sé cret ");
    }
    for (bytes, cause) in [
        (&b"\xef\xbb\xbf\r\n"[..], "empty"),
        (b"\ns\xe9cret", "line 2 is not ASCII, and the file is not UTF-8"),
        (b"\xef\xbb\xbfs\xe9cret", "line 1 is not ASCII, and the file is not UTF-8"),
        (b"a\0b\0\n\0", "without a byte order mark"),
        (b"\xff\xfea\0b", "truncated"),
        (b"{\\rtf1\\ansi secret}", "RTF"),
    ] {
        assert!(secret(&file(bytes)).unwrap_err().to_string().contains(cause), "{cause}");
    }
    assert!(first_line(io::BufReader::new(io::repeat(b'x'))).unwrap_err().to_string().contains("larger than"));
}

#[test]
fn a_pipe_is_not_read_beyond_the_secret() {
    let mut pipe = &b"\nsecret\nrest"[..];
    assert_eq!((first_line(&mut pipe).unwrap().unwrap().as_str(), pipe), ("secret", &b"rest"[..]));
}

fn pem(label: &str, body: &str) -> String {
    format!("-----BEGIN {label}-----\n{body}\n-----END {label}-----\n")
}

#[test]
fn pem_may_be_indented_joined_or_among_other_text() {
    let (one, two) = (pem("CERTIFICATE", "b2\n5l"), pem("CERTIFICATE", "dHdv"));
    let texts = [
        format!("{}{two}", one.trim_end()),
        format!("Bag Attributes\n{one}\n{two}").replace('\n', " \n\n  "),
        format!("#{}\n{one}{}{two}", two.replace('\n', "\n#"), pem("PRIVATE KEY", "a2V5")),
    ];
    for bytes in texts.iter().flat_map(|text| saved(text)) {
        assert_eq!(certificates(&file(bytes)).unwrap(), [b"one".to_vec().into(), b"two".to_vec().into()]);
    }
}

#[test]
fn an_unusable_key_is_named_for_what_it_is() {
    for (bytes, cause) in [
        (pem("ENCRYPTED PRIVATE KEY", "a2V5").into_bytes(), "is encrypted"),
        (pem("RSA PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\na2V5").into(), "is encrypted"),
        (pem("CERTIFICATE", "a2V5").into(), "holds a certificate"),
        (pem("PUBLIC KEY", "a2V5").into(), "holds a public key"),
        (pem("PRIVATE KEY", "a2?5").into(), "not valid Base64"),
        ("\n-----BEGIN PRIVATE KEY-----\na2V5".into(), "line 2: the PRIVATE KEY that begins here has no END"),
        (vec![0x30, 0x82, 9, 9, 2, 1, 3], "PKCS #12"),
        (vec![0x30, 0x82, 9, 9, 2, 1, 0], "DER"),
    ] {
        assert!(private_key(&file(bytes)).unwrap_err().to_string().contains(cause), "{cause}");
    }
}

#[test]
fn a_file_beyond_the_limit_is_refused_unread() {
    use crate::limits::IMPORT_FILE_BYTES_MAX;
    use std::io::Seek as _;
    let mut file = tempfile::tempfile().unwrap();
    file.set_len(IMPORT_FILE_BYTES_MAX + 1).unwrap();
    let error = file_bytes(file.try_clone().unwrap(), IMPORT_FILE_BYTES_MAX).err().unwrap();
    assert_eq!(error.to_string(), format!("larger than {} MiB", IMPORT_FILE_BYTES_MAX >> 20));
    assert_eq!(file.stream_position().unwrap(), 0);
    file.set_len(9).unwrap();
    assert_eq!(file_bytes(file, 9).unwrap().len(), 9);
}
