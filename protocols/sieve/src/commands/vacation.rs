//! `vacation` (RFC 5230, RFC 6131): answers people who write to the owner in person, and says why it does not answer others.

use super::file_into::Target;
use super::tagged_sender;
use crate::compile::{Effect, Entry, Template};
use crate::error::{ScriptError, quoted};
use crate::extension::Extension;
use crate::limits::sieve::{VACATION_DAYS_DEFAULT, VACATION_DAYS_MAX};
use crate::new_mail::{Draft, NewMail, Purpose, address_field, check_entity, outbound_address, relations};
use crate::run::{Command, Halt, HeaderField, Next, Run};
use protocols_base::address::Address;
use protocols_base::mime::{addresses, decode_text};
use sha2::{Digest as _, Sha256};

const DAY_SECONDS: u64 = 24 * 3600;

/// Local parts of programs (RFC 5230 section 4.6), and beginnings and ends of them.
const PROGRAMS: [&str; 7] = ["mailer-daemon", "listserv", "majordomo", "noreply", "no-reply", "donotreply", "bounce"];
const PROGRAM_STARTS: [&str; 2] = ["owner-", "bounce-"];
const PROGRAM_ENDS: [&str; 3] = ["-request", "-owner", "-bounces"];

/// Fields of mailing lists (RFC 2369, RFC 2919).
const LIST_FIELDS: [&str; 7] =
    ["List-Id", "List-Help", "List-Subscribe", "List-Unsubscribe", "List-Post", "List-Owner", "List-Archive"];

/// Fields that name recipients (RFC 5230 section 4.5).
const RECIPIENT_FIELDS: [&str; 6] = ["To", "Cc", "Bcc", "Resent-To", "Resent-Cc", "Resent-Bcc"];

pub(super) const VACATION: Entry<dyn Command> = Entry {
    name: "vacation",
    needs: Some(Extension::Vacation),
    compile: |call| {
        let days = call.tagged_number("days", None)?.map(|days| days.clamp(1, VACATION_DAYS_MAX) * DAY_SECONDS);
        let seconds = call.tagged_number("seconds", Some(Extension::VacationSeconds))?;
        if days.is_some() && seconds.is_some() {
            return Err(ScriptError::new(call.at, "vacation cannot have both :days and :seconds"));
        }
        let seconds = seconds.map(|seconds| seconds.min(VACATION_DAYS_MAX * DAY_SECONDS));
        let vacation = Vacation {
            seconds: days.or(seconds).unwrap_or(VACATION_DAYS_DEFAULT * DAY_SECONDS),
            subject: call.tagged_text("subject", None)?,
            from: call.tagged_text("from", None)?,
            addresses: call.tagged_list("addresses", None)?.unwrap_or_default(),
            is_mime: call.flag("mime", None)?,
            handle: call.tagged_text("handle", None)?,
            copy: Target::of_copy(call)?,
            reason: call.text("the text of the reply")?,
        };
        if let Some(from) = vacation.from.as_ref().and_then(Template::as_constant) {
            outbound_address(from).map_err(|error| ScriptError::new(call.at, error))?;
        }
        if vacation.is_mime {
            call.compiler.check_constant(call.at, &vacation.reason, check_entity);
        }
        call.compiler.add_effect(call.at, Effect::Vacation);
        Ok(Box::new(vacation))
    },
};

#[derive(Debug)]
struct Vacation {
    /// How long a sender gets no second answer.
    seconds: u64,
    subject: Option<Template>,
    from: Option<Template>,
    /// More addresses of the owner.
    addresses: Vec<Template>,
    is_mime: bool,
    handle: Option<Template>,
    copy: Option<Target>,
    reason: Template,
}

impl Vacation {
    /// What an answer is remembered by: the handle, or the arguments as they are written in the script (RFC 5230 section 4.2), and the
    /// sender.
    fn key(&self, sender: &Address) -> [u8; 32] {
        let written = |template: &Option<Template>| template.as_ref().map(ToString::to_string).unwrap_or_default();
        let response = match &self.handle {
            Some(handle) => vec![handle.to_string()],
            None => {
                let kind = if self.is_mime { "mime" } else { "text" };
                vec![written(&self.subject), written(&self.from), kind.to_owned(), self.reason.to_string()]
            }
        };
        let mut hash = Sha256::new();
        for text in response.iter().chain([&tagged_sender::identity(sender)]) {
            hash.update((text.len() as u64).to_be_bytes());
            hash.update(text);
        }
        hash.finalize().into()
    }

