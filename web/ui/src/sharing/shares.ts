// Who may use a folder (`shareWith`), in the levels that the page offers.
import { jmap, JmapError, type Id, type MailboxRights, type SetResponse } from "../jmap/client";

type Right = keyof MailboxRights;

const read: Right[] = ["mayReadItems", "maySetSeen"];
const write: Right[] = [...read, "mayAddItems", "mayRemoveItems", "maySetKeywords"];
const manage: Right[] = [...write, "mayCreateChild", "mayRename", "mayDelete", "mayShare"];
const RIGHTS = { read, write, manage };

export const LEVELS = ["read", "write", "manage"] as const;
/** `custom`: other rights, which an IMAP client has set. */
export type Level = (typeof LEVELS)[number] | "custom" | "none";

function levelOf(rights: MailboxRights): Level {
  return (
    LEVELS.find((level) => manage.every((right) => rights[right] === RIGHTS[level].includes(right))) ??
    "custom"
  );
}

/** By address, `$group` or `anyone`. */
export async function readShares(id: Id): Promise<[string, Level][]> {
  type Got = { list: { shareWith: Record<string, MailboxRights> | null }[] };
  const { list } = await jmap.call<Got>("Mailbox/get", { ids: [id], properties: ["shareWith"] });
  return Object.entries(list[0]?.shareWith ?? {}).map(([who, rights]) => [who, levelOf(rights)]);
}

/** Changes only these entries, so that those of other administrators stay. */
export async function changeShares(id: Id, changes: [string, Level][]): Promise<void> {
  const patch: Record<string, object | null> = {};
  for (const [who, level] of changes) {
    if (level === "custom") continue;
    const path = `shareWith/${who.replaceAll("~", "~0").replaceAll("/", "~1")}`;
    patch[path] = level === "none" ? null : Object.fromEntries(RIGHTS[level].map((right) => [right, true]));
  }
  const set = await jmap.call<SetResponse>("Mailbox/set", { update: { [id]: patch } }, [], {
    repeatable: true,
  });
  const error = set.notUpdated?.[id];
  if (error) throw new JmapError(error.type, error.description ?? "");
}
