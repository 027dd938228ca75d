//! Names the user at the other end of the admin socket, for the audit log.

use mail_api::admin::Caller;
use std::{fs, io};
use tokio::net::UnixStream;

/// Under `sudo` the name also has the user who logged in, where the system shows that.
pub async fn identify(stream: &UnixStream) -> io::Result<Caller> {
    let peer = stream.peer_cred()?;
    let name = tokio::task::spawn_blocking(move || {
        let login = peer.pid().and_then(|pid| fs::read_to_string(format!("/proc/{pid}/loginuid")).ok()?.parse().ok());
        name(&String::from_utf8_lossy(&fs::read("/etc/passwd").unwrap_or_default()), peer.uid(), login)
    });
    Ok(Caller::local(&name.await?))
}

fn name(passwd: &str, uid: u32, login_uid: Option<u32>) -> String {
    let user = |uid: u32| {
        let line = passwd.lines().find(|line| line.split(':').nth(2) == Some(&uid.to_string()));
        line.and_then(|line| line.split(':').next()).map_or_else(|| format!("uid {uid}"), str::to_owned)
    };
    match login_uid.filter(|login| ![uid, u32::MAX].contains(login)) {
        Some(login) => format!("{} as {}", user(login), user(uid)),
        None => user(uid),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn sudo_keeps_the_login_name() {
        let name = |uid, login| super::name("root:x:0:0::/root:/bin/sh\nann:x:1000:7::/home/ann:/bin/sh\n", uid, login);
        assert_eq!([name(0, Some(1000)), name(0, Some(u32::MAX)), name(7, None)], ["ann as root", "root", "uid 7"]);
    }
}
