//! The projection of a witness: only the local rows of names, which its snapshots list. Never touches the disk.

use super::local::MessageOnDisk;
use super::project::{Projection, Touches};
use super::view::io_error;
use model::Touch;
use model::mailbox::{maildir, row};
use std::io;

impl Projection<'_> {
    pub(super) fn run_without_files(&mut self, touches: &Touches) -> io::Result<()> {
        for touch in touches.keys() {
            match *touch {
                Touch::Account(account) => {
                    let directory = maildir::account_directory(self.desired, account).map_err(io_error)?;
                    self.local.set_account(account, directory.as_deref());
                }
                Touch::Folder(account, folder) => {
                    let directory = maildir::folder_directory(self.desired, account, folder).map_err(io_error)?;
                    self.local.set_folder(account, folder, directory.as_deref());
                }
                Touch::Message(account, folder, uid) => {
                    let message = row::message(self.desired, account, folder, uid).map_err(io_error)?;
                    let file = message.map(|message| MessageOnDisk { name: String::new(), hash: message.hash });
                    self.local.set_message((account, folder, uid), file.as_ref());
                }
                Touch::Flags(..) => {}
                Touch::Queue(message) => {
                    let body = model::held_body::body_of(self.desired, message).map_err(io_error)?;
                    self.local.set_queue(message, body.map(|(hash, _)| hash));
                }
            }
        }
        Ok(())
    }
}
