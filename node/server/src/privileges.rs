//! Giving up root: the node binds its ports, then becomes a user of its own for good. Done before the first thread
//! starts, since the ids of a process belong to its threads on Linux (setuid(2), "C library/kernel differences").
//!
//! Users come from `/etc/passwd`, groups from `/etc/group`; one that is kept elsewhere is given by its numbers.

use rustix::fs::{Gid, Mode, Uid};
use rustix::thread::{CapabilitySet, CapabilitySets};
use std::fmt::Display;
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, chown};
use std::path::{Path, PathBuf};

/// The user a node runs as when root starts it without `--user`, if that user exists.
pub const DEFAULT_USER: &str = "mailnode";

/// The ids of `nobody` and its group, which own no files.
const NOBODY: u32 = 65_534;

const USERS: &str = "/etc/passwd";
const GROUPS: &str = "/etc/group";

/// Why root was not given up.
#[derive(Debug, thiserror::Error)]
pub enum PrivilegeError {
    /// There is no such user or group.
    #[error("user {name}: {reason}")]
    Unknown {
        /// As it was given.
        name: String,
        /// What was not found where.
        reason: String,
    },
    /// Somebody else than root cannot become another user.
    #[error("only root can run the node as another user; start it as {0}, or omit --user")]
    NotRoot(String),
    /// The user could not read its own mail.
    #[error("{path} belongs to another user: chown -R {owner} {path}", path = .path.display())]
    Foreign {
        /// The data directory.
        path: PathBuf,
        /// Whom it has to belong to, for `chown`.
        owner: String,
    },
    /// In numbers, because the host of a container has no user of the node's name.
    #[error("the data directory {path} belongs to uid {owner}, but the node runs as uid {uid}. As root, run: \
         chown -R {uid}:{gid} {path} (for a container, on the host's directory)", path = .path.display())]
    OtherOwner {
        /// The data directory.
        path: PathBuf,
        /// Its owner.
        owner: u32,
        /// The node's user.
        uid: u32,
        /// The node's group.
        gid: u32,
    },
    /// A directory above the data is closed to the user.
    #[error("user {user} cannot access {path}: {error}; choose another --data, fix the permissions of its parent \
         directories, or use --user root", path = .path.display())]
    Unreachable {
        /// Who.
        user: String,
        /// The data directory.
        path: PathBuf,
        /// Why.
        error: io::Error,
    },
    /// The system refused.
    #[error("cannot drop root privileges: {0}")]
    System(#[from] io::Error),
}

/// Whom the process runs as from now on.
#[derive(Debug, PartialEq, Eq)]
pub enum RunsAs {
    /// Whoever started it, who is not root.
    Starter,
    /// A user of its own.
    User(String),
    /// Root, and what to do about it.
    Root(String),
}

/// A user as the kernel knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct User {
    name: String,
    uid: u32,
    gid: u32,
    /// Further groups, such as one that may read the private key.
    groups: Vec<u32>,
}

/// Files that this process makes are for its user alone, whoever makes them: RocksDB would let everybody read its own.
pub fn keep_files_private() {
    rustix::process::umask(Mode::from_raw_mode(0o077));
}

/// Becomes `wanted`, or [`DEFAULT_USER`] where there is one, when root started the process. Makes the data directory, for
/// that user. A directory that belongs to somebody else stays with root unless a user was asked for: a node that ran as root
/// before must go on.
///
/// # Errors
/// When the user is not known, cannot be become, or does not own the data directory. Nothing is changed then.
pub fn give_up_root(wanted: Option<&str>, data: &Path) -> Result<RunsAs, PrivilegeError> {
    if !rustix::process::geteuid().is_root() {
        return match wanted {
            Some(name) if find(name)?.uid != rustix::process::geteuid().as_raw() => {
                Err(PrivilegeError::NotRoot(name.to_owned()))
            }
            _ => Ok(RunsAs::Starter),
        };
    }
    let user = match (wanted, find(DEFAULT_USER)) {
        (Some(name), _) => find(name)?,
        (None, Ok(user)) => user,
        (None, Err(_)) => {
            let advice = format!("create a service user: useradd --system --user-group {DEFAULT_USER}");
            return Ok(RunsAs::Root(advice));
        }
    };
    if user.uid == 0 {
        return Ok(RunsAs::Root("requested with --user".to_owned()));
    }
    if !hand_over(data, &user)? {
        let owner = format!("{}:{}", user.name, user.gid);
        if wanted.is_some() {
            return Err(PrivilegeError::Foreign { path: data.to_owned(), owner });
        }
        return Ok(RunsAs::Root(format!(
            "the data directory is owned by root: stop the node and run chown -R {owner} {}",
            data.display()
        )));
    }
    crate::spool::Spool::reserve(data);
    become_user(&user)?;
    match std::fs::read_dir(data) {
        Ok(_) => Ok(RunsAs::User(user.name)),
        Err(error) => Err(PrivilegeError::Unreachable { user: user.name, path: data.to_owned(), error }),
    }
}

/// Checks that the store will be able to close the data directory to other users.
///
/// # Errors
/// When the directory belongs to another user.
pub fn check_owner(data: &Path) -> Result<(), PrivilegeError> {
    let Ok(directory) = std::fs::metadata(data) else { return Ok(()) };
    let (uid, gid) = (rustix::process::geteuid().as_raw(), rustix::process::getegid().as_raw());

    // Root may use any directory, and a network file system may show another owner than it enforces.
    if directory.uid() == uid || std::fs::set_permissions(data, directory.permissions()).is_ok() {
        return Ok(());
    }
    Err(PrivilegeError::OtherOwner { path: data.to_owned(), owner: directory.uid(), uid, gid })
}

/// For commands that work on the files of a stopped node: root becomes their owner, so that the node can read what they
/// write.
///
/// # Errors
/// As the system says.
pub fn become_owner(data: &Path) -> Result<(), PrivilegeError> {
    let owner = std::fs::metadata(data)?;
    if !rustix::process::geteuid().is_root() || owner.uid() == 0 {
        return Ok(());
    }
    become_user(&User { name: owner.uid().to_string(), uid: owner.uid(), gid: owner.gid(), groups: Vec::new() })
}

/// For a child that needs no file: that of root becomes `nobody`, without capabilities.
///
/// # Errors
/// As the system says.
pub fn give_up_all() -> io::Result<()> {
    if rustix::process::geteuid().is_root() {
        // A container may have no other user than root, or forbid the change. Its root then loses its capabilities.
        let _ = become_user(&User { name: String::new(), uid: NOBODY, gid: NOBODY, groups: Vec::new() });
        let none = CapabilitySet::empty();
        rustix::thread::set_capabilities(None, CapabilitySets { effective: none, permitted: none, inheritable: none })?;
    }
    Ok(rustix::thread::set_no_new_privs(true)?)
}

/// Makes the data directory the user's when it is new or empty; says whether it is.
fn hand_over(data: &Path, user: &User) -> io::Result<bool> {
    std::fs::DirBuilder::new().recursive(true).mode(0o700).create(data)?;
    if std::fs::metadata(data)?.uid() == user.uid {
        return Ok(true);
    }
    if std::fs::read_dir(data)?.next().is_some() {
        return Ok(false);
    }
    chown(data, Some(user.uid), Some(user.gid))?;
    Ok(true)
}

fn become_user(user: &User) -> Result<(), PrivilegeError> {
    // Only the thread that calls changes: another one would stay root.
    if std::fs::read_dir("/proc/self/task")?.count() != 1 {
        return Err(io::Error::other("other threads are already running").into());
    }
    let groups: Vec<Gid> = user.groups.iter().map(|gid| Gid::from_raw(*gid)).collect();
    let failed = |error: rustix::io::Errno| PrivilegeError::System(error.into());
    // The user last: without root the groups can no longer be changed.
    rustix::thread::set_thread_groups(&groups).map_err(failed)?;
    rustix::thread::set_thread_gid(Gid::from_raw(user.gid)).map_err(failed)?;
    rustix::thread::set_thread_uid(Uid::from_raw(user.uid)).map_err(failed)?;
    rustix::thread::set_no_new_privs(true).map_err(failed)?;
    if user.uid != 0 && rustix::thread::set_thread_uid(Uid::ROOT).is_ok() {
        return Err(io::Error::other("root privileges could be regained").into());
    }
    Ok(())
}

/// Reads passwd(5) or group(5). One name in Latin-1 must not hide the other lines.
fn read_table(path: impl AsRef<Path>) -> String {
    String::from_utf8_lossy(&std::fs::read(path).unwrap_or_default()).into_owned()
}

fn find(name: &str) -> Result<User, PrivilegeError> {
    parse(name, &read_table(USERS), &read_table(GROUPS))
        .map_err(|reason| PrivilegeError::Unknown { name: name.to_owned(), reason: reason.to_string() })
}

/// Reads `NAME` or `NAME:GROUP`, each of which may be a number, from the lines of passwd(5) and group(5).
fn parse(wanted: &str, users: &str, groups: &str) -> Result<User, impl Display> {
    let (name, group) = wanted.split_once(':').map_or((wanted, None), |(name, group)| (name, Some(group)));
    let fields = |line: &str| line.split(':').map(str::to_owned).collect::<Vec<_>>();
    let listed = users.lines().map(fields).find(|line| line.len() >= 4 && (line[0] == name || line[2] == name));
    let (name, uid, own) = match listed {
        Some(line) => (line[0].clone(), line[2].parse(), line[3].parse().ok()),
        None => (name.to_owned(), name.parse(), None),
    };
    let uid: u32 = uid.map_err(|_| format!("not in {USERS}; create the user, or give numeric IDs, such as 999:999"))?;
    let groups: Vec<_> = groups.lines().map(fields).filter(|line| line.len() >= 4).collect();
    let gid: Option<u32> = match group {
        Some(group) => {
            let listed = groups.iter().find(|line| line[0] == group).and_then(|line| line[2].parse().ok());
            Some(listed.or_else(|| group.parse().ok()).ok_or(format!("its group {group} is not in {GROUPS}"))?)
        }
        None => own,
    };
    let gid = gid.ok_or_else(|| format!("not in {USERS}; specify a group too, such as {name}:999"))?;
    let is_in = |line: &&Vec<String>| line[3].split(',').any(|member| member == name);
    let groups = groups.iter().filter(is_in).filter_map(|line| line[2].parse().ok()).collect();
    Ok::<_, String>(User { name, uid, gid, groups })
}

#[cfg(test)]
mod tests {
    use super::*;

