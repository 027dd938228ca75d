// Composer, contacts and settings, loaded when they are used first.
import type { Component } from "svelte";
import { copies } from "../compose/local";
import { CONTACTS, jmap } from "../jmap/client";
import type { EmailAddress, Id } from "../jmap/types";
import type { Scheduled } from "../mail/scheduled.svelte";

export interface ComposeIntent {
  kind: "new" | "reply" | "replyAll" | "forward" | "draft" | "mailto";
  email?: Id;
  href?: string;
}
type Composer = {
  openComposer: (intent: ComposeIntent) => void;
  editScheduled: (scheduled: Scheduled) => void;
  recoverComposers: () => void;
};
type SettingsModule = { default: Component<{ section: string; close: () => void }> };

type ContactsModule = {
  default: Component<{ cardId?: Id; isEdited?: boolean }>;
  addPerson: (person: EmailAddress) => Promise<void>;
};

const contacts = import.meta.glob<ContactsModule>("../contacts/index.ts");
const composers = import.meta.glob<Composer>("../compose/open.ts");
const settings = import.meta.glob<SettingsModule>("../settings/Settings.svelte");

export async function compose(intent: ComposeIntent): Promise<void> {
  for (const load of Object.values(composers)) (await load()).openComposer(intent);
}

/** Takes back a message that waits to be sent, and opens it. */
export async function editScheduled(scheduled: Scheduled): Promise<void> {
  for (const load of Object.values(composers)) (await load()).editScheduled(scheduled);
}

/** Opens messages that were being written when the page was closed or crashed. */
export async function recoverMessages(): Promise<void> {
  if (copies(jmap.account).length === 0) return;
  for (const load of Object.values(composers)) (await load()).recoverComposers();
}

/** Whether the node has contacts; one of an earlier release has none. */
export const hasContacts = () => CONTACTS in jmap.session.capabilities;

export async function loadContacts(): Promise<ContactsModule["default"] | null> {
  const [load] = Object.values(contacts);
  return load ? (await load()).default : null;
}

export async function addToContacts(person: EmailAddress): Promise<void> {
  for (const load of Object.values(contacts)) await (await load()).addPerson(person);
}

export async function loadSettings(): Promise<SettingsModule["default"] | null> {
  const [load] = Object.values(settings);
  return load ? (await load()).default : null;
}
