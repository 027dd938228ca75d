// The account's address books (RFC 9610 section 2), and the one to which the list is narrowed.
import { JmapError, type Id, type SetResponse } from "../jmap/client";
import { language } from "../text";
import { clean, DEFAULT_BOOK } from "./card";
import { call } from "./server";
import { t } from "./text";

export interface AddressBook {
  id: Id;
  name: string;
  sortOrder: number;
  isDefault: boolean;
}

/** What the node calls the default book until somebody renames it. */
const DEFAULT_NAME = "Contacts";

export const bookName = ({ name, isDefault }: AddressBook): string =>
  isDefault && name === DEFAULT_NAME ? t("nav.contacts") : clean(name);

class Books {
  #all = $state.raw<AddressBook[]>([]);
  #chosenId = $state<Id>();
  #reads = 0;

  /** The default one first. */
  readonly all: AddressBook[] = $derived(
    [...this.#all].sort(
      (one, other) =>
        Number(other.isDefault) - Number(one.isDefault) ||
        one.sortOrder - other.sortOrder ||
        one.name.localeCompare(other.name, language()),
    ),
  );
  /** `undefined` while the list shows all books. */
  readonly chosen: AddressBook | undefined = $derived(this.get(this.#chosenId));
  /** For a choice in a form. */
  readonly options: [Id, string][] = $derived(this.all.map((book) => [book.id, bookName(book)]));

  /** Where new cards go. */
  get target(): Id {
    return this.chosen?.id ?? DEFAULT_BOOK;
  }

  get(id: Id | undefined): AddressBook | undefined {
    return this.#all.find((book) => book.id === id);
  }

  choose(id: Id | undefined): void {
    this.#chosenId = id;
  }

  /** Without an answer, the books that are known stay. */
  async refresh(): Promise<void> {
    const read = ++this.#reads;
    try {
      const { list } = await call<{ list: AddressBook[] }>("AddressBook/get", { ids: null });
      if (read === this.#reads) this.#all = list;
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
    }
  }

  async create(name: string): Promise<void> {
    const { created } = await this.#set({ create: { book: { name } } }, false);
    this.choose(created?.book.id);
  }

  async rename(id: Id, name: string): Promise<void> {
    await this.#set({ update: { [id]: { name } } }, true);
  }

  /** With its cards. */
  async destroy(id: Id): Promise<void> {
    await this.#set({ destroy: [id], onDestroyRemoveContents: true }, true);
  }

  async #set(args: object, repeatable: boolean): Promise<SetResponse> {
    const set = await call<SetResponse>("AddressBook/set", args, repeatable);
    const remaining = Object.values(set.notDestroyed ?? {}).filter(({ type }) => type !== "notFound");
    const [error] = [...Object.values({ ...set.notCreated, ...set.notUpdated }), ...remaining];
    if (error) throw new JmapError(error.type);
    await this.refresh();
    return set;
  }
}

export const books = new Books();
