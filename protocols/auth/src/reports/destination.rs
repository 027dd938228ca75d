//! Where reports go: the tag `rua` of a DMARC record (RFC 9989 section 4.7) and the TLSRPT record (RFC 8460 section 3).

use crate::limits::reports::DESTINATIONS_MAX;
use protocols_base::address::Address;

/// An address for reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Destination {
    /// How they go there.
    pub way: Way,
    /// The longest message it takes, in octets (RFC 7489 section 6.2).
    pub bytes_max: Option<u64>,
}

/// How a report is delivered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Way {
    /// As mail to this address.
    Mail(Address),
    /// By POST to this URL, which begins with `https:`.
    Https(String),
}

/// The addresses in a value of `rua`, up to a bound. Those that cannot be read are passed over (RFC 9990 section 3.5).
///
/// ```text
/// dmarc-uri = URI [ "!" 1*DIGIT [ "k" / "m" / "g" / "t" ] ]
/// ```
pub fn destinations(value: &str) -> Vec<Destination> {
    value.split(',').filter_map(|uri| destination(uri.trim())).take(DESTINATIONS_MAX).collect()
}

/// The addresses in the TXT records of `_smtp._tls.DOMAIN`; none when the domain has not exactly one such record.
///
/// ```text
/// tlsrpt-record = tlsrpt-version 1*(field-delim tlsrpt-field) [field-delim]
/// tlsrpt-rua    = %s"rua=" tlsrpt-uri *(*WSP "," *WSP tlsrpt-uri)
/// ```
pub fn tls_destinations(texts: &[Vec<u8>]) -> Vec<Destination> {
    let fields = |text: &Vec<u8>| {
        let rest = std::str::from_utf8(text).ok()?.strip_prefix("v=TLSRPTv1")?;
        rest.trim_start().strip_prefix(';').map(str::to_owned)
    };
    let mut records = texts.iter().filter_map(fields);
    let (Some(record), None) = (records.next(), records.next()) else { return Vec::new() };
    let value = record.split(';').find_map(|field| field.trim().strip_prefix("rua="));
    value.map(destinations).unwrap_or_default()
}

fn destination(text: &str) -> Option<Destination> {
    let (uri, bytes_max) = match text.split_once('!') {
        Some((uri, size)) => (uri, Some(bytes(size)?)),
        None => (text, None),
    };
    let (scheme, rest) = uri.split_once(':')?;
    let way = if scheme.eq_ignore_ascii_case("mailto") {
        // RFC 6068: header fields behind `?` are wishes of web pages.
        let address = decoded(rest.split('?').next().unwrap_or_default())?;
        Way::Mail(Address::parse(&address).ok()?)
    } else if scheme.eq_ignore_ascii_case("https") && rest.starts_with("//") {
        Way::Https(format!("https:{rest}"))
    } else {
        return None;
    };
    Some(Destination { way, bytes_max })
}

fn bytes(size: &str) -> Option<u64> {
    let digits = size.trim_end_matches(|letter: char| letter.is_ascii_alphabetic());
    let shift = match size.get(digits.len()..)?.to_ascii_lowercase().as_str() {
        "" => 0,
        "k" => 10,
        "m" => 20,
        "g" => 30,
        "t" => 40,
        _ => return None,
    };
    Some(digits.parse::<u64>().ok()?.saturating_mul(1 << shift))
}

/// Without the percent signs of RFC 3986 section 2.1.
fn decoded(text: &str) -> Option<String> {
    let (mut octets, mut rest) = (Vec::with_capacity(text.len()), text.as_bytes());
    while let Some((first, behind)) = rest.split_first() {
        rest = behind;
        if *first != b'%' {
            octets.push(*first);
            continue;
        }
        let digits = std::str::from_utf8(rest.get(..2)?).ok()?;
        octets.push(u8::from_str_radix(digits, 16).ok()?);
        rest = rest.get(2..)?;
    }
    String::from_utf8(octets).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mail(address: &str, bytes_max: Option<u64>) -> Destination {
        Destination { way: Way::Mail(Address::parse(address).unwrap()), bytes_max }
    }

    #[test]
    fn addresses_have_sizes_and_encoded_characters() {
        let value = "mailto:a@x.example!10m, MAILTO:b%21c@x.example?subject=x,https://r.example/v1,http://r.example, mailto:%, \
                     mailto:a@x.example!10q,mailto:d@x.example!50";
        let https = Destination { way: Way::Https("https://r.example/v1".into()), bytes_max: None };
        let expected =
            [mail("a@x.example", Some(10 << 20)), mail("b!c@x.example", None), https, mail("d@x.example", Some(50))];
        assert_eq!(destinations(value), expected);
        assert_eq!(destinations(&"mailto:a@x.example,".repeat(100)).len(), DESTINATIONS_MAX);
        assert_eq!(destinations("mailto:a@x.example!99999999999999t")[0].bytes_max, Some(u64::MAX));
    }

    #[test]
    fn a_domain_has_one_record_for_reports_on_tls() {
        let texts = |records: &[&str]| records.iter().map(|text| text.as_bytes().to_vec()).collect::<Vec<_>>();
        let good = "v=TLSRPTv1; extra=1; rua=mailto:a@x.example;";
        assert_eq!(tls_destinations(&texts(&["v=spf1 -all", good])), [mail("a@x.example", None)]);
        for wrong in [&[good, good][..], &["v=TLSRPTv2; rua=mailto:a@x.example"], &["v=TLSRPTv1"], &[]] {
            assert_eq!(tls_destinations(&texts(wrong)), [], "{wrong:?}");
        }
    }
}
