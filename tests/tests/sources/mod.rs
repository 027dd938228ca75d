//! Logins through PAM, LDAP and OpenID Connect, against real counterparts.

mod kit;
mod ldap;
mod names;
mod pam;
