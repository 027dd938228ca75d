// From "Send" to "Undo": the last version of the draft is saved, submitted with a hold, and can be taken back for a while.
import { jmap, JmapError, type Id } from "../jmap/client";
import { mediumDate, t } from "../text";
import { preferences } from "../ui/preferences.svelte";
import { showToast } from "../ui/toasts.svelte";
import { account } from "./account";
import { unique } from "./address";
import type { Composer } from "./composer.svelte";
import { finish, reopen, show } from "./composers.svelte";
import { markOriginal, removeSharedDraft } from "./original";
import { whileSending } from "./outgoing";
import { forgetPeople } from "./people";
import { remindOf } from "./reminder";
import {
  cancel,
  InvalidRecipients,
  submit,
  UNDO_SECONDS,
  undoSecondsOf,
  type Submission,
} from "./submission";
import type { Content } from "./types";

const SAVE_AGAIN_MS = 2_000;

async function saveSurely(composer: Composer): Promise<void> {
  for (;;) {
    try {
      return await composer.save();
    } catch (error) {
      if (!(error instanceof JmapError) || error.type !== "unreachable") throw error;
      await new Promise((again) => setTimeout(again, SAVE_AGAIN_MS));
    }
  }
}

async function saveLast(composer: Composer): Promise<void> {
  composer.attachDataImages();
  await composer.uploaded();
  if (composer.uploads.some(({ error }) => error)) throw new JmapError("uploadFailed");
  composer.needSave();
  await saveSurely(composer);
}

async function submission(composer: Composer, content: Content, sendAt: Date | null): Promise<Submission> {
  const { drafts, sent } = await account();
  const identity = await composer.identity();
  const recipients = unique([...content.to, ...content.cc, ...content.bcc, ...(identity.bcc ?? [])]);
  const emailId = composer.versions.emailId!;
  const undoSeconds = sendAt ? UNDO_SECONDS : undoSecondsOf(preferences.undoSeconds);
  return {
    emailId,
    identityId: identity.id,
    from: identity.email,
    recipients,
    sendAt,
    undoSeconds,
    drafts,
    sent,
  };
}

/** Sends in the background. The composer comes back when the server refuses the message, or with "Undo". */
export function send(composer: Composer, sendAt: Date | null): Promise<void> {
  return whileSending(() => saveAndSubmit(composer, sendAt));
}

async function saveAndSubmit(composer: Composer, sendAt: Date | null): Promise<void> {
  composer.sending ??= { sendAt: sendAt?.toISOString() ?? null, isReady: false };
  composer.refusal = null;
  composer.keepHere();
  composer.view = "hidden";
  try {
    if (!composer.sending.isReady) await saveLast(composer);
    composer.sending.isReady = true;
    composer.keepHere();
    const content = composer.snapshot();
    const sent = await submission(composer, content, sendAt);
    await remindOf(sent, content.remindDays);
    const id = await submit(jmap.own, sent);
    const unmark = markOriginal(content);
    await removeSharedDraft(content);
    forgetPeople();
    // Before "Undo" brings it back to the drafts.
    await composer.removeCopies();
    const { versions, spares } = composer;
    finish(composer);
    offerUndo(id, sent, () => Promise.all([reopen({ content, versions, spares }), unmark()]));
  } catch (error) {
    composer.sending = null;
    composer.refusal = error instanceof JmapError ? error.type : "serverFail";
    composer.refusalText = error instanceof JmapError ? error.description : "";
    composer.refusedRecipients = error instanceof InvalidRecipients ? error.addresses : [];
    composer.keepHere();
    show(composer);
  }
}

function offerUndo(id: Id, sent: Submission, reopenIt: () => Promise<unknown>): void {
  const undo = async () => {
    const isBack = await cancel(jmap.own, id, sent).catch(() => false);
    if (isBack) await reopenIt();
    else showToast(t("compose.alreadySent"), { kind: "error" });
  };
  const text = sent.sendAt
    ? t("compose.scheduled", { date: mediumDate(sent.sendAt.toISOString()) })
    : t("compose.sent");
  const action = { label: t("ui.undo"), run: () => void undo() };
  showToast(text, sent.undoSeconds === 0 ? {} : { action, seconds: sent.undoSeconds });
}
