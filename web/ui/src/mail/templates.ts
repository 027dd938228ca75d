// Templates are the messages in the folder with that role, or else in "Templates", as in Thunderbird.
import type { EmailSummary, Mailbox } from "../jmap/client";
import { mailboxes } from "./mailboxes.svelte";

export const TEMPLATES = "Templates";

export const templatesFolder = (all = mailboxes.all): Mailbox | undefined =>
  all.find(({ role }) => role === "templates") ??
  all.find(({ name, parentId }) => parentId === null && name === TEMPLATES);

export const isTemplate = ({ mailboxIds }: EmailSummary): boolean =>
  (templatesFolder()?.id ?? "") in mailboxIds;