    /// The From field: an address of the owner, as the script or the sender wrote it.
    fn author(&self, run: &mut Run<'_>, addressed: &Address) -> Result<String, Halt> {
        if let Some(from) = &self.from {
            let text = run.text(from)?;
            let owned = match outbound_address(&text) {
                Ok(address) if run.is_personal(&address)? => Some(address),
                _ => None,
            };
            match owned {
                Some(address) => {
                    let name = addresses(text.as_bytes()).first().and_then(|address| address.decoded_name());
                    return Ok(address_field("From", name.as_deref(), &address));
                }
                // RFC 5230 section 4.3: the answer is sent all the same.
                None => run.note(format!(
                    "{} does not belong exclusively to this account and is not used as the sender",
                    quoted(&text)
                )),
            }
        }
        // An address of another server would fail DMARC.
        let own = if run.is_personal(addressed)? { addressed.clone() } else { run.personal_address()? };
        Ok(address_field("From", run.account.name()?.as_deref(), &own))
    }

    fn respond(&self, run: &mut Run<'_>, sender: &Address, addressed: &Address) -> Result<(), Halt> {
        if run.is_suspended(Some(sender))? {
            return Ok(());
        }
        let subject = match &self.subject {
            Some(subject) => decode_text(run.text(subject)?.as_bytes()),
            None => match run.mail.field("Subject").map(HeaderField::text) {
                Some(subject) => format!("Auto: {subject}"),
                None => "Automated reply".to_owned(),
            },
        };
        let raw = |name| run.mail.field(name).map(HeaderField::raw).unwrap_or_default();
        let relations = relations(raw("Message-ID"), raw("References"));
        let from = self.author(run, addressed)?;
        let to = address_field("To", None, sender);
        let reason = run.text(&self.reason)?;
        let draft = Draft {
            fields: format!("{from}{to}{relations}"),
            subject: &subject,
            auto_submitted: vec!["auto-replied".to_owned()],
            body: &reason,
            is_mime: self.is_mime,
            number: run.sent_count(),
        };
        let content = draft.write(run.occasion).map_err(Halt::error)?;
        let copy = self.copy.as_ref().map(|copy| copy.store(run)).transpose()?;
        let purpose = Purpose::Vacation { key: self.key(sender), seconds: self.seconds };
        let origin = run.origin();
        // RFC 5230 section 5.1: from the null sender.
        run.send(NewMail { purpose, sender: None, recipients: vec![sender.clone()], subject, content, copy, origin })
    }
}

impl Command for Vacation {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        run.begin_vacation()?;
        let ours = run.texts(&self.addresses)?;
        let silent = match &run.occasion.sender {
            None => "the message has no sender to reply to",
            Some(sender) if is_program(sender) => "the sender is an automated address",
            Some(sender) if run.account.owns(sender)? => "the sender is the owner of this account",
            Some(sender) => match (reason_for_silence(run), addressed(run, &ours)?) {
                (Some(reason), _) => reason,
                (None, None) => "the owner is not listed as a recipient",
                (None, Some(addressed)) => {
                    self.respond(run, sender, &addressed)?;
                    return Ok(Next::Command);
                }
            },
        };
        run.note(format!("no vacation response: {silent}"));
        Ok(Next::Command)
    }
}

pub(super) fn is_program(sender: &Address) -> bool {
    let name = tagged_sender::user(sender);
    PROGRAMS.contains(&name.as_str())
        || PROGRAM_STARTS.iter().any(|start| name.starts_with(start))
        || PROGRAM_ENDS.iter().any(|end| name.ends_with(end))
}

/// Why the header makes an answer inappropriate (RFC 5230 section 4.6, RFC 3834 section 2).
pub(super) fn reason_for_silence(run: &Run<'_>) -> Option<&'static str> {
    let text = |name| run.mail.field(name).map(|field| field.text().to_lowercase());
    let is = |name, values: &[&str]| text(name).is_some_and(|text| values.iter().any(|value| text.contains(value)));
    if LIST_FIELDS.iter().any(|name| run.mail.field(name).is_some()) || is("Precedence", &["list", "bulk", "junk"]) {
        return Some("the message comes from a mailing list");
    }
    let submitted = text("Auto-Submitted").is_some_and(|text| text.split([';', ' ', '(']).next() != Some("no"));
    // MS-OXCMAIL section 2.2.3.2.14.
    let is_automatic = submitted || is("X-Auto-Response-Suppress", &["all", "oof", "autoreply"]);
    is_automatic.then_some("the message is auto-submitted")
}

/// The address of the owner that the message names as a recipient (RFC 5230 section 4.5). That of a group is none: the
/// other members are not away.
fn addressed(run: &mut Run<'_>, ours: &[impl AsRef<str>]) -> Result<Option<Address>, Halt> {
    let fields = run.mail.fields().iter().filter(|field| RECIPIENT_FIELDS.iter().any(|name| field.is(name)));
    let named: Vec<String> =
        fields.flat_map(|field| addresses(field.raw())).filter_map(|address| address.address()).collect();
    for text in named {
        run.spend(100 + ours.len() * text.len())?;
        let Ok(address) = outbound_address(&text) else { continue };
        let is_ours = address == run.occasion.owner
            || ours.iter().any(|our| our.as_ref().eq_ignore_ascii_case(&text))
            || run.account.owns(&address)?;
        if is_ours && !run.account.is_group(&address)? {
            return Ok(Some(address));
        }
    }
    Ok(None)
}
