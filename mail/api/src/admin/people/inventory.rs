//! What hangs on an account or a domain.

use crate::admin::Note;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Everything that an account or a domain has, and everything that names it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Inventory {
    /// Those of one kind are adjacent.
    pub items: Vec<InventoryItem>,
    /// Sentences about what could not be read, and about what an undelete has not brought back.
    #[schema(value_type = Vec<String>)]
    pub warnings: Vec<Note>,
}

/// One entry of an [`Inventory`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct InventoryItem {
    /// Such as `alias`, `list-member`, `api-token` or `redirect`. Later releases add kinds.
    pub kind: String,
    /// A phrase such as "the list all@example.org".
    #[schema(value_type = String)]
    pub text: Note,
    /// What a removal does to it: `ends`, `leaves` (undelete brings it back), `retained` (for the undelete period),
    /// `stays`, or `blocks` (the removal is refused).
    pub on_removal: String,
}
