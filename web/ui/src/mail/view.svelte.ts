// The list on screen, with its selected rows and the row that the keyboard is at.
import { SvelteSet } from "svelte/reactivity";
import type { EmailSummary, Id, Mailbox } from "../jmap/client";
import { findLabel } from "../labels/labels.svelte";
import { locale } from "../text";
import { preferences } from "../ui/preferences.svelte";
import { emails } from "./emails.svelte";
import { MailList, type SortKey } from "./list.svelte";
import { isStandard, mailboxes, mailboxName, mailboxPath } from "./mailboxes.svelte";
import { ownAddresses } from "./ownAddresses.svelte";
import { isMail, openEmail, route, type Route } from "./route.svelte";
import { compileSearch, NOTHING, type Problem, type Search } from "./search";
import { isSameName } from "./searchSyntax";

class View {
  list = $state.raw(new MailList({ filter: {}, sort: "newest", collapseThreads: false }));
  sort = $state<SortKey>("newest");
  /** Id of the folder that the list shows; `null` for a search. */
  mailboxId = $state<Id | null>(null);
  /** The folder that all rows are in: the open one, or the one that a search names. */
  scope = $state<Id | null>(null);
  /** What the search did not understand. */
  problems = $state.raw<Problem[]>([]);
  cursor = $state(0);
  readonly selected = new SvelteSet<Id>();
  /** The whole list is selected, also what was never loaded. */
  isAllSelected = $state(false);
  /** The exceptions to `isAllSelected`. Conversations are named by thread, since a reply changes the id of a row. */
  readonly unticked = new SvelteSet<Id>();

  /** Folders that moving a conversation out of search results leaves alone. */
  get keptFolders(): Id[] {
    if (this.scope || !this.list.source.collapseThreads) return [];
    return ["sent", "drafts"].flatMap((role) => mailboxes.byRole(role)?.id ?? []);
  }

  /** Whether the conversations of these rows, or of the selected ones, are all muted. */
  areMuted(rows: Id[] = this.targets()): boolean {
    return rows.every((id) => this.conversationOf(id).some(({ keywords }) => keywords.$muted));
  }

  get mailbox(): Mailbox | undefined {
    return mailboxes.get(this.mailboxId);
  }

  /** Shows the list that `target` names, unless it is there already; with rows that are known from before until they are read again. */
  open(target: Route, known?: { source: string; ids: Id[]; total: number }): void {
    if (!isMail(target)) return;
    const mailbox = target.kind === "folder" ? findMailbox(target.folder) : undefined;
    const { filter, problems, folder }: Search =
      target.kind === "search"
        ? search(target.text)
        : { filter: mailbox ? { inMailbox: mailbox.id } : NOTHING, problems: [], folder: mailbox?.id };
    this.problems = problems;
    const hasSnippets = target.kind === "search";
    const source = { filter, sort: this.sort, collapseThreads: preferences.conversations, hasSnippets };
    if (JSON.stringify(source) === JSON.stringify(this.list.source)) return;
    this.mailboxId = mailbox?.id ?? null;
    this.scope = folder ?? null;
    this.list = new MailList(source);
    this.cursor = 0;
    this.clearSelection();
    if (known?.source === JSON.stringify(source)) this.list.restore(known.ids, known.total);
    else void this.list.show(0, 0);
  }

  /** Whether a row is the one that the reader shows. */
  isOpen(id: Id): boolean {
    const { emailId } = route() as { emailId?: Id };
    if (emailId === undefined || id === emailId) return id === emailId;
    return this.list.source.collapseThreads && emails.get(id)?.threadId === emails.get(emailId)?.threadId;
  }

  /** The Emails of a row in all folders but Trash and Junk, unless the list shows those. */
  conversationOf(id: Id): EmailSummary[] {
    const email = emails.get(id);
    if (!email) return [];
    if (!this.list.source.collapseThreads) return [email];
    return emails
      .conversation(id)
      .filter((member) => member.id === id || isInScope(member, this.scope) || isInScope(member, null));
  }

  /** The Emails that a row stands for: in a folder, only those of the conversation that are in it. */
  emailsOf(id: Id): EmailSummary[] {
    const members = this.conversationOf(id);
    const { scope } = this;
    return scope && this.list.source.collapseThreads
      ? members.filter((member) => member.mailboxIds[scope])
      : members;
  }

