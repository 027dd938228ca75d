//! Rules that say what becomes of a parameter that is not carried over. Without a rule it is `unsafe`, since it
//! may have been a restriction.
//!
//! A rule lists patterns. `NAME` matches any value, `NAME=a|b` a list of only these words, and `NAME=` the empty value.
//! A name may begin or end with `*`; in a `NotNeeded` rule, only if no parameter of that family affects mail or logins.

use super::super::parse::table::words;
use super::super::report::Status::{self, NotCarried, NotNeeded, Unsafe};

/// The first match counts.
type Rules = &'static [(&'static str, Status, &'static str)];

const UNKNOWN: &str = "the import does not know this value, so its effect ends; check whether it restricted anything";
const CERTIFICATE: &str = "clients see another certificate; use `mailnode certificate on`, or give the node readable \
                           copies with --certificate and --private-key";
const BIND: &str = "a node listens on all addresses; limit it with --bind";
const DELIMITER: &str = "the delimiter is always +, and no other; add aliases for addresses in use that have another";
const CIPHERS: &str = "mailnode uses TLS 1.2 and 1.3 with its own ciphers";
const READ: &str = "the import has taken it into account";
const SAME: &str = "the same here";

pub(super) const POSTFIX: Rules = &[
    ("local_recipient_maps=", NotCarried, "unknown local recipients are now refused; use `mailnode catch-all`"),
    (
        "*_maps= *_checks= *_filter= *_milters= *_command= *_transport= *_domains= *_bcc= *_classes= *_keywords= \
         relayhost= smtp_bind_address= smtp_bind_address6= receive_override_options=",
        NotNeeded,
        "it is empty",
    ),
    (
        "alias_maps virtual_alias_maps virtual_alias_domains virtual_mailbox_maps virtual_mailbox_domains \
         transport_maps relay_domains relay_recipient_maps relay_transport sender_dependent_relayhost_maps mynetworks \
         smtp_sasl_password_maps sender_bcc_maps recipient_bcc_maps header_checks smtp_header_checks \
         smtpd_sender_login_maps mydestination smtp_tls_policy_maps *_restrictions",
        NotNeeded,
        "its entries that were in use are listed on their own",
    ),
    (
        "mydomain home_mailbox mail_spool_directory virtual_mailbox_base mynetworks_style smtp_sasl_auth_enable \
         smtp_sender_dependent_authentication milter_default_action parent_domain_matches_subdomains \
         local_recipient_maps",
        NotNeeded,
        READ,
    ),
    ("myhostname", NotNeeded, "a node has its own name, from `mailnode setup` or --hostname"),
    (
        "recipient_delimiter=+ inet_interfaces=all inet_protocols=all smtp_tls_security_level=may \
         smtpd_tls_security_level=may smtp_use_tls=yes smtpd_use_tls=yes smtpd_tls_auth_only=yes \
         smtpd_tls_wrappermode=no append_dot_mydomain=no append_at_myorigin=yes swap_bangpath=no allow_percent_hack=no \
         smtpd_reject_unlisted_recipient=yes smtpd_reject_unlisted_sender=no soft_bounce=no biff=no \
         default_transport=smtp smtp_host_lookup=dns smtp_sasl_auth_soft_bounce=yes smtpd_helo_required=yes \
         disable_vrfy_command=yes unknown_local_recipient_reject_code=550",
        NotNeeded,
        SAME,
    ),
    (
        "smtp_tls_security_level=none| smtpd_tls_security_level=none| smtp_use_tls=no smtpd_use_tls=no",
        NotNeeded,
        "TLS is now used where the other side has it",
    ),
    (
        "smtpd_tls_security_level=encrypt smtpd_enforce_tls=yes",
        Unsafe,
        "port 25 also takes mail without TLS; no setting prevents that",
    ),
    (
        "smtp_enforce_tls=yes smtp_tls_per_site smtp_tls_security_level",
        Unsafe,
        "mail may leave without TLS; use `mailnode route add tls:PATTERN=verified`",
    ),
    ("smtpd_tls_auth_only", NotCarried, "clients without TLS cannot log in, except from loopback; turn TLS on in them"),
    (
        "smtp_tls_cert_file smtp_tls_key_file smtp_tls_chain_files",
        NotCarried,
        "a next hop that wants a client certificate refuses mail; give it a login with the setting `route-login`",
    ),
    ("*_cert_file *_key_file *_chain_files tls_server_sni_maps", NotCarried, CERTIFICATE),
    (
        "*_tls_protocols *_tls_mandatory_protocols *_ciphers *_cipherlist *_param_file smtpd_tls_eecdh_grade \
         tls_ssl_options tls_random_source *_session_cache_database *_session_cache_timeout",
        NotNeeded,
        CIPHERS,
    ),
    (
        "smtpd_tls_CAfile smtpd_tls_CApath smtp_tls_CApath=/etc/ssl/certs|/etc/pki/tls/certs \
         smtp_tls_CAfile=/etc/ssl/certs/ca-certificates.crt|/etc/pki/tls/certs/ca-bundle.crt",
        NotNeeded,
        "mailnode trusts the public authorities",
    ),
    ("smtp_tls_CA*", NotCarried, "mail that needs a certificate of a private authority waits; install it system-wide"),
    (
        "smtpd_sasl_type=dovecot smtpd_sasl_path smtpd_sasl_auth_enable=no smtpd_sasl_local_domain \
         smtpd_sasl_authenticated_header broken_sasl_auth_clients *_sasl_security_options=noanonymous|noplaintext| \
         *_sasl_tls_security_options=noanonymous| smtp_sasl_mechanism_filter=plain|login",
        NotNeeded,
        "logins are built in",
    ),
    ("smtpd_sasl_type cyrus_sasl_*", NotCarried, "users that only Cyrus SASL knows cannot send; add their accounts"),
    ("inet_interfaces", Unsafe, BIND),
    ("inet_protocols", NotCarried, "a node uses both IPv4 and IPv6; limit it with --bind and --source-address"),
    (
        "smtp_bind_address* smtp_address_preference",
        NotCarried,
        "mail may leave from another address; see --source-address",
    ),
    ("mailbox_size_limit virtual_mailbox_limit", NotNeeded, "it limited single files; see `mailnode quota set`"),
    ("recipient_delimiter", NotCarried, DELIMITER),
    (
        "content_filter smtpd_proxy_filter *_milters",
        Unsafe,
        "this filter no longer sees that mail; see the settings `milter` and `spam-filter`",
    ),
    ("body_checks *_header_checks", Unsafe, "mail that it matched now passes; use a global Sieve script or a milter"),
    (
        "mailbox_command* forward_path",
        Unsafe,
        "mail goes to the inbox: no command runs, and only ~/.forward is read; use Sieve",
    ),
    (
        "*_transport *_transport_maps",
        NotCarried,
        "this mail takes the usual way; use `mailnode route add`, or the setting `relay`",
    ),
    ("smtpd_restriction_classes", Unsafe, "mail that these classes refused now passes; see `mailnode alias senders`"),
    ("luser_relay", NotCarried, "unknown recipients are refused; use `mailnode catch-all`"),
    (
        "*canonical_maps *canonical_classes *_generic_maps masquerade_* append_dot_mydomain",
        NotCarried,
        "addresses are not rewritten, except by the built-in SRS; add aliases, and correct senders in the clients",
    ),
    (
        "postscreen_dnsbl_sites postscreen_access_list postscreen_greet_action=enforce|drop",
        Unsafe,
        "hosts that postscreen refused get through; see the settings `dnsbl`, `dnswl` and `greeting-delay`",
    ),
    (
        "postscreen_dnsbl_* postscreen_greet_* postscreen_cache_* postscreen_blacklist_action \
         postscreen_denylist_action postscreen_bare_newline_action postscreen_bare_newline_enable=no \
         postscreen_pipelining_enable=no postscreen_non_smtp_command_enable=no",
        NotNeeded,
        "it only tunes postscreen, whose lists and tests have their own lines",
    ),
    ("authorized_submit_users", Unsafe, "every Unix user may use sendmail; use the setting `sendmail-user`"),
    ("smtpd_reject_unlisted_sender", Unsafe, "strangers may use unknown local senders; publish DMARC with p=reject"),
    (
        "smtputf8_enable=no *_discard_ehlo_keywords",
        NotCarried,
        "mailnode offers all its SMTP extensions, such as DSN and SMTPUTF8; no setting turns them off",
    ),
    ("bounce_queue_lifetime", NotCarried, "bounces are retried as long as other mail; see the setting `queue-expiry`"),
    ("*_rate_limit=0 *_count_limit=0", NotNeeded, "it set no limit"),
    (
        "*_rate_limit *_rate_delay *_concurrency_limit *_recipient_limit *_count_limit",
        NotCarried,
        "mailnode's own limits apply; see `mailnode queue limit` and the setting `recipients-per-hour`",
    ),
    (
        "*_directory sendmail_path newaliases_path mailq_path alias_database default_database_type compatibility_level \
         mail_owner setgid_group debug_peer_* debugger_command syslog_* maillog_* *_loglevel smtpd_banner mail_name \
         smtp_tls_note_starttls_offer smtpd_tls_received_header milter_protocol milter_macro_daemon_name \
         milter_mail_macros virtual_uid_maps virtual_gid_maps virtual_minimum_uid proxy_read_maps proxy_write_maps \
         smtpd_delay_reject smtpd_forbid_* smtputf8_enable=yes strict_rfc821_envelopes allow_min_user=no *_timeout \
         *_time_limit *_backoff_time queue_run_delay enable_long_queue_ids enable_original_recipient *_error_limit \
         smtpd_error_sleep_time show_user_unknown_table_name *_reject_reason *_reject_code=550|554 lmtp_host_lookup \
         smtp_dns_support_level=dnssec|enabled default_process_limit max_use cleanup_service_name",
        NotNeeded,
        "it concerns how Postfix itself works",
    ),
];

