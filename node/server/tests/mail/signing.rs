//! Signs the answers of the name server for tests (RFC 4035): one zone from the root on, with unsigned zones and forged records in it.

use hickory_resolver::proto::dnssec::crypto::Ed25519SigningKey;
use hickory_resolver::proto::dnssec::rdata::{DNSKEY, DNSSECRData, NSEC, RRSIG};
use hickory_resolver::proto::dnssec::{DnssecSigner, SigningKey, TrustAnchors};
use hickory_resolver::proto::op::{Message, Query, ResponseCode};
use hickory_resolver::proto::rr::rdata::{NS, SOA};
use hickory_resolver::proto::rr::{DNSClass, Name, RData, Record, RecordSet, RecordType};
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

const TTL: u32 = 60;

pub struct Signing {
    signer: DnssecSigner,
    /// Zones whose parent says that they are not signed.
    pub unsigned: Vec<Name>,
    /// Names whose records are changed after signing.
    pub forged: Vec<Name>,
}

impl Signing {
    /// A new key, and those who trust it.
    pub fn new() -> (Signing, Arc<TrustAnchors>) {
        let key = Ed25519SigningKey::from_pkcs8(&Ed25519SigningKey::generate_pkcs8().unwrap()).unwrap();
        let public = key.to_public_key().unwrap();
        let mut anchors = TrustAnchors::empty();
        anchors.insert(&public);
        let dnskey = DNSKEY::new(true, true, false, public);
        let signer = DnssecSigner::new(dnskey, Box::new(key), Name::root(), Duration::from_secs(3600));
        (Signing { signer, unsigned: Vec::new(), forged: Vec::new() }, Arc::new(anchors))
    }

    /// The records of the root.
    pub fn root(&self) -> Vec<RData> {
        let server = Name::from_ascii("ns.test.").unwrap();
        vec![RData::NS(NS(server)), RData::DNSSEC(DNSSECRData::DNSKEY(self.signer.to_dnskey())), soa()]
    }

    /// Puts signatures into an answer, and proofs where it has no records.
    pub fn sign(&self, question: &Query, answer: &mut Message) {
        let name = question.name().to_lowercase();
        let zone = self.unsigned.iter().find(|zone| zone.zone_of(&name));
        let is_cut = zone == Some(&name);
        if let Some(zone) = zone.filter(|_| !(is_cut && question.query_type() == RecordType::DS)) {
            if answer.answers.is_empty() {
                answer.add_authority(Record::from_rdata(zone.clone(), TTL, soa()));
            }
            return;
        }
        if answer.answers.is_empty() {
            // Every name exists, without the records that are asked for: one proof is enough for that.
            answer.metadata.response_code = ResponseCode::NoError;
            let types = if is_cut { vec![RecordType::NS] } else { vec![RecordType::HINFO] };
            let nsec = NSEC::new_cover_self(name.prepend_label("0").unwrap(), types);
            let proof = Record::from_rdata(name, TTL, RData::DNSSEC(DNSSECRData::NSEC(nsec)));
            for record in [Record::from_rdata(Name::root(), TTL, soa()), proof] {
                let signature = self.signature(std::slice::from_ref(&record));
                answer.add_authority(record);
                answer.add_authority(signature);
            }
            return;
        }
        let signature = self.signature(&answer.answers);
        if self.forged.contains(&name) {
            // The signature is one of other records.
            answer.answers.iter_mut().for_each(|record| record.data = forged(&record.data));
        }
        answer.add_answer(signature);
    }

    fn signature(&self, records: &[Record]) -> Record {
        let first = &records[0];
        let mut set = RecordSet::with_ttl(first.name.clone(), first.record_type(), TTL);
        set.set_records(records.to_vec());
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
        let began = rcgen::date_time_ymd(1970, 1, 1) + now - Duration::from_secs(60);
        let signature = RRSIG::from_rrset(&set, DNSClass::IN, began, &self.signer).unwrap();
        Record::from_rdata(first.name.clone(), TTL, RData::DNSSEC(DNSSECRData::RRSIG(signature)))
    }
}

fn soa() -> RData {
    let name = Name::from_ascii("ns.test.").unwrap();
    RData::SOA(SOA::new(name.clone(), name, 1, 60, 60, 60, 60))
}

fn forged(data: &RData) -> RData {
    match data {
        RData::MX(mx) => RData::MX(hickory_resolver::proto::rr::rdata::MX::new(mx.preference + 1, mx.exchange.clone())),
        RData::TLSA(tlsa) => {
            let mut tlsa = tlsa.clone();
            tlsa.cert_data.reverse();
            RData::TLSA(tlsa)
        }
        data => data.clone(),
    }
}