  #keyOf(id: Id): Id {
    return (this.list.source.collapseThreads && emails.get(id)?.threadId) || id;
  }

  isSelected(id: Id): boolean {
    return this.isAllSelected ? !this.unticked.has(this.#keyOf(id)) : this.selected.has(id);
  }

  /** How many rows an action is about, including those that are not loaded. */
  countOf(rows?: Id[]): number {
    return !rows && this.isAllSelected
      ? this.list.total - this.unticked.size
      : (rows ?? this.targets()).length;
  }

  /** Ids of the rows that an action is about: the selected ones, else the open one, else the one at the cursor. */
  targets(): Id[] {
    if (this.isAllSelected)
      return this.list.ids.filter((id): id is Id => id !== undefined && this.isSelected(id));
    if (this.selected.size > 0) return [...this.selected];
    const open = this.list.ids.find((id) => id !== undefined && this.isOpen(id));
    const { emailId } = route() as { emailId?: Id };
    const id = open ?? emailId ?? this.list.ids[this.cursor];
    return id === undefined ? [] : [id];
  }

  toggle(id: Id): void {
    if (!this.isSelected(id)) this.#select(id);
    else if (!this.isAllSelected) this.selected.delete(id);
    else if (this.unticked.add(this.#keyOf(id)).size >= this.list.total) this.clearSelection();
  }

  #select(id: Id): void {
    this.selected.add(id);
    this.unticked.delete(this.#keyOf(id));
  }

  selectAll(): void {
    this.unticked.clear();
    this.isAllSelected = true;
  }

  /** Selects the loaded rows between the cursor and `index`. */
  selectTo(index: number): void {
    const [first, last] = [this.cursor, index].sort((a, b) => a - b);
    for (const id of this.list.ids.slice(first, last + 1)) if (id) this.#select(id);
    this.cursor = index;
  }

  /** Selects every row: by id if all are loaded, so that actions need no query. */
  selectList(): void {
    const loaded = this.list.ids.filter((id) => id !== undefined);
    for (const id of loaded) this.#select(id);
    if (loaded.length < this.list.total) this.selectAll();
  }

  clearSelection(): void {
    this.selected.clear();
    this.unticked.clear();
    this.isAllSelected = false;
  }

  /** Moves the cursor; the reader follows when it is open. */
  step(by: 1 | -1): void {
    const open = this.list.ids.findIndex((id) => id !== undefined && this.isOpen(id));
    const from = open < 0 ? this.cursor : open;
    this.cursor = Math.max(0, Math.min(this.list.total - 1, from + by));
    const id = this.list.ids[this.cursor];
    if (open >= 0 && id) openEmail(id, true);
  }

  /** Takes rows away; a reader that showed one of them goes on to the next row, or closes. */
  removeRows(gone: Set<Id>, advance: boolean): void {
    const at = this.list.ids.findIndex((id) => id !== undefined && this.isOpen(id));
    const wasOpen = at >= 0 && gone.has(this.list.ids[at]!);
    const next = this.list.ids.slice(at + 1).find((id) => id !== undefined && !gone.has(id));
    this.list.remove(gone);
    // A row that comes back, as by Undo, must not join a selection of everything.
    if (this.isAllSelected) this.clearSelection();
    for (const id of gone) this.selected.delete(id);
    this.cursor = Math.max(0, Math.min(this.cursor, this.list.total - 1));
    if (wasOpen) openEmail(advance ? next : undefined, true);
  }
}

export const view = new View();

/** Whether an Email is in the folder `scope`; without one, in any but Trash and Junk. */
export function isInScope({ mailboxIds }: Pick<EmailSummary, "mailboxIds">, scope: Id | null): boolean {
  return scope ? mailboxIds[scope] : Object.keys(mailboxIds).some((id) => !mailboxes.hidden().includes(id));
}

function search(text: string): Search {
  return compileSearch(text, {
    folder: (name) => (findByName(name) ?? mailboxes.get(name))?.id,
    label: (name) => findLabel(name)?.keyword,
    me: ownAddresses,
    hidden: mailboxes.hidden(),
    locale: locale(),
    now: new Date(),
  });
}

/** A shared account may have no inbox; it then opens with its first folder. */
export const findMailbox = (slug: string): Mailbox | undefined =>
  mailboxes.get(slug) ?? findByName(slug) ?? (slug === "inbox" ? mailboxes.rows[0]?.mailbox : undefined);

/** By role, path or name, as stored or in the present language. */
function findByName(name: string): Mailbox | undefined {
  const find = (names: (mailbox: Mailbox) => string[]) =>
    mailboxes.all.find((mailbox) => names(mailbox).some((own) => isSameName(own, name)));
  return (
    mailboxes.all.find((mailbox) => isStandard(mailbox) && mailbox.role === name.toLowerCase()) ??
    find(({ id }) => [mailboxPath(id), mailboxPath(id, (each) => each.name)]) ??
    find((mailbox) => [mailbox.name, mailboxName(mailbox)])
  );
}

/** How a folder is named in addresses. */
export const slugOf = (mailbox: Mailbox) => (isStandard(mailbox) && mailbox.role) || mailbox.id;
