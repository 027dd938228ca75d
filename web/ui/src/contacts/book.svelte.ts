// The cards of all address books as the page knows them: read once, then kept up to date by their changes.
import { jmap, JmapError, type Changes, type Id } from "../jmap/client";
import { collectChanges } from "../mail/changes";
import { language } from "../text";
import { books } from "./books.svelte";
import { compareCards, LISTED, type Card } from "./card";
import { call, readCards, type Cards } from "./server";

const GET_MAX = 500;

export class Book {
  #cards = $state.raw<Card[]>([]);
  #hidden = $state.raw<Id[]>([]);
  phase = $state<"loading" | "ready" | "failed">("loading");
  #state = "";
  #running: Promise<void> | undefined;
  readonly #properties: string[];

  constructor(properties: string[]) {
    this.#properties = properties;
  }

  /** In the order of their names. */
  readonly cards: Card[] = $derived(
    this.#cards.filter(({ id }) => !this.#hidden.includes(id)).sort(compareCards(language())),
  );

  get(id: Id | undefined): Card | undefined {
    return this.cards.find((card) => card.id === id);
  }

  /** Leaves a card out until the returned function is called. */
  hide(id: Id): () => void {
    this.#hidden = [...this.#hidden, id];
    return () => (this.#hidden = this.#hidden.filter((other) => other !== id));
  }

  /** Reads the cards, or what has changed since they were read. A call during another one waits for it and looks again. */
  async refresh(): Promise<void> {
    await this.#running?.catch(() => undefined);
    this.#running ??= this.#read().finally(() => (this.#running = undefined));
    try {
      await this.#running;
      this.phase = "ready";
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      if (!this.#state) this.phase = "failed";
    }
  }

  async #read(): Promise<void> {
    const changes = this.#state ? await this.#changes() : null;
    if (!changes) {
      const { list, state } = await readCards(this.#properties, (cards) => {
        if (this.#state) return;
        this.#cards = cards;
        this.phase = "ready";
      });
      this.#cards = list;
      this.#state = state;
      return;
    }
    const wanted = [...changes.created, ...changes.updated];
    const fresh: Card[] = [];
    for (let at = 0; at < wanted.length; at += GET_MAX) {
      const ids = wanted.slice(at, at + GET_MAX);
      fresh.push(...(await call<Cards>("ContactCard/get", { ids, properties: this.#properties })).list);
    }
    const replaced = new Set([...changes.destroyed, ...wanted]);
    if (replaced.size > 0) this.#cards = [...this.#cards.filter(({ id }) => !replaced.has(id)), ...fresh];
    this.#state = changes.state;
  }

  async #changes() {
    const read = (sinceState: string) => call<Changes>("ContactCard/changes", { sinceState });
    try {
      return await collectChanges(this.#state, read);
    } catch (error) {
      if (error instanceof JmapError && error.type === "cannotCalculateChanges") return null;
      throw error;
    }
  }
}

export const book = new Book(LISTED);

/** Follows cards and address books until the returned function is called. */
export function followBook(): () => void {
  const refresh = () => void Promise.all([book.refresh(), books.refresh()]);
  refresh();
  return jmap.onChange((changed) => {
    // An empty state means that changes may have been missed. A restored card may bring its book along.
    if ("ContactCard" in changed || "AddressBook" in changed || changed.Email === "") refresh();
  });
}
