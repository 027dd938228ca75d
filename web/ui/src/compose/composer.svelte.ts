// One open message: its text, its files, and where it is kept. Changes reach this browser's storage at once and the server after
// a pause in typing.
import { jmap, JmapError, type Id } from "../jmap/client";
import { account } from "./account";
import { withBlobs } from "./blobs";
import { discardDraft, removeCopies, saveDraft, type Saved } from "./drafts";
import { forgetFile, keepFile, type KeptFile } from "./files";
import { withoutDataImages } from "./images";
import { replySlots } from "./inline.svelte";
import { removeCopy, writeCopy, type Sending, type Typed } from "./local";
import { toPlain, toRich } from "./message";
import { identityOf, type Sender } from "./sender";
import { changeSignature } from "./signature";
import { Spares } from "./spares";
import type { Content, Identity, Versions } from "./types";
import { newUpload, run, type Upload } from "./uploads.svelte";

/** `inline`: below the message that it answers, and a title while that is not on screen. */
export type View = "inline" | "open" | "minimised" | "full" | "hidden";
/** `waiting`: no node answers; `failed`: the server refuses it. */
export type Keeping = "untouched" | "changed" | "saving" | "saved" | "waiting" | "failed";

const COPY_MS = 200;
const SAVE_MS = 2_000;
/** Somebody who types without a pause has a version this often. */
const SAVE_MS_MAX = 15_000;
const RETRY_MS = 3_000;

/** What the text field offers while it is shown. */
export interface Field {
  read: () => string;
  write: (body: string) => void;
  /** Inserts at the cursor. */
  insert: (body: string) => void;
  insertImage: (url: string, cid: string, name: string) => void;
  focus: () => void;
}

export class Composer {
  content: Content = $state()!;
  typed: Typed = $state({ to: "", cc: "", bcc: "" });
  view: View = $state("open");
  keeping: Keeping = $state("untouched");
  uploads: Upload[] = $state([]);
  /** The draft was changed, sent or deleted by somebody else since it was opened. */
  isChangedElsewhere = $state(false);
  /** Why it was not sent, as the type of a JMAP error. */
  refusal: string | null = $state(null);
  /** The server's own words for `refusal`. */
  refusalText = $state("");
  /** The addresses that the server has refused. */
  refusedRecipients: string[] = $state([]);
  /** What the sender is asked before the message is sent at `sendAt` (`null`: now). */
  question: { about: "noAttachment" | "empty"; sendAt: Date | null } | null = $state(null);
  /** The sender has taken the reply out of its conversation. */
  isPoppedOut = false;
  /** The `kind` of the intent that opened it. */
  openedAs: string | null = null;
  versions: Versions;
  sending: Sending | null = null;
  field: Field | null = null;
  readonly images = new Map<string, string>();
  #revision = 0;
  #savedRevision = 0;
  /** The last version that is on the server, or the text before the first change. */
  #savedText = "";
  #saving: Promise<void> | null = null;
  #running = new Set<Promise<void>>();
  #copyTimer = 0;
  #saveTimer = 0;
  /** When the oldest change was made that the server does not have. */
  #changedAt = 0;
  #isClosed = false;

  constructor(
    readonly key: string,
    content: Content,
    versions: Versions,
    readonly release: () => void,
    readonly spares = new Spares(),
  ) {
    this.content = content;
    this.versions = versions;
    spares.fetch(content.attachments);
  }

  /** The message that it answers. */
  get answered(): Id | undefined {
    const { original } = this.content;
    return original?.keyword === "$answered" ? original.id : undefined;
  }

  /** The place below that message, while it is on screen. */
  get slot(): HTMLElement | undefined {
    return replySlots.get(this.answered ?? "");
  }

  get isMinimised(): boolean {
    return this.view === "minimised" || (this.view === "inline" && !this.slot);
  }

  /** Nothing was entered, so closing it loses nothing. */
  get isUnused(): boolean {
    const hasInput = this.uploads.length > 0 || Object.values(this.typed).some(Boolean);
    return !hasInput && !this.isChanged && this.versions.emailId === null;
  }

  get isTouched(): boolean {
    return this.#revision > 0;
  }

  /** Whether there is something that the server does not have. Browser extensions touch the text without changing it. */
  get isChanged(): boolean {
    return this.isTouched && JSON.stringify(this.snapshot()) !== this.#savedText;
  }

