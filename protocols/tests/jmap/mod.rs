//! JMAP requests against an account in memory that IMAP's commands change as well.

mod account;
mod address_books;
mod blobs;
mod card_mirror;
mod contact_files;
mod contacts;
mod content;
mod email_rules;
mod emails;
mod invitations;
mod mailboxes;
mod odd_calls;
mod odd_input;
mod own_addresses;
mod parts;
mod push_subscriptions;
mod quotas;
mod requests;
mod retention;
mod set_rules;
mod sieve_scripts;
mod vcard;
mod vcard_versions;
mod writing;
