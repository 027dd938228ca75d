//! Domains and tenants, and what proves their names.

pub(super) mod brand;
pub mod dkim;
pub(super) mod domain_removal;
pub(super) mod domain_rename;
pub(super) mod domains;
pub(super) mod moving;
pub(super) mod tenant_ties;
pub(super) mod tenants;
