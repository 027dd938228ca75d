//! Samples of the spam filter's commands. `golden.rs` applies them in this order.

use super::{Encoded, Sample, samples};
use model::AccountId;
use model::directory::spam::{self, AddressHash, Label, Listing, MessageKey, Origin, Scope, SpamCommand};

pub(super) fn encode(encoded: &mut Encoded) {
    encoded.add(spam_commands());
    encoded.add(samples!(Label: 17 Ham, 17 Spam));
    encoded.add(samples!(Origin: 17 Correction, 17 Answered, 17 Kept, 17 Import, 17 Trap, 17 Operator));
    encoded.add(samples!(Scope: 17 Cluster, 17 Domain("x".into()), 17 Account(AccountId(3))));
    encoded.add(samples!(Listing: 17 Allow, 17 Block));
}

pub fn spam_commands() -> Vec<Sample<SpamCommand>> {
    let account = Some(AccountId(1));
    let sample = |number| spam::Sample {
        account,
        message: MessageKey([number; 16]),
        label: Label::Spam,
        origin: Origin::Correction,
        sender: Some(AddressHash(number.into())),
        features_version: 4,
        features: vec![5, 6],
    };
    samples!(SpamCommand:
        17 Learn { samples: vec![sample(2), sample(3)] },
        17 Forget { account, messages: vec![MessageKey([2; 16])] },
        17 ForgetOwner { account },
        17 AddCorrespondents { account: AccountId(1), addresses: vec![AddressHash(7), AddressHash(71)] },
        17 SetListing { scope: Scope::Domain("x".into()), sender: "y".into(), listing: Some(Listing::Block) },
    )
}
