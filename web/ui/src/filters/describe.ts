// A rule in one line.
import { labels } from "../labels/labels.svelte";
import { mailboxes, mailboxName } from "../mail/mailboxes.svelte";
import { t } from "../text";
import type { Action, Condition, Rule } from "./rules";

const condition = ({ field, test, value }: Condition) =>
  field === "any"
    ? t("filters.field.any")
    : `${t(`filters.field.${field}`)} ${t(`filters.test.${test}`)} ${field === "size" ? `${value} kB` : t("filters.quoted", { value })}`;

function action({ action, folder, value }: Action): string {
  const mailbox = mailboxes.get(folder);
  const label = action === "label" ? labels().find(({ keyword }) => keyword === value) : undefined;
  return `${t(`filters.action.${action}`)} ${mailbox ? mailboxName(mailbox) : (label?.name ?? value)}`.trim();
}

export const describe = ({ match, conditions, actions }: Rule) =>
  `${conditions.map(condition).join(match === "all" ? ` ${t("filters.and")} ` : ` ${t("filters.or")} `)} → ${actions.map(action).join(", ")}`;
