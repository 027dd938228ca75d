//! What commands see of a session: its configuration, what the client turned on, the selected mailbox and the bytes
//! to be written. No input, no phases.

use super::encode;
use super::fetch::Implied;
use super::snapshot::Snapshot;
use super::types::{Rights, Uid};
use super::watch::Watch;
use crate::limits::imap::{NOTIFY_OWN_NAMES_MAX, OUTPUT_BYTES_PAUSE};
use protocols_base::sasl::ChannelBinding;

/// What a listener knows before a connection speaks.
#[derive(Clone, Debug)]
pub struct Config {
    /// Host name of the greeting.
    pub hostname: String,
    /// TLS is on already (port 993).
    pub tls: bool,
    /// STARTTLS is offered as long as TLS is off.
    pub starttls: bool,
    /// Readable passwords are taken without TLS (the peer is a loopback address).
    pub insecure_login: bool,
    /// SCRAM is offered.
    pub scram: bool,
    /// That of the TLS layer, where SCRAM-SHA-256-PLUS is offered.
    pub channel_binding: Option<ChannelBinding>,
    /// SCRAM-SHA-1 is offered.
    pub scram_sha1: bool,
    /// COMPRESS=DEFLATE is offered.
    pub compress: bool,
    /// Greatest message APPEND takes, bytes.
    pub append_bytes_max: u64,
    /// URL of the JMAP session resource for the same mail (RFC 9698); `None` when it is not served.
    pub jmap_session: Option<String>,
}

/// Extensions that change responses once the client asked for them (RFC 5161).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Features {
    /// MODSEQ in untagged FETCH (RFC 7162 section 3.1).
    pub condstore: bool,
    /// VANISHED in place of EXPUNGE (RFC 7162 section 3.2).
    pub qresync: bool,
    /// IMAP4rev2 conduct (RFC 9051).
    pub rev2: bool,
    /// UTF8=ACCEPT (RFC 6855).
    pub utf8: bool,
    /// UIDs in place of sequence numbers (RFC 9586).
    pub uid_only: bool,
}

/// The state commands work on.
#[derive(Debug)]
pub(crate) struct Core {
    pub config: Config,
    pub features: Features,
    pub tls: bool,
    pub compressed: bool,
    pub authenticated: bool,
    /// What the client has said by CLIENTID.
    pub client_id: Option<Box<str>>,
    pub selected: Option<Snapshot>,
    /// The selected mailbox has news.
    pub changed: bool,
    /// They came since they were last looked at between commands.
    pub unheard: bool,
    /// News could not be fetched; the next command asks again. IDLE waits for the driver to call.
    pub stale: bool,
    /// Which events the client wants to hear of; `None`: it has not said.
    pub watch: Option<Box<Watch>>,
    /// The account has news, for which `watch` waits.
    pub account_changed: bool,
    /// They could not be fetched; they are asked for again after the next command.
    pub account_stale: bool,
    pub bad_commands: u32,
    pub login_failures: u32,
    /// Bytes for the client, not yet handed out.
    pub out: Vec<u8>,
}

impl Core {
    pub fn new(config: Config) -> Self {
        Self {
            tls: config.tls,
            config,
            features: Features::default(),
            compressed: false,
            authenticated: false,
            client_id: None,
            selected: None,
            changed: false,
            unheard: false,
            stale: false,
            watch: None,
            account_changed: false,
            account_stale: false,
            bad_commands: 0,
            login_failures: 0,
            out: Vec::new(),
        }
    }

    /// Back to the state before login; what is to be written stays.
    pub fn reset(&mut self) {
        let (tls, compressed, out) = (self.tls, self.compressed, std::mem::take(&mut self.out));
        *self = Self { tls, compressed, out, ..Self::new(self.config.clone()) };
    }

    /// Whether the client wants to hear nothing of the selected mailbox: it stays as the client knows it (RFC 5465 section 3.1).
    /// One that was opened without a quorum does not.
    pub fn is_frozen(&self) -> bool {
        let is_stale = self.selected.as_ref().is_some_and(|snapshot| snapshot.stale);
        !is_stale && self.watch.as_ref().is_some_and(|watch| watch.selected.is_none())
    }

