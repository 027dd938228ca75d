//! A user's stable identifier as text, and the filter that finds it again. Accounts store the text: it must not change.

use super::schema::equals;
use data_encoding::HEXLOWER;

const OBJECT_GUID: &str = "objectGUID";

/// A GUID as Windows shows it, text as it is, and anything else as `#` and hex digits.
pub fn encode(attribute: &str, value: &[u8]) -> String {
    if let Some(guid) = swap_guid(attribute, value) {
        return [0..4, 4..6, 6..8, 8..10, 10..16].map(|part| HEXLOWER.encode(&guid[part])).join("-");
    }
    match std::str::from_utf8(value) {
        Ok(text) if !text.starts_with('#') && !text.contains(char::is_control) => text.to_owned(),
        _ => format!("#{}", HEXLOWER.encode(value)),
    }
}

pub fn filter(attribute: &str, id: &str) -> String {
    let decode = |hex: &str| HEXLOWER.decode(hex.as_bytes()).ok();
    let binary = match id.strip_prefix('#') {
        Some(hex) => decode(hex),
        None => decode(&id.replace('-', "")).and_then(|guid| swap_guid(attribute, &guid)).map(Vec::from),
    };
    let Some(bytes) = binary else { return equals(attribute, id) };
    format!("({attribute}={})", bytes.iter().map(|byte| format!("\\{byte:02x}")).collect::<Vec<_>>().concat())
}

/// The first three fields of a GUID are stored little-endian.
fn swap_guid(attribute: &str, value: &[u8]) -> Option<[u8; 16]> {
    let mut guid: [u8; 16] = value.try_into().ok().filter(|_| attribute.eq_ignore_ascii_case(OBJECT_GUID))?;
    for field in [0..4, 4..6, 6..8] {
        guid[field].reverse();
    }
    Some(guid)
}

#[cfg(test)]
mod tests {
    use super::*;
    use ldap3::asn1::Tag;
    use proptest::prelude::*;

    #[test]
    fn a_guid_that_happens_to_be_text_is_still_a_guid() {
        assert_eq!(encode("objectguid", b"0123456789abcdef"), "33323130-3534-3736-3839-616263646566");
    }

    proptest! {
        #[test]
        fn the_filter_asks_for_exactly_the_value(
            attribute in "objectGUID|uid",
            value in prop_oneof![
                prop::collection::vec(any::<u8>(), 15..18),
                r"[#*()\\\x00a1é]{1,6}".prop_map(String::into_bytes),
            ],
        ) {
            let parsed = ldap3::parse_filter(filter(&attribute, &encode(&attribute, &value)));
            let Ok(Tag::Sequence(equality)) = parsed else { panic!("{parsed:?}") };
            assert!(matches!(&equality.inner[1], Tag::OctetString(asserted) if asserted.inner == value));
        }
    }
}
