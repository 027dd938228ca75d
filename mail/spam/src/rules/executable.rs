//! Attachments that run when they are opened. Archives are not unpacked.

use super::points::{DISGUISED_EXECUTABLE, EXECUTABLE};
use crate::Attachment;

/// Without `com`, which ends files that are named after a domain or an address.
const EXTENSIONS: [&str; 25] = [
    "apk", "appx", "bat", "chm", "cmd", "cpl", "exe", "hta", "jar", "js", "jse", "lnk", "msc", "msi", "msix", "msp",
    "pif", "ps1", "reg", "scr", "vbe", "vbs", "wsf", "wsh", "xll",
];
const MEDIA_TYPES: [&str; 4] = [
    "application/vnd.microsoft.portable-executable",
    "application/x-dosexec",
    "application/x-msdos-program",
    "application/x-msdownload",
];
/// What a program pretends to be, as in `invoice.pdf.exe`.
const DISGUISES: [&str; 9] = ["doc", "docx", "jpeg", "jpg", "pdf", "png", "txt", "xls", "xlsx"];

/// In tenths; `None` unless the attachment is a program.
pub(super) fn points(attachment: &Attachment) -> Option<i32> {
    let is_disguise = |extension: &str| DISGUISES.iter().any(|known| extension.trim().eq_ignore_ascii_case(known));
    let is_disguised = attachment.name.split('.').skip(1).any(is_disguise);
    is_executable(attachment).then_some(if is_disguised { DISGUISED_EXECUTABLE } else { EXECUTABLE })
}

/// The name decides where it has an extension: web applications label any download `application/x-msdownload`.
fn is_executable(attachment: &Attachment) -> bool {
    // Windows drops dots and spaces at the end of a name.
    match attachment.name.trim_end_matches(['.', ' ']).rsplit_once('.') {
        Some((_, extension)) => EXTENSIONS.iter().any(|known| extension.eq_ignore_ascii_case(known)),
        None => MEDIA_TYPES.iter().any(|known| attachment.media_type.eq_ignore_ascii_case(known)),
    }
}