    /// This session has put messages into the mailbox with this UIDVALIDITY, which no other mailbox of the account has
    /// (I6). RFC 5465 section 5.2: they are not shown as new ones. One of another user may have it by chance: a new
    /// message there is then counted in EXISTS and not shown.
    pub fn note_own(&mut self, uidvalidity: u32, uids: &[Uid]) {
        let is_selected = self.selected.as_ref().is_some_and(|snapshot| snapshot.uidvalidity == uidvalidity);
        let shows = |watch: &Watch| watch.selected.as_ref().is_some_and(|events| !events.items.is_empty());
        let Some(watch) = &mut self.watch else { return };
        if is_selected && shows(watch) {
            watch.own = watch.own.iter().chain(uids.iter().copied()).collect();
        }
        if watch.watches_account() && !uids.is_empty() {
            watch.own_elsewhere.push((uidvalidity, uids.iter().copied().collect()));
            let surplus = watch.own_elsewhere.len().saturating_sub(NOTIFY_OWN_NAMES_MAX);
            watch.own_elsewhere.drain(..surplus);
        }
    }

    /// Mailbox names and strings may be UTF-8.
    pub fn utf8(&self) -> bool {
        self.features.utf8 || self.features.rev2
    }

    /// Enough waits to be written: production should pause.
    pub fn is_full(&self) -> bool {
        self.out.len() >= OUTPUT_BYTES_PAUSE
    }

    pub fn write(&mut self, text: &str) {
        self.out.extend_from_slice(text.as_bytes());
    }

    pub fn number(&mut self, value: u64) {
        encode::number(&mut self.out, value);
    }

    /// An untagged line made of text and numbers.
    pub fn line(&mut self, text: &str) {
        self.write("* ");
        self.write(text);
        self.write("\r\n");
    }

    /// `* FLAGS (...)` and `* OK [PERMANENTFLAGS (...)]` of the selected mailbox.
    pub fn write_flag_tables(&mut self) {
        let Some(snapshot) = &self.selected else { return };
        self.out.extend_from_slice(b"* FLAGS ");
        encode::permanent_flags(&mut self.out, &snapshot.keywords, Rights::ALL, false);
        self.out.extend_from_slice(b"\r\n* OK [PERMANENTFLAGS ");
        if snapshot.is_read_only() {
            self.out.extend_from_slice(b"()] Read-only mailbox.\r\n");
        } else {
            let has_room = snapshot.has_room_for_keywords();
            encode::permanent_flags(&mut self.out, &snapshot.keywords, snapshot.rights, has_room);
            self.out.extend_from_slice(b"] Flags permitted.\r\n");
        }
    }

    /// What an untagged FETCH about a change has although the client did not ask for it. RFC 7162 section 3.2.4: UID and
    /// MODSEQ with CONDSTORE, which QRESYNC brings; RFC 9051 section 7.5.2: UID in IMAP4rev2.
    pub fn implied(&self) -> Implied {
        let Features { condstore, rev2, uid_only, .. } = self.features;
        // RFC 9586 section 3: the UID is what the response begins with.
        Implied { uid: (condstore || rev2) && !uid_only, modseq: condstore, uid_only }
    }

    /// The items of an untagged FETCH about flags that changed.
    pub fn unsolicited_items(&self) -> encode::StateItems {
        let Implied { uid, modseq, uid_only } = self.implied();
        // RFC 5465 section 5.1.
        let uid = uid || self.watch.is_some() && !uid_only;
        encode::StateItems { uid, flags: true, modseq, uid_only }
    }

    /// The client has issued a CONDSTORE enabling command. RFC 7162 section 3.1: the first of them brings HIGHESTMODSEQ of
    /// the selected mailbox.
    pub fn enable_condstore(&mut self) {
        let was_enabled = std::mem::replace(&mut self.features.condstore, true);
        if let Some(snapshot) = self.selected.as_ref().filter(|_| !was_enabled) {
            let line = format!("OK [HIGHESTMODSEQ {}] Highest", snapshot.highest_modseq);
            self.line(&line);
        }
    }
}
