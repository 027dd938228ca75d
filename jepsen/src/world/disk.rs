//! A small disk of a node's own: an ext4 image on a loop device, which can be filled, frozen, rolled back, and lose
//! its power.

use super::tool::{limited, tool};
use crate::limits::{COPY_PATIENCE, TOOL_PATIENCE};
use anyhow::{Context, Result, ensure};
use std::fs::{self, File};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::MetadataExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Instant;

/// Makes the ioctls, which would need `unsafe` here.
const CONTROL_SCRIPT: &str = include_str!("disk_control.py");

/// A mounted image; unmounted in the end.
pub struct Disk {
    at: PathBuf,
    image: PathBuf,
}

/// Every write to a disk blocks until this is dropped.
pub struct Frozen(Child);

impl Disk {
    /// A fresh file system in an image beside `at`, mounted there.
    pub fn mount(at: &Path, megabytes: u64) -> Result<Disk> {
        let image = at.with_extension("image");
        fs::create_dir_all(at)?;
        File::create(&image)?.set_len(megabytes << 20)?;
        // Each message is a file: the usual number of inodes would be the first to run out.
        tool(&["mkfs.ext4", "-q", "-F", "-m", "0", "-i", "4096", &image.to_string_lossy()])?;
        // `ip netns exec` copies all mounts for each node. Only on top of a shared mount does an unmount reach the copies.
        let point = at.to_string_lossy();
        tool(&["mount", "--bind", "--make-shared", &point, &point])?;
        let disk = Disk { at: at.to_owned(), image };
        disk.attach()?;
        Ok(disk)
    }

    fn attach(&self) -> Result<()> {
        tool(&["mount", "-o", "loop", &self.image.to_string_lossy(), &self.at.to_string_lossy()]).map(drop)
    }

    /// Retries, because it is busy while a client's command looks for the node's socket.
    fn detach(&self) -> Result<()> {
        let end = Instant::now() + TOOL_PATIENCE;
        loop {
            match tool(&["umount", &self.at.to_string_lossy()]) {
                Err(_) if Instant::now() < end => {}
                result => return result.map(drop),
            }
        }
    }

    fn control(&self, action: &str) -> Command {
        let mut command = Command::new("python3");
        // In a process group of its own, so that it outlives a signal to the harness and thaws the disk.
        command.args(["-I", "-c", CONTROL_SCRIPT, action]).arg(&self.at).arg(&self.image).process_group(0);
        command
    }

    /// Blocks all writes. A process that is blocked cannot be killed meanwhile.
    pub fn freeze(&self) -> Result<Frozen> {
        self.block("freeze")
    }

    /// As [`Self::freeze`], with a short break every few seconds.
    pub fn slow_down(&self) -> Result<Frozen> {
        self.block("slow")
    }

    fn block(&self, action: &str) -> Result<Frozen> {
        let child = self.control(action).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut frozen = Frozen(child.context("needs python3")?);
        let mut line = String::new();
        BufReader::new(frozen.0.stdout.as_mut().context("a pipe")?).read_line(&mut line)?;
        ensure!(!line.is_empty(), "{} cannot be frozen", self.at.display());
        Ok(frozen)
    }

    /// Discards what was not synced, and mounts it again; its node must be dead. Returns the control: whether a write
    /// that was not synced is lost.
    pub fn cut_power(&self) -> Result<bool> {
        // The sync of a control would commit the node's changes too, so only the tests have a synced one.
        let control = self.at.join(format!("unsynced-{}", fastrand::u64(..)));
        File::create(&control)?.write_all(b"unsynced")?;
        let output = limited(&mut self.control("shutdown"), "", TOOL_PATIENCE).context("needs python3")?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        self.detach()?;
        self.attach()?;
        File::create(self.at.join("writable")).context("the file system is still shut down")?;
        Ok(fs::read(control).unwrap_or_default() != b"unsynced")
    }

    /// Copies the image while its node runs, as a hypervisor does.
    pub fn snapshot(&self) -> Result<()> {
        let frozen = self.freeze()?;
        let mut copy = Command::new("cp");
        copy.arg("--sparse=always").arg(&self.image).arg(self.at.with_extension("snapshot"));
        let output = limited(&mut copy, "", COPY_PATIENCE).context("copying the image does not end")?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        drop(frozen);
        Ok(())
    }

    /// Goes back to the last snapshot; its node must be dead. Returns the control: whether a later file is gone.
    pub fn restore(&self) -> Result<bool> {
        let control = self.at.join("after-snapshot");
        File::create(&control)?.sync_all()?;
        self.detach()?;
        fs::rename(self.at.with_extension("snapshot"), &self.image)?;
        self.attach()?;
        Ok(!control.exists())
    }

    /// Takes all its space. Returns how many bytes the ballast took.
    pub fn fill(&self) -> Result<u64> {
        let ballast = self.ballast();
        // The node frees and takes space meanwhile: smaller and smaller pieces until nothing fits.
        for megabytes in [64, 8, 1] {
            let step = format!("{megabytes}M");
            let mut offset = fs::metadata(&ballast).map_or(0, |file| file.len() >> 20);
            loop {
                let at = format!("{offset}M");
                let line = ["fallocate", "-o", &at, "-l", &step, &*ballast.to_string_lossy()];
                if tool(&line).is_err() {
                    break;
                }
                offset += megabytes;
            }
        }
        Ok(fs::metadata(&ballast)?.blocks() * 512)
    }

    /// Gives the space back.
    pub fn free(&self) {
        // It is not there when the disk was never filled.
        let _ = fs::remove_file(self.ballast());
    }

    fn ballast(&self) -> PathBuf {
        self.at.join("ballast")
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        // The image, and the shared mount below it. Lazily: the node that used it may still be going.
        for _ in 0..2 {
            let _ = tool(&["umount", "--lazy", &self.at.to_string_lossy()]);
        }
    }
}

impl Drop for Frozen {
    fn drop(&mut self) {
        // This closes its standard input first.
        let _ = self.0.wait();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mount(directory: &Path) -> Disk {
        Disk::mount(&directory.join("disk"), 16).expect("needs root, mkfs.ext4 and a loop device")
    }

    #[test]
    #[ignore = "needs root, mkfs.ext4, a loop device and python3"]
    fn a_power_cut_loses_only_what_was_not_synced_and_a_snapshot_comes_back() {
        let directory = tempfile::tempdir().unwrap();
        let disk = mount(directory.path());
        disk.snapshot().unwrap();
        let synced = disk.at.join("synced");
        fs::write(&synced, "kept").unwrap();
        File::open(&synced).unwrap().sync_all().unwrap();
        assert!(disk.cut_power().unwrap());
        assert_eq!(fs::read(&synced).unwrap(), b"kept");
        assert!(disk.restore().unwrap());
        assert!(!synced.exists());
    }

    #[test]
    #[ignore = "needs root, mkfs.ext4, a loop device and python3"]
    fn another_file_system_at_the_mount_point_is_refused() {
        let directory = tempfile::tempdir().unwrap();
        let mut disk = mount(directory.path());
        disk.image = directory.path().join("other.image");
        File::create(&disk.image).unwrap();
        assert!(disk.freeze().is_err());
        assert!(disk.cut_power().unwrap_err().to_string().contains("is not a mount of"));
        fs::write(disk.at.join("file"), "still writable").unwrap();
    }
}
