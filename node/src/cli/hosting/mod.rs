//! The commands about domains, tenants and certificates.

pub(super) mod brand;
pub(super) mod certificate;
pub(super) mod domain;
pub(super) mod domain_file;
pub(super) mod domain_rename;
pub(super) mod identity;
pub(super) mod tenant;
