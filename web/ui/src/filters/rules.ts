// Rules for incoming mail, as the settings show them.
import type { EmailSummary, Id } from "../jmap/client";

/** `to` is To or Cc, `list` the name of a mailing list, `any` every message. */
export const FIELDS = ["from", "to", "subject", "body", "list", "size", "any"] as const;
export type Field = (typeof FIELDS)[number];

const TEXT_TESTS = ["contains", "is", "matches"] as const;
const SIZE_TESTS = ["over", "under"] as const;
export type Test = (typeof TEXT_TESTS)[number] | (typeof SIZE_TESTS)[number];

export interface Condition {
  field: Field;
  test: Test;
  /** A text, or a size in kB; empty for `any`. */
  value: string;
}

export const ACTIONS = ["move", "copy", "seen", "flag", "label", "forward", "delete"] as const;

export interface Action {
  action: (typeof ACTIONS)[number];
  /** An address, the keyword of a label, or the path of a folder. */
  value: string;
  /** The folder, whatever its name becomes. */
  folder?: Id;
}

export interface Rule {
  name: string;
  /** How many of the conditions must hold. */
  match: "all" | "any";
  conditions: Condition[];
  actions: Action[];
  /** Rules below this one do not apply to the message. */
  stop: boolean;
}

/** The comparisons that a field has. */
export function testsOf(field: Field): readonly Test[] {
  if (field === "body") return ["contains", "matches"];
  return field === "size" ? SIZE_TESTS : field === "any" ? [] : TEXT_TESTS;
}

export const hasFolder = ({ action }: Action) => action === "move" || action === "copy";

/** The JMAP keyword that an action sets. */
export function keywordOf({ action, value }: Action): string | undefined {
  const keywords: Partial<Record<Action["action"], string>> = {
    seen: "$seen",
    flag: "$flagged",
    label: value,
  };
  return keywords[action];
}

/** A rule for the message's mailing list, else for its sender, else for its subject. */
export function ruleLike(
  { from, subject }: Pick<EmailSummary, "from" | "subject">,
  listId?: string | null,
): Rule {
  const rule = (field: Field, test: Test, value: string, name = value): Rule => ({
    name,
    match: "all",
    conditions: [{ field, test, value }],
    actions: [{ action: "move", value: "" }],
    stop: true,
  });
  const list = /<([^<>]+)>\s*$/.exec(listId ?? "")?.[1];
  if (list) return rule("list", "is", list);
  if (listId?.trim()) return rule("list", "contains", listId.trim());
  const sender = from?.[0];
  return sender?.email
    ? rule("from", "is", sender.email, sender.name || undefined)
    : rule("subject", "contains", subject ?? "");
}
