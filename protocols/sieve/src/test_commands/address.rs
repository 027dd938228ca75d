//! `address` and `envelope` (RFC 5228 sections 5.1 and 5.4), with the parts of addresses that they compare (section 2.7.4, RFC 5233).

use super::fields::{Index, Scope, Selection};
use crate::compile::{Call, Entry, Template};
use crate::error::{ScriptError, quoted};
use crate::extension::Extension;
use crate::matching::Comparison;
use crate::run::{Halt, HeaderField, Run, Test};
use protocols_base::address::{Address, split_sub_address};

pub(super) const ADDRESS: Entry<dyn Test> = Entry {
    name: "address",
    needs: None,
    compile: |call| {
        let (scope, index) = (Scope::of(call)?, Index::of(call, Some(Extension::Index))?);
        let (part, comparison) = (AddressPart::of(call)?, Comparison::of(call)?);
        let at = call.next_position();
        let names = call.list("names of header fields")?;
        let other = names.iter().filter_map(Template::as_constant).find(|name| !has_addresses(name));
        if let Some(other) = other {
            return Err(ScriptError::new(
                at,
                format!("the header field {} does not contain addresses: use the header test", quoted(other)),
            ));
        }
        let fields = Selection { scope, index, names };
        Ok(Box::new(InHeader { fields, part, comparison, keys: comparison.keys(call)? }))
    },
};

pub(super) const ENVELOPE: Entry<dyn Test> = Entry {
    name: "envelope",
    needs: Some(Extension::Envelope),
    compile: |call| {
        let (part, comparison) = (AddressPart::of(call)?, Comparison::of(call)?);
        let at = call.next_position();
        let names = call.list("\"from\" or \"to\"")?;
        if let Some(other) = names.iter().filter_map(Template::as_constant).find(|name| !is_envelope_part(name)) {
            return Err(ScriptError::new(
                at,
                format!("the envelope part must be \"from\" or \"to\", not {}", quoted(other)),
            ));
        }
        Ok(Box::new(InEnvelope { names, part, comparison, keys: comparison.keys(call)? }))
    },
};

#[derive(Debug)]
struct InHeader {
    fields: Selection,
    part: AddressPart,
    comparison: Comparison,
    keys: Vec<Template>,
}

#[derive(Debug)]
struct InEnvelope {
    names: Vec<Template>,
    part: AddressPart,
    comparison: Comparison,
    keys: Vec<Template>,
}

/// What of an address is compared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum AddressPart {
    #[default]
    All,
    LocalPart,
    Domain,
    User,
    Detail,
}

impl AddressPart {
    fn of(call: &mut Call<'_>) -> Result<AddressPart, ScriptError> {
        let sub_address = Some(Extension::SubAddress);
        let part = call.one_of(&[
            ("all", None, AddressPart::All),
            ("localpart", None, AddressPart::LocalPart),
            ("domain", None, AddressPart::Domain),
            ("user", sub_address, AddressPart::User),
            ("detail", sub_address, AddressPart::Detail),
        ])?;
        Ok(part.unwrap_or_default())
    }

    /// The part of an address. One without a domain is not valid and has no parts (RFC 5228 section 2.7.4).
    fn take(self, local_part: &str, domain: &str) -> Option<String> {
        let text = match self {
            AddressPart::All if domain.is_empty() => local_part,
            AddressPart::All => return Some(format!("{local_part}@{domain}")),
            _ if domain.is_empty() || local_part.is_empty() => return None,
            AddressPart::LocalPart => local_part,
            AddressPart::Domain => domain,
            AddressPart::User => split_sub_address(local_part).0,
            AddressPart::Detail => split_sub_address(local_part).1?,
        };
        Some(text.to_owned())
    }
}

/// Fields whose value is a list of addresses (RFC 5322 section 3.6), those of later standards too: their names end alike.
fn has_addresses(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let last = name.rsplit('-').next().unwrap_or(&name);
    name != "in-reply-to" && ["from", "to", "cc", "bcc", "sender", "recipient"].contains(&last) || name == "return-path"
}

fn is_envelope_part(name: &str) -> bool {
    name.eq_ignore_ascii_case("from") || name.eq_ignore_ascii_case("to")
}

impl Test for InHeader {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        if self.fields.scope == Scope::Message {
            run.note_naming(&self.fields.names, &self.comparison, &self.keys);
        }
        let fields = self.fields.fields(run)?;
        let all = fields.iter().flat_map(HeaderField::addresses);
        let parts = all.filter_map(|(local_part, domain)| self.part.take(local_part, domain));
        run.compare(&self.comparison, &parts.collect::<Vec<_>>(), &self.keys)
    }
}

impl Test for InEnvelope {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        run.note_naming(&self.names, &self.comparison, &self.keys);
        let names = run.texts(&self.names)?;
        let occasion = run.occasion;
        let mut values = Vec::new();
        for name in &names {
            let address: Option<&Address> = match name.to_ascii_lowercase().as_str() {
                "from" => occasion.sender.as_ref(),
                "to" => Some(&occasion.recipient),
                _ => {
                    return Err(Halt::error(format!(
                        "the envelope part must be \"from\" or \"to\", not {}",
                        quoted(name)
                    )));
                }
            };
            match address {
                Some(address) => values.extend(self.part.take(address.local_part(), address.domain())),
                // The null sender is the empty string, and counts as none (RFC 5231 section 4.2).
                None if self.comparison.is_count() => {}
                None => values.push(String::new()),
            }
        }
        run.compare(&self.comparison, &values, &self.keys)
    }
}
