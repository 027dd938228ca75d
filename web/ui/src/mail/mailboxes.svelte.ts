// The folders of the account, kept up to date by sync.svelte.ts.
import { jmap, type Changes, type Id, type Mailbox } from "../jmap/client";
import { t, type Key } from "../text";

const ROLES = ["inbox", "snoozed", "drafts", "sent", "archive", "junk", "trash"];
/** Folders whose mail other lists leave out. */
const HIDDEN_ROLES = ["junk", "trash"];

export interface FolderRow {
  mailbox: Mailbox;
  depth: number;
  descendants: Mailbox[];
}

class Mailboxes {
  all = $state.raw<Mailbox[]>([]);
  #state = "";

  /** Standard folders first, then the others as a tree in alphabetical order. */
  readonly rows: FolderRow[] = $derived.by(() => inOrder(this.all));

  readonly #byId = $derived(new Map(this.all.map((mailbox) => [mailbox.id, mailbox])));

  get(id: Id | null | undefined): Mailbox | undefined {
    return this.#byId.get(id ?? "");
  }

  /** A folder and those above it, the topmost first. */
  lineage(id: Id | null): Mailbox[] {
    const mailbox = this.get(id);
    return mailbox ? [...this.lineage(mailbox.parentId), mailbox] : [];
  }

  byRole(role: string): Mailbox | undefined {
    return this.all.find((mailbox) => mailbox.role === role);
  }

  /** Ids of Trash and Junk. */
  hidden(): Id[] {
    return this.all
      .filter((mailbox) => HIDDEN_ROLES.includes(mailbox.role ?? ""))
      .map((mailbox) => mailbox.id);
  }

  async load(): Promise<void> {
    const { list, state } = await jmap.call<{ list: Mailbox[]; state: string }>("Mailbox/get", { ids: null });
    this.all = list;
    this.#state = state;
  }

  async refresh(): Promise<void> {
    const get = (id: string, path: string): [string, object, string] => [
      "Mailbox/get",
      { "#ids": { resultOf: "changes", name: "Mailbox/changes", path } },
      id,
    ];
    const [changes, created, updated] = await jmap.batch([
      ["Mailbox/changes", { sinceState: this.#state }, "changes"],
      get("created", "/created"),
      get("updated", "/updated"),
    ]);
    if ([changes, created, updated].some(([name]) => name === "error")) return this.load();
    const { newState, destroyed, hasMoreChanges } = changes[1] as Changes;
    const fresh: Mailbox[] = [...created[1].list, ...updated[1].list];
    const replaced = new Set([...destroyed, ...fresh.map((mailbox) => mailbox.id)]);
    if (replaced.size > 0) this.all = [...this.all.filter((mailbox) => !replaced.has(mailbox.id)), ...fresh];
    this.#state = newState;
    if (hasMoreChanges) await this.refresh();
  }
}

export const mailboxes = new Mailboxes();

/** Whether the page gives its role a meaning. A folder with another role, such as `important`, is like any other. */
export const isStandard = ({ role }: Mailbox): boolean => ROLES.includes(role ?? "");

/** The name that people see: that of the role in their language, else the folder's own. */
export function mailboxName(mailbox: Mailbox): string {
  return isStandard(mailbox) ? t(`folder.${mailbox.role}` as Key) : mailbox.name;
}

/** Such as `Lists/news`. */
export const mailboxPath = (id: Id, nameOf = mailboxName): string =>
  mailboxes.lineage(id).map(nameOf).join("/");

/** Exported for tests. */
export function inOrder(all: Mailbox[]): FolderRow[] {
  const rank = (mailbox: Mailbox) => {
    const index = ROLES.indexOf(mailbox.role ?? "");
    return index < 0 ? ROLES.length : index;
  };
  const ids = new Set(all.map((mailbox) => mailbox.id));
  const below = (parent: Id | null, depth: number): FolderRow[] =>
    all
      .filter((mailbox) => (ids.has(mailbox.parentId ?? "") ? mailbox.parentId : null) === parent)
      .sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name, undefined, { numeric: true }))
      .flatMap((mailbox) => {
        const rows = below(mailbox.id, depth + 1);
        return [{ mailbox, depth, descendants: rows.map((row) => row.mailbox) }, ...rows];
      });
  return below(null, 0);
}
