// Lists, saves and inserts templates.
import { jmap, JmapError, type EmailSummary, type Id } from "../jmap/client";
import { TEMPLATES, templatesFolder } from "../mail/templates";
import { startInAccount } from "../sharing/composing";
import { ownFolders } from "../sharing/copying";
import { t } from "../text";
import { showToast } from "../ui/toasts.svelte";
import { account, folder } from "./account";
import type { Composer } from "./composer.svelte";
import { finish, show } from "./composers.svelte";
import { removeCopies, saveDraft } from "./drafts";
import { toPlain, toRich } from "./message";
import { withoutSignature } from "./signature";
import { start } from "./start";
import type { Content } from "./types";

/** More do not fit a dialog; their folder lists all. */
export const TEMPLATES_MAX = 200;

export type Template = Pick<EmailSummary, "id" | "subject" | "preview"> & { isOwn: boolean };

/** Those of the shown shared account, then the user's own. */
export async function listTemplates(): Promise<Template[]> {
  const shown = await listFolder(templatesFolder()?.id, !jmap.isShared);
  const own = jmap.isShared ? await listFolder(templatesFolder(await ownFolders())?.id, true) : [];
  return [...shown, ...own].slice(0, TEMPLATES_MAX);
}

async function listFolder(inMailbox: Id | undefined, isOwn: boolean): Promise<Template[]> {
  if (!inMailbox) return [];
  const ids = { resultOf: "query", name: "Email/query", path: "/ids" };
  const [, [name, result]] = await (isOwn ? jmap.own : jmap).batch([
    [
      "Email/query",
      { filter: { inMailbox }, sort: [{ property: "subject" }], limit: TEMPLATES_MAX },
      "query",
    ],
    ["Email/get", { "#ids": ids, properties: ["subject", "preview"] }, "get"],
  ]);
  if (name === "error") throw new JmapError(result.type);
  return result.list.map((email: EmailSummary) => ({ ...email, isOwn }));
}

/** The quote and the recipients of a reply must not reach the next person who gets the template. */
function asTemplate(content: Content): Content {
  if (!content.original && !content.inReplyTo) return content;
  return { ...content, to: [], cc: [], bcc: [], quote: null, inReplyTo: null, references: null };
}

async function store(composer: Composer): Promise<void> {
  const mailbox = await folder("templates", TEMPLATES);
  const identity = await composer.identity();
  await composer.uploaded();
  if (composer.uploads.length > 0) throw new JmapError("uploadFailed");
  // A pending save would change the blob ids of the attachments meanwhile.
  await composer.save();
  const content = asTemplate(composer.snapshot());
  const replaced = { emailId: content.template ?? null, messageIds: [] };
  const { versions } = await saveDraft(jmap.own, content, identity, replaced, mailbox);
  await removeCopies(jmap.own, versions, mailbox).catch(() => undefined);
}

/** Stores a copy of the message. A composer that edits a template replaces it, and closes. */
export async function saveTemplate(composer: Composer): Promise<void> {
  const isEdit = Boolean(composer.content.template);
  if (isEdit) composer.view = "hidden";
  try {
    await store(composer);
  } catch {
    if (isEdit) show(composer);
    showToast(t("compose.templateNotSaved"), { kind: "error" });
    return;
  }
  if (isEdit) {
    finish(composer);
    await composer.deleteDraft().catch(() => undefined);
  }
  showToast(t("compose.templateSaved"));
}

/** Inserts the text at the cursor and adds the files. Subject and recipients are taken only if there are none. */
export async function insertTemplate(composer: Composer, { id, isOwn }: Template): Promise<void> {
  const read = isOwn ? start : startInAccount;
  let { content: template } = await read({ kind: "template", email: id, isOwn }, await account(), true);
  const { content } = composer;
  template.body = withoutSignature(template.body, template.isRich);
  if (template.isRich !== content.isRich) template = content.isRich ? toRich(template) : toPlain(template);
  const { to, cc, bcc, subject, attachments, body } = template;
  if (content.to.length + content.cc.length + content.bcc.length === 0)
    Object.assign(content, { to, cc, bcc });
  content.subject ||= subject;
  const known = content.attachments.map(({ cid, blobId }) => cid ?? blobId);
  content.attachments.push(...attachments.filter(({ cid, blobId }) => !known.includes(cid ?? blobId)));
  composer.spares.fetch(content.attachments);
  composer.field?.insert(body);
  composer.touch();
}
