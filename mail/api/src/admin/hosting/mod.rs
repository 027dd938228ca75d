//! Domains and tenants, and what proves their names.

pub(super) mod brand;
pub(super) mod certificate;
pub(super) mod domain_rename;
pub(super) mod identity;
pub(super) mod moving;
pub(super) mod tenancy;
