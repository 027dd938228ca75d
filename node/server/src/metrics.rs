//! The page that `/metrics` serves: counters of the services (`mail_core::metrics`), and what is read when the page is asked for.

mod damage;
mod exposition;
mod health;
mod jobs;
mod page;
mod process;
mod spam;

pub use page::Page;
