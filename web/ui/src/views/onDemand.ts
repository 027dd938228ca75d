// Composer, contacts and settings, loaded when they are used first.
import { tick } from "svelte";
import { copies } from "../compose/local";
import type { Intent } from "../compose/start";
import { jmap } from "../jmap/client";
import type { EmailAddress, Id } from "../jmap/types";
import type { Scheduled } from "../mail/scheduled.svelte";

export type ComposeIntent = Intent;

const contacts = () => import("../contacts");
const composer = () => import("../compose/open");

let composersComing = 0;
let typedAhead = "";

/** Whether a composer was asked for and cannot take the focus yet. What is typed meanwhile is meant for it. */
export const isComposerComing = () => composersComing > 0;

/** Keeps a key for the composer that is coming; returns whether it is one of typing. */
export function typeAhead(key: string): boolean {
  if (key === "Backspace") typedAhead = typedAhead.slice(0, -1);
  else if (key === "Enter") typedAhead += "\n";
  else if ([...key].length === 1) typedAhead += key;
  else return false;
  return true;
}

async function awaitComposer(opening: Promise<void>): Promise<void> {
  composersComing++;
  try {
    await opening;
    await tick();
    // Unlike a new value, this also works in the rich editor, and raises the field's events.
    if (typedAhead && document.activeElement?.closest(".window"))
      document.execCommand("insertText", false, typedAhead);
  } finally {
    composersComing--;
    typedAhead = "";
  }
}

export function compose(intent: ComposeIntent): Promise<void> {
  return awaitComposer(composer().then((loaded) => loaded.openComposer(intent)));
}

/** Followed by the encoded link. The browser and the manifest open this for `mailto:`; a hash reaches no log. */
export const MAILTO_HASH = "#/mailto/";

/** Starts the message that the page's address asks for, once. */
export function composeLinked(): void {
  if (!location.hash.startsWith(MAILTO_HASH)) return;
  const href = new URLSearchParams(`=${location.hash.slice(MAILTO_HASH.length).replaceAll("+", "%2B")}`).get(
    "",
  )!;
  history.replaceState(null, "", "#/mail/inbox");
  void compose({ kind: "mailto", href });
}

export const forwardAsAttachment = (emails: { id: Id }[]): Promise<void> =>
  compose({ kind: "attach", emails: emails.map(({ id }) => id) });

/** Makes a message that waits to be sent a draft again. */
export async function cancelScheduled(scheduled: Scheduled): Promise<void> {
  void (await composer()).cancelScheduled(scheduled);
}

/** Takes back a message that waits to be sent, and opens it. */
export function editScheduled(scheduled: Scheduled): Promise<void> {
  return awaitComposer(composer().then((loaded) => loaded.editScheduled(scheduled)));
}

/** Opens messages that were being written when the page was closed or crashed. */
export async function recoverMessages(): Promise<void> {
  if (copies(jmap.ownAccount).length === 0) return;
  void (await composer()).recoverComposers();
}

export const loadContacts = async () => (await contacts()).default;

export async function addToContacts(person: EmailAddress): Promise<void> {
  await (await contacts()).addPerson(person);
}

export const loadCalendar = () => import("../calendar");

/** Nothing offline: the user has not asked for it. */
export async function loadReminders() {
  return (await import("../calendar/reminders/Reminders.svelte").catch(() => undefined))?.default;
}

/** Nothing offline, like the reminders. */
export const loadSplitter = async () => (await import("./Splitter.svelte").catch(() => undefined))?.default;

export const loadSpam = () => import("../spam");

export const loadSettings = async () => (await import("../settings/Settings.svelte")).default;

export const loadMuting = () => import("../habits/muting");