    const PASSWD: &str = "root:x:0:0::/root:/bin/sh\nmailnode:x:999:998::/var/lib/mailnode:/bin/false\n";
    const GROUP: &str = "mail:x:8:\nssl-cert:x:110:postfix,mailnode\nmailnode:x:998:\nmailnode-not:x:7:notmailnode\n";

    fn user(name: &str, uid: u32, gid: u32, groups: &[u32]) -> Option<User> {
        Some(User { name: name.to_owned(), uid, gid, groups: groups.to_vec() })
    }

    #[test]
    fn users_are_found_by_name_and_number_with_their_further_groups() {
        let find = |wanted| parse(wanted, PASSWD, GROUP).ok();
        assert_eq!(find("mailnode"), user("mailnode", 999, 998, &[110]));
        assert_eq!(find("999"), user("mailnode", 999, 998, &[110]));
        assert_eq!(find("mailnode:mail"), user("mailnode", 999, 8, &[110]));
        assert_eq!(find("1234:55"), user("1234", 1234, 55, &[]));
        for wrong in ["nobody-here", "1234", "mailnode:nogroup"] {
            assert_eq!(find(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn a_name_in_latin_1_hides_no_user() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, [PASSWD.as_bytes(), b"gus:x:1000:1000:J\xfcrgen::\n"].concat()).unwrap();
        assert_eq!(parse("mailnode", &read_table(&file), "").ok(), user("mailnode", 999, 998, &[]));
    }

    #[test]
    fn a_new_or_empty_directory_is_handed_over_and_another_is_left() {
        let directory = tempfile::tempdir().unwrap();
        let own = rustix::process::geteuid().as_raw();
        let me = User { name: String::new(), uid: own, gid: rustix::process::getegid().as_raw(), groups: Vec::new() };
        let data = directory.path().join("a/b");
        assert!(hand_over(&data, &me).unwrap());
        assert_eq!(std::fs::metadata(&data).unwrap().mode() & 0o777, 0o700);
        std::fs::write(data.join("identity"), "x").unwrap();
        assert!(hand_over(&data, &me).unwrap(), "it is theirs");
        assert!(!hand_over(&data, &User { uid: own + 1, ..me }).unwrap(), "somebody else's");
    }
}
