//! Domains, their DNS records, DKIM keys and certificates.

use super::prelude::*;

commands! { Domains:
    "domain-add" DomainAdd { name: String } -> "done" () {
        text: format!("domain add {name}"),
        rights: allow(&[], [name]), effect: Changes(Directory, Steps), risk: Harmless, redact: nothing,
    }

    /// Only one without accounts and aliases. The previous release reports effects only if asked.
    "domain-remove" DomainRemove {
        name: String, #[serde(default, skip_serializing_if = "std::ops::Not::not")] with_effects: bool,
    } -> "changed?" Option<ChangeReport> {
        text: format!("domain remove {name}"),
        rights: allow(&[], [name]), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    "domain-remove-dry-run" DomainRemoveDryRun { name: String } -> "changed" ChangeReport {
        text: format!("domain remove {name} --dry-run"),
        rights: allow(&[], [name]), effect: Rehearses, risk: Harmless, redact: nothing,
    }

    /// Moves all that hangs on a domain to another name, which is added if it is new. The old name becomes its alias.
    "domain-rename" DomainRename { old: String, new: String, dry_run: bool } -> "domain-renamed" admin::DomainRenamed {
        text: format!("domain rename {old} {new}{}", flag("dry-run", *dry_run)),
        rights: allow(&[], [old, new]), effect: if *dry_run { Rehearses } else { Changes(DirectoryAndShard, Steps) },
        risk: dangerous_if(!*dry_run), redact: nothing,
    }

    /// What hangs on a domain.
    "domain-show" DomainShow { name: String } -> "inventory" Inventory {
        text: format!("domain show {name}"),
        rights: allow(ALL, [name]), effect: Reads, risk: Harmless, redact: foreign_items,
    }

    "domain-list" DomainList(page: Page) -> "domains" Vec<DomainItem> {
        text: "domain list",
        rights: allow(&[HelpDesk, ReadOnly], []), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Where mail to unknown addresses goes. Without a target it is refused.
    "catch-all" CatchAll { domain: String, target: Option<String> } -> "changed" AddressChange {
        text: format!("catch-all {domain} {}", target.as_deref().unwrap_or("--off")),
        rights: allow(&[DomainAdmin], [domain]),
        effect: Changes(Directory, Atomic), risk: Harmless, redact: foreign_notes,
    }

    /// Gives a domain all addresses of `target`, or makes it independent again. It is added if it is not local yet.
    "address/domain-alias" DomainAlias { domain: String, target: Option<String> } -> "changed" ChangeReport {
        text: format!("domain alias {domain} {}", target.as_deref().unwrap_or("--off")),
        rights: admins(), effect: Changes(Directory, Steps), risk: Harmless, redact: nothing,
    }

    "domain-alias-dry-run" DomainAliasDryRun { domain: String, target: Option<String> } -> "changed" ChangeReport {
        text: format!("domain alias {domain} {} --dry-run", target.as_deref().unwrap_or("--off")),
        rights: admins(), effect: Rehearses, risk: Harmless, redact: nothing,
    }

    /// The tenant and the cap of a domain, and how much of the cap is taken.
    "domain-tenancy" DomainTenancy { domain: String } -> "tenancy" Tenancy {
        text: format!("domain cap {domain}"),
        rights: allow(ALL, [domain]), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// The accounts of a tenant's domains share folders only with each other. A change can open shared folders.
    "domain-tenant" DomainTenant { domain: String, tenant: Option<String> } -> "tenancy" Tenancy {
        text: format!("domain tenant {domain} {}", tenant.as_deref().unwrap_or("--off")),
        rights: allow(&[], [domain]), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Whether a domain's users see their colleagues' names and busy times, and are seen by them.
    "domain-directory" DomainDirectory { domain: String, on: bool } -> "tenancy" Tenancy {
        text: format!("domain directory {domain} --{}", if *on { "on" } else { "off" }),
        rights: allow(&[DomainAdmin], [domain]), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Limits the number of a domain's accounts and the sum of their quotas. `None` is no limit.
    "domain-cap" DomainCap { domain: String, accounts: Option<u64>, bytes: Option<u64> } -> "tenancy" Tenancy {
        text: format!("domain cap {domain} --accounts {} --bytes {}", accounts.unwrap_or(0), bytes.unwrap_or(0)),
        rights: allow(&[], [domain]), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// The name, logo and colour of a domain's webmail; without a domain, of the site's.
    "brand-show" BrandShow { domain: Option<String> } -> "brand" BrandItem {
        text: format!("domain brand {}", domain.as_deref().unwrap_or("--site")),
        rights: if domain.is_some() { allow(ALL, domain) } else { readers() },
        effect: Reads, risk: Harmless, redact: nothing,
    }

    "brand-set" BrandSet { domain: Option<String>, change: BrandChange } -> "brand" BrandItem {
        text: format!("domain brand {}{}", domain.as_deref().unwrap_or("--site"), change.flags()),
        rights: if domain.is_some() { allow(&[DomainAdmin], domain) } else { admins() },
        effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// The records that a domain needs; with `check`, compared with what the DNS has.
    "dns-records" DnsRecords { domain: String, #[serde(default)] check: bool } -> "dns-records" Vec<DnsRecordItem> {
        text: format!("dns {domain}{}", flag("check", *check)),
        rights: allow(ALL, [domain]), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Creates the keys if there are none.
    "dkim/{domain}/list" DkimList { domain: String } -> "dkim-keys" Vec<DkimKeyItem> {
        text: format!("domain dkim list {domain}"),
        rights: allow(ALL, [domain]), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Adds the key of another server, whose record is published already, so it signs at once. `kind` is `rsa` or
    /// `ed25519`, and `secret` is in base64: an `RSAPrivateKey` in DER, or the seed.
    "dkim/{domain}/import" DkimImport { domain: String, selector: String, kind: String, secret: String }
    -> "dkim-keys" Vec<DkimKeyItem> {
        text: format!("import postfix (DKIM key {selector} of {domain})"),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Creates keys that sign after `overlap_seconds`, or else two days after their records are found in the DNS.
    "dkim/{domain}/rotate" DkimRotate { domain: String, overlap_seconds: Option<u64> }
        -> "dkim-keys" Vec<DkimKeyItem> {
        text: match overlap_seconds {
            Some(seconds) => format!("domain dkim rotate {domain} --after {}m", seconds / 60),
            None => format!("domain dkim rotate {domain}"),
        },
        rights: allow(&[DomainAdmin], [domain]), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Turns ACME on, which accepts the CA's terms of service. Options that are left out keep their stored values, or
    /// with `reset` get their defaults.
    "certificate/on" CertificateOn { options: Box<AcmeOptions>, reset: bool } -> "certificate/acme" AcmeStatus {
        text: "certificate on",
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Stops ordering and renewing. Options, keys and certificates are kept.
    "certificate/off" CertificateOff -> "certificate/acme" Option<AcmeStatus> {
        text: "certificate off",
        rights: admins(), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Names, those of hosts first. `from` is 0, or `next` of the previous page.
    "certificate/list" CertificateList { from: usize } -> "certificate/list" admin::CertificateList {
        text: "certificate list",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Ends the back-off of certificates that are missing or due, and orders `names` or `all` even if they are not.
    /// Replies the names that the leader tries next.
    "certificate/renew" CertificateRenew { names: Vec<String>, all: bool, new_key: bool }
    -> "certificate/renewing" Vec<String> {
        text: format!("certificate renew{}{}{}", words(names), flag("all", *all), flag("new-key", *new_key)),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }
}
