//! Dovecot's default quota, and a line for each of its settings and sections. No line repeats a value but a path.

use super::super::change::Change;
use super::super::parse::doveconf::Block;
use super::super::report::Status::{self, NotCarried, NotNeeded};
use super::Planner;
use super::parameters::{Verdicts, verdict};
use node_server::accounts_file::passwd::Quota;

const VERDICTS: Verdicts = &[
    (
        "mail_location mail_driver mail_path mail_home mail_inbox_path sieve sieve_dir passwd_file_path \
         passdb_default_password_scheme",
        NotNeeded,
        "the import has taken it into account",
    ),
    (
        "ssl_cert ssl_key ssl_server* local_name",
        NotCarried,
        "use `mailnode certificate on`, or give the node readable copies with --certificate and --private-key",
    ),
    ("disable_plaintext_auth auth_allow_cleartext", NotCarried, "passwords need TLS, except from loopback"),
    ("auth_master_user_separator", NotCarried, "use the setting `master-user`"),
    ("auth_default_*", NotCarried, "logins without a domain get that of the setting `default-domain`"),
    ("sieve_before* sieve_after* sieve_default* sieve_global*", NotCarried, "use `mailnode sieve global set`"),
    ("sieve_max_redirects", NotCarried, "use the setting `sieve-redirects`"),
    ("sieve_plugins sieve_pipe_* imapsieve_*", NotCarried, "Sieve runs no programs; the spam filter learns from Junk"),
    ("mail_crypt_* crypt_*", NotCarried, "encrypted mail must come by `mailnode import imap-accounts`"),
    ("acl*", NotCarried, "rights are not imported; users share their folders again"),
    ("quota_rule*", NotCarried, "only a limit for the whole account is imported; see `mailnode quota set`"),
    ("listen", NotCarried, "a node listens on the addresses of --bind"),
    (
        "ssl* auth_* protocols protocol mail_plugins quota* fts* sieve_* managesieve_* imap_* pop3_* \
         lmtp_* lda_* zlib_*",
        NotNeeded,
        "mailnode has its own implementation",
    ),
    (
        "dovecot_* service dict mail_* mailbox_list_* maildir_* mbox_* *_valid_uid *_valid_gid *log_path log_* \
         default_* verbose_* base_dir hostname postmaster_address login_greeting",
        NotNeeded,
        "it concerns how Dovecot itself works",
    ),
];

pub(super) fn plan(planner: &mut Planner<'_>) {
    let dovecot = &planner.host.dovecot;
    let plugins = dovecot.all("plugin").into_iter().flat_map(|plugin| &plugin.settings);
    let mut quota = None;
    for (name, value) in dovecot.settings.iter().chain(plugins) {
        let (status, text) = match Quota::with_field(quota, name, value) {
            Some(changed) => {
                quota = Some(changed);
                (NotNeeded, "it becomes the default quota")
            }
            None => verdict(VERDICTS, name),
        };
        planner.plan.findings.add(status, &format!("dovecot {name}"), text);
    }
    for block in dovecot.blocks.iter().filter(|block| block.kind != "plugin") {
        for (name, value) in block.settings.iter().filter(|_| block.kind == "quota") {
            quota = Quota::with_field(quota, &format!("quota_{}", name.trim_start_matches("quota_")), value).or(quota);
        }
        let (status, text) = section(block);
        planner.plan.findings.add(status, &block.place(), text);
    }
    if let Some(quota) = quota {
        planner.carry("dovecot quota", Change::Quota { of: "default".to_owned(), quota });
    }
}

fn section(block: &Block) -> (Status, &'static str) {
    match (block.kind.as_str(), block.driver()) {
        ("passdb", _) if block.get("master") == Some("yes") => {
            (NotCarried, "create an account for each master user, and name it in the setting `master-user`")
        }
        ("passdb", "pam" | "shadow" | "passwd") => (
            NotNeeded,
            "the users of /etc/passwd come with their passwords; for others, or to follow later changes, \
             use `mailnode auth add pam --adopt`",
        ),
        ("passdb" | "userdb", "passwd-file") | ("userdb", "passwd" | "static" | "prefetch") => {
            (NotNeeded, "its users are listed on their own")
        }
        ("passdb", "sql") => (
            NotCarried,
            "accounts in SQL: run `mariadb --batch --raw DATABASE -e 'SELECT username, password AS hash, active FROM \
             mailbox' | mailnode account import -`, then this import again for their mail",
        ),
        ("passdb", "ldap") => (
            NotCarried,
            "accounts in LDAP: run `mailnode auth add ldap` and `mailnode auth sync`, \
             then this import again for their mail",
        ),
        ("passdb", _) => (NotCarried, "its users cannot be listed; use `mailnode account import`"),
        ("userdb", _) => {
            (NotCarried, "homes and quotas in it are not read; use `mailnode import maildir` and `mailnode quota set`")
        }
        ("namespace", _) if block.get("inbox") == Some("yes") || block.name == "inbox" => {
            (NotNeeded, "folders such as Sent and Trash are recognised by their names")
        }
        ("namespace", _) => {
            (NotCarried, "its mail is not read; import it into an account, and use `mailnode account share`")
        }
        ("sieve_script", _) if block.get("type").is_some_and(|kind| kind != "personal") => {
            (NotCarried, "use `mailnode sieve global set`")
        }
        (kind, _) => verdict(VERDICTS, kind),
    }
}
