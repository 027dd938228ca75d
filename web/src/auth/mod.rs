//! Authentication of requests, and the endpoints with which users log in and manage their credentials.

pub mod account;
pub mod login;
pub mod passkey;
pub mod password_link;
pub mod sign_on;
