//! A backup can be written and verified in a directory that the next restart empties. Under systemd, `/var/tmp` is such
//! a place. The node's own table of mounts (proc_pid_mountinfo(5)) shows that; an operator's shell has another.

use crate::context::Services;
use cluster::runtime::blocking;
use mail_core::health::{Finding, Kind, Level};
use mail_core::runner::Outcome;
use std::path::Path;

/// Why a directory does not last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
enum Volatile {
    #[error("is private to the systemd service (PrivateTmp), and is deleted when that stops; choose another directory")]
    PrivateTmp,
    #[error("is in memory (tmpfs), and is lost at a restart; choose a directory on a disk")]
    Memory,
    #[error("is in the container's own layer, and is lost with the container; mount a volume there")]
    ContainerLayer,
}

/// `None` if the directory lasts, as far as can be seen, or does not exist. Blocks.
pub fn warning(directory: &Path) -> Option<String> {
    let mounts = std::fs::read("/proc/self/mountinfo").ok()?;
    let why = judge(&String::from_utf8_lossy(&mounts), &directory.canonicalize().ok()?)?;
    Some(format!("the backup in {} {why}", directory.display()))
}

/// One round of the job that keeps the warning among this node's findings. A survey must not wait for a hung target.
pub async fn probe(services: &Services) -> Outcome {
    let backup = services.backup.clone();
    let warning = blocking(move || {
        let target = backup.status().ok()??.target;
        warning(Some(Path::new(&target)).filter(|path| path.is_absolute())?)
    });

    let node = &services.config.name;
    let finding =
        warning.await?.map(|text| Finding::new(Kind::Backup, Level::Warning, node, format!("{node}: {text}")));
    services.outages.set(Kind::Backup, Vec::from_iter(finding));
    Ok(())
}

struct Mount<'a> {
    /// The directory of the file system that is mounted.
    root: &'a str,
    point: &'a str,
    file_system: &'a str,
}

impl Mount<'_> {
    fn parse(line: &str) -> Option<Mount<'_>> {
        let (mount, source) = line.split_once(" - ")?;
        let mut fields = mount.split(' ').skip(3);
        Some(Mount { root: fields.next()?, point: fields.next()?, file_system: source.split(' ').next()? })
    }
}

fn judge(mounts: &str, directory: &Path) -> Option<Volatile> {
    let escaped = directory.to_string_lossy().replace('\\', r"\134").replace(' ', r"\040");
    let above = mounts.lines().filter_map(Mount::parse).filter(|mount| Path::new(&escaped).starts_with(mount.point));

    // Of several mounts on one point, the last is visible.
    match above.max_by_key(|mount| mount.point.len())? {
        Mount { root, .. } if root.contains("/systemd-private-") => Some(Volatile::PrivateTmp),
        Mount { file_system: "tmpfs" | "ramfs" | "devtmpfs", .. } => Some(Volatile::Memory),
        Mount { point: "/", file_system: "overlay" | "fuse.fuse-overlayfs", .. } => Some(Volatile::ContainerLayer),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOUNTS: &str = r"30 28 0:27 / /dev/shm rw,relatime - tmpfs tmpfs rw,size=65536k
32 2 0:50 / / rw,relatime master:1 - overlay overlay rw,lowerdir=/l,upperdir=/u,workdir=/w
40 32 254:0 /var/tmp/systemd-private-5f0c-mailnode.service-Xq3/tmp /var/tmp rw shared:9 - ext4 /dev/vda rw
41 32 254:0 /var/lib/docker/volumes/backup/_data /mnt/my\040backup rw - ext4 /dev/vda rw
42 32 0:51 / /run rw - tmpfs tmpfs rw
43 42 0:52 / /run/media rw - tmpfs tmpfs rw
44 43 8:1 / /run/media rw - ext4 /dev/sda1 rw";

    #[test]
    fn the_innermost_visible_mount_decides() {
        for (directory, expected) in [
            ("/var/tmp/bk", Some(Volatile::PrivateTmp)),
            ("/dev/shm", Some(Volatile::Memory)),
            ("/mnt/my backups", Some(Volatile::ContainerLayer)),
            ("/mnt/my backup/mail", None),
            ("/run/media/bk", None),
        ] {
            assert_eq!(judge(MOUNTS, Path::new(directory)), expected, "{directory}");
        }
    }
}
