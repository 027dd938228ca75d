//! Mail from a masked address must not show who is behind it. Every protocol that submits mail gets this verdict.

/// What submission does with a message, by its From field.
#[derive(Debug, PartialEq, Eq)]
pub enum Concealment {
    /// It is not from a mask, or only for the mask's user.
    Needless,
    /// It is sent with this header section, and with the mask as its envelope sender.
    Concealed { mask: String, header: Vec<u8> },
    /// It would show who is behind the mask. The text is for the user.
    Refused(String),
}
