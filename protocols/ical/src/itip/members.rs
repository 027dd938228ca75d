//! An invitation to a list names the list as its attendee. Each member takes part by a line of their own, whose
//! parameter MEMBER names the list (RFC 5545 section 3.2.11).

use super::party;
use crate::content::Property;
use crate::object::Object;

/// Adds `member` to each instance that has one of `lists` and lacks that address.
pub fn join(object: &mut Object, member: &str, lists: &[String]) {
    for instance in object.instances_mut() {
        let invited = Vec::from_iter(instance.all("ATTENDEE").filter_map(party::address));
        if let Some(list) = lists.iter().find(|list| invited.contains(list))
            && invited.iter().all(|address| address != member)
        {
            let line = Property::new("ATTENDEE", &format!("mailto:{member}"));
            instance.properties.push(line.with("MEMBER", &format!("mailto:{list}")));
        }
    }
}

/// The list through which `member` says to take part.
pub fn list_of(object: &Object, member: &str) -> Option<String> {
    let mut lines = object.instances().flat_map(|instance| instance.all("ATTENDEE"));
    let line = lines.find(|line| party::address(line).as_deref() == Some(member))?;
    party::address(&Property::new("ATTENDEE", line.parameter("MEMBER")?))
}