/// Before [`POSTFIX`], for the `-o` of ports 465 and 587.
pub(super) const SUBMISSION: Rules = &[(
    "smtpd_tls_security_level=encrypt smtpd_enforce_tls=yes smtpd_tls_wrappermode=yes smtpd_sasl_auth_enable=yes \
     smtpd_reject_unlisted_recipient=no",
    NotNeeded,
    "submission needs TLS and a login",
)];

pub(super) const DOVECOT: Rules = &[
    (
        "mail_location mail_driver mail_path mail_home mail_inbox_path sieve sieve_dir passwd_file_path \
         passdb_default_password_scheme",
        NotNeeded,
        READ,
    ),
    ("ssl_cert ssl_key ssl_server ssl_server_cert_file ssl_server_key_file local_name", NotCarried, CERTIFICATE),
    (
        "disable_plaintext_auth=yes auth_allow_cleartext=no ssl=yes|required auth_mechanisms=plain|login|scram-sha-256 \
         auth_username_format=%lu|%u listen=*|::|[::] recipient_delimiter=+ \
         protocols=imap|pop3|lmtp|sieve|submission|none \
         lda_mailbox_autocreate=yes lda_mailbox_autosubscribe=yes imap_metadata=yes",
        NotNeeded,
        SAME,
    ),
    (
        "lmtp_save_to_detail_mailbox",
        NotCarried,
        "mail to NAME+FOLDER creates no folder, and goes to the inbox unless that exists; Sieve can create it",
    ),
    (
        "disable_plaintext_auth auth_allow_cleartext ssl",
        NotCarried,
        "clients without TLS cannot log in, except from loopback; turn TLS on in them",
    ),
    (
        "auth_mechanisms",
        NotCarried,
        "clients set to CRAM-MD5, DIGEST-MD5, APOP, NTLM or GSSAPI cannot log in; set them to a normal password with \
         TLS. SCRAM-SHA-1 needs the setting `scram-sha1`, and OAuth `mailnode auth add`",
    ),
    ("auth_master_user_separator", NotCarried, "master logins fail until the setting `master-user` names them"),
    (
        "auth_default_* auth_username_format auth_username_translation",
        NotCarried,
        "a login is now the address, or a name in the setting `default-domain`; change other logins in the clients",
    ),
    (
        "sieve_before* sieve_after* sieve_default* sieve_global sieve_global_dir sieve_global_path",
        Unsafe,
        "these scripts no longer run; use `mailnode sieve global set`",
    ),
    ("sieve_max_redirects", NotCarried, "a script may redirect to 4 addresses; use the setting `sieve-redirects`"),
    (
        "sieve_plugins sieve_global_extensions sieve_pipe_* sieve_filter_* sieve_execute_* imapsieve_*",
        NotCarried,
        "Sieve runs no programs, so remove them from scripts; the spam filter learns from Junk",
    ),
    ("mail_crypt_* crypt_*", NotCarried, "encrypted mail cannot be read; use `mailnode import imap-accounts`"),
    ("acl*", NotCarried, "users lose access to others' folders until the owners share them again"),
    ("quota_rule*", NotCarried, "only a limit for the whole account is imported; see `mailnode quota set`"),
    ("quota_warning*", NotCarried, "this script no longer warns users; see `mailnode quota --help`"),
    (
        "quota_grace quota_storage_grace",
        NotCarried,
        "a mailbox is full at its limit; raise that with `mailnode quota set`",
    ),
    ("mailbox_alias_*", NotCarried, "the folder has only its real name; choose that in the clients"),
    ("autoexpunge* mailbox_autoexpunge*", NotCarried, "this mail stays; see the setting `folder-retention`"),
    ("listen", Unsafe, BIND),
    ("recipient_delimiter", NotCarried, DELIMITER),
    (
        "mail_plugins=$mail_plugins|quota|imap_quota|quota_clone|sieve|imap_sieve|acl|imap_acl|zlib|imap_zlib|\
         mail_compress|fts|fts_solr|fts_xapian|fts_flatcurve|fts_lucene|fts_squat|notify|mail_log|last_login|\
         listescape|mailbox_alias|stats|old_stats|imap_old_stats| quota quota_status_* quota_vsizes \
         quota_exceeded_message fts fts_* zlib_save* managesieve_notify_capability managesieve_sieve_capability \
         last_login_* imap_client_workarounds pop3_client_workarounds imap_idle_notify_interval \
         sieve_quota_max_scripts=0 sieve_quota_max_storage=0 sieve_max_script_size=1m",
        NotNeeded,
        "mailnode has its own implementation",
    ),
    (
        "mail_plugins",
        NotCarried,
        "it loads a plugin that mailnode lacks, whose effect ends; check whether users rely on it",
    ),
    (
        "ssl_dh* ssl_server_dh_file ssl_cipher_* ssl_curve_list ssl_min_protocol ssl_protocols ssl_options \
         ssl_prefer_server_ciphers ssl_server_prefer_ciphers ssl_client_ca_*",
        NotNeeded,
        CIPHERS,
    ),
    (
        "dovecot_config_version dovecot_storage_version dict mail_uid mail_gid mail_privileged_group \
         mail_access_groups mail_debug mail_fsync mail_nfs_* mail_log_* mail_prefetch_count mmap_disable \
         mail_max_userip_connections mailbox_list_index* maildir_stat_dirs maildir_very_dirty_syncs mbox_read_locks \
         mbox_write_locks *_valid_uid *_valid_gid *log_path log_* *_log_format *_logout_format login_log_* \
         syslog_facility auth_debug* auth_verbose* auth_cache_* auth_socket_path default_client_limit \
         default_process_limit default_vsz_limit default_internal_* default_login_user verbose_* base_dir state_dir \
         hostname postmaster_address login_greeting submission_host sendmail_path doveadm_*",
        NotNeeded,
        "it concerns how Dovecot itself works",
    ),
];

pub(super) fn find(rules: Rules, name: &str, value: &str) -> Option<(Status, &'static str)> {
    let value = value.to_lowercase();
    let items = Some(words(&value)).filter(|items| !items.is_empty()).unwrap_or_else(|| vec![""]);
    let is_match = |pattern: &str| {
        let (known, values) = pattern.split_once('=').map_or((pattern, None), |(known, list)| (known, Some(list)));
        let is_named = match (known.strip_prefix('*'), known.strip_suffix('*')) {
            (Some(end), _) => name.ends_with(end),
            (_, Some(beginning)) => name.starts_with(beginning),
            _ => name == known,
        };
        is_named && values.is_none_or(|values| items.iter().all(|item| values.split('|').any(|it| it == *item)))
    };

    let found = rules.iter().find(|(patterns, ..)| patterns.split_whitespace().any(is_match));
    found.map(|(_, status, text)| (*status, *text))
}

pub(super) fn verdict(rules: Rules, name: &str, value: &str) -> (Status, &'static str) {
    find(rules, name, value).unwrap_or((Unsafe, UNKNOWN))
}