  /** Call it when the field shows the text: an editor writes the same HTML in its own way. */
  shown(): void {
    if (this.isTouched) return;
    this.#savedText = JSON.stringify(this.snapshot());
  }

  /** The message as it is now. */
  snapshot(): Content {
    if (this.field) this.content.body = this.field.read();
    return $state.snapshot(this.content) as Content;
  }

  /** Call it after each change. */
  touch(): void {
    this.#revision += 1;
    this.keeping = "changed";
    this.#copyTimer ||= window.setTimeout(() => this.keepHere(), COPY_MS);
    this.#changedAt ||= Date.now();
    this.#saveLater(Math.max(0, Math.min(SAVE_MS, this.#changedAt + SAVE_MS_MAX - Date.now())));
  }

  /** Writes the copy in this browser. */
  keepHere(): void {
    clearTimeout(this.#copyTimer);
    this.#copyTimer = 0;
    if (this.#isClosed || (!this.isTouched && !this.sending)) return;
    const { typed, versions, sending } = this;
    const isSaved = this.#savedRevision === this.#revision && this.uploads.length === 0;
    writeCopy(jmap.ownAccount, this.key, { content: this.snapshot(), typed, versions, isSaved, sending });
  }

  /** Saves on the server what it does not have yet. Throws a JmapError when that fails. */
  async save(): Promise<void> {
    while (this.#savedRevision !== this.#revision) {
      this.#saving ??= this.#saveOnce().finally(() => (this.#saving = null));
      await this.#saving;
    }
  }

  /** Makes `save` write a version even if nothing was changed. */
  needSave(): void {
    this.#savedText = "";
    this.touch();
  }

  async identity(): Promise<Identity> {
    const { identities } = await account();
    return identityOf(this.content, identities);
  }

  async #saveOnce(): Promise<void> {
    const revision = this.#revision;
    this.#changedAt = 0;
    if (JSON.stringify(this.snapshot()) === this.#savedText) {
      this.#savedRevision = revision;
      this.keeping = this.versions.emailId === null ? "untouched" : "saved";
      return;
    }
    this.keeping = "saving";
    try {
      const { content, saved } = await this.#saveVersion().catch(async (error) => {
        if (!(error instanceof JmapError) || error.type !== "blobNotFound") throw error;
        this.#renameBlobs(await this.spares.upload(this.content.attachments));
        return this.#saveVersion();
      });
      this.#savedText = JSON.stringify({
        ...content,
        attachments: withBlobs(content.attachments, saved.blobs),
      });
      this.versions = saved.versions;
      this.#renameBlobs(saved.blobs);
      this.isChangedElsewhere ||= saved.isChangedElsewhere;
      this.#savedRevision = revision;
      this.keeping = revision === this.#revision ? "saved" : "changed";
    } catch (error) {
      const isRefused = error instanceof JmapError && !["unreachable", "signedOut"].includes(error.type);
      this.keeping = isRefused ? "failed" : "waiting";
      throw error;
    } finally {
      this.keepHere();
    }
  }

  async #saveVersion(): Promise<{ content: Content; saved: Saved }> {
    const { drafts } = await account();
    const identity = await this.identity();
    const content = this.snapshot();
    return {
      content,
      saved: await saveDraft(jmap.own, content, identity, this.versions, drafts, this.sending?.sendAt),
    };
  }

  #renameBlobs(blobs: Map<Id, Id>): void {
    this.content.attachments = withBlobs(this.content.attachments, blobs);
    this.spares.rename(blobs, this.content.attachments);
  }

  #saveLater(ms: number): void {
    clearTimeout(this.#saveTimer);
    this.#saveTimer = window.setTimeout(() => {
      if (this.#isClosed || this.sending) return;
      this.save().catch(() => this.keeping === "waiting" && this.#saveLater(RETRY_MS));
    }, ms);
  }

  /** Uploads files; images may be put into the text. */
  add(files: Iterable<File>, isInline = false): void {
    for (const file of files) {
      const cid =
        isInline && file.type.startsWith("image/") && this.content.isRich ? crypto.randomUUID() : null;
      this.attach(file, cid);
      if (cid !== null) this.field?.insertImage(this.images.get(cid)!, cid, file.name);
    }
    this.touch();
  }

  /** Uploads a file; with a `cid` it is an image that the caller puts into the text. */
  attach(file: File, cid: string | null): void {
    const kept = { key: crypto.randomUUID(), composer: this.key, file, cid };
    void keepFile(kept);
    this.resume([kept]);
  }

  /** Uploads files that are kept in this browser. */
  resume(files: KeptFile[]): void {
    for (const kept of files) {
      if (kept.cid !== null) this.images.set(kept.cid, URL.createObjectURL(kept.file));
      const upload = newUpload(kept.key, kept.file);
      this.uploads.push(upload);
      const running = this.#upload(upload, kept);
      this.#running.add(running);
      void running.finally(() => this.#running.delete(running));
    }
  }

  async #upload(upload: Upload, { file, cid }: KeptFile): Promise<void> {
    const attachment = await run(upload, file, cid);
    if (attachment) {
      this.spares.keep(attachment.blobId, file);
      this.content.attachments.push(attachment);
      this.touch();
      this.keepHere();
    }
    if (upload.error === null) this.uploads = this.uploads.filter(({ key }) => key !== upload.key);
    void forgetFile(upload.key);
  }

  cancelUpload(upload: Upload): void {
    upload.stop.abort();
    this.uploads = this.uploads.filter(({ key }) => key !== upload.key);
  }

  /** Resolves when no file is on its way. */
  async uploaded(): Promise<void> {
    while (this.#running.size > 0) await Promise.all(this.#running);
  }

  removeAttachment(index: number): void {
    this.content.attachments.splice(index, 1);
    this.touch();
  }

  /** Where the editor loads an image of the text from. */
  imageUrl(cid: string): string | undefined {
    const attachment = this.content.attachments.find((each) => each.cid === cid);
    const loaded = this.images.get(cid);
    return (
      loaded ?? (attachment && jmap.own.blobUrl(attachment.blobId, attachment.name, attachment.type, true))
    );
  }

  async changeSender({ identityId, from = null }: Sender): Promise<void> {
    const { identities } = await account();
    const before = identityOf(this.content, identities);
    Object.assign(this.content, { identityId, from });
    // The fields of a draft, such as Reply-To, were written for the real address.
    if (from?.isMasked) this.content.fields = {};
    const { body, isRich } = this.snapshot();
    this.#write(changeSignature(body, isRich, before, identityOf(this.content, identities)));
    // So was the quote, which may name that address: the writer must see it.
    if (from?.isMasked) this.unfoldQuote();
  }

  /** Uploads the `data:` images of the text, such as a signature's logo, and refers to them as `cid:`. */
  attachDataImages(): void {
    const { body, isRich } = this.snapshot();
    if (!isRich) return;
    const { html, files } = withoutDataImages(body);
    files.forEach((file, cid) => this.attach(file, cid));
    if (files.size > 0) this.#write(html);
  }

  setRich(isRich: boolean): void {
    const content = this.snapshot();
    this.field = null;
    this.content = isRich ? toRich(content) : toPlain(content);
    this.touch();
  }

  /** Puts the quote into the text, where it can be edited. */
  unfoldQuote(): void {
    const { body, quote, isRich } = this.snapshot();
    if (!quote) return;
    this.content.quote = null;
    this.#write(isRich ? `${body}<div><br></div>${quote.html}` : `${body.trimEnd()}\n\n${quote.text}`);
  }

  #write(body: string): void {
    this.content.body = body;
    this.field?.write(body);
    this.touch();
  }

  /** Ends it; a copy in this browser stays only if `keepsCopy`. */
  dispose(keepsCopy = false): void {
    if (keepsCopy) this.keepHere();
    this.#isClosed = true;
    clearTimeout(this.#copyTimer);
    clearTimeout(this.#saveTimer);
    if (!keepsCopy) removeCopy(jmap.ownAccount, this.key);
    this.uploads.forEach(({ stop }) => stop.abort());
    this.images.forEach((url) => URL.revokeObjectURL(url));
    this.release();
  }

  /** Sees to it that the draft, or the message that it became, is there once. */
  async removeCopies(): Promise<void> {
    const { drafts } = await account();
    await removeCopies(jmap.own, this.versions, drafts).catch(() => undefined);
  }

  /** Deletes the draft on the server. */
  async deleteDraft(): Promise<void> {
    await this.#saving?.catch(() => undefined);
    // "Undo" needs the attachments.
    await this.spares.fetched();
    const { drafts } = await account();
    await discardDraft(jmap.own, this.versions, drafts);
  }
}
