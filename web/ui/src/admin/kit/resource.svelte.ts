// Data that a component loads: again when its inputs change, after every change, and periodically while it is visible.
import { untrack } from "svelte";
import { changeListeners } from "./transport";

/** The first poll after a change comes early, because effects such as a delivery follow within moments. */
const SETTLE_MS = 1000;

interface Options {
  /** The pause between a response and the next request. */
  everyMs?: number;
  afterChanges?: boolean;
}

export class Resource<T> {
  /** Stays while it is reloaded, and when a reload fails. */
  value: T | undefined = $state.raw();
  error: Error | null = $state.raw(null);
  isLoading = $state(true);
  #load: () => Promise<T>;
  #everyMs?: number;
  #timer?: ReturnType<typeof setTimeout>;
  /** Numbers the requests: only the latest counts. */
  #latest = 0;
  #hasNewInputs = false;
  #isStopped = false;

  constructor(load: () => Promise<T>, { everyMs, afterChanges = true }: Options, onInputs?: () => void) {
    this.#load = load;
    this.#everyMs = everyMs;
    $effect(() => {
      onInputs?.();
      this.#hasNewInputs = true;
      void this.#run();
    });
    $effect(() => {
      if (afterChanges) changeListeners.add(this.#changed);
      if (everyMs) document.addEventListener("visibilitychange", this.#poll);
      return () => {
        this.#isStopped = true;
        changeListeners.delete(this.#changed);
        document.removeEventListener("visibilitychange", this.#poll);
      };
    });
  }

  reload = (): Promise<void> => untrack(() => this.#run());

  #changed = () => this.#run(this.#everyMs && SETTLE_MS);

  #poll = () => void (document.hidden || this.reload());

  async #run(pauseMs = this.#everyMs): Promise<void> {
    if (this.#isStopped) return;
    const own = ++this.#latest;
    clearTimeout(this.#timer);
    this.isLoading = true;
    try {
      const value = await this.#load();
      if (own !== this.#latest) return;
      this.value = value;
      this.error = null;
    } catch (error) {
      if (own !== this.#latest) return;
      if (this.#hasNewInputs) this.value = undefined;
      this.error = error as Error;
    }
    this.isLoading = this.#hasNewInputs = false;
    if (pauseMs) this.#timer = setTimeout(this.#poll, pauseMs);
  }
}

/** Call it while a component initialises. Its inputs are the reactive values that `load` reads before it awaits. */
export const resource = <T>(load: () => Promise<T>, options: Options = {}) => new Resource(load, options);

export type Paged<T> = ReturnType<typeof paged<T>>;
type LoadPage<T> = (cursor: string | undefined) => Promise<{ items: T[]; next?: string | null }>;

/** One page of a listing. New inputs lead back to the first page. */
export function paged<T>(load: LoadPage<T>, options: Options = {}) {
  let cursors: string[] = $state.raw([]);
  const page = new Resource(
    () => load(untrack(() => cursors.at(-1))),
    options,
    () => (cursors = []),
  );
  return {
    get value() {
      return page.value?.items;
    },
    get error() {
      return page.error;
    },
    get isLoading() {
      return page.isLoading;
    },
    get hasPrevious() {
      return cursors.length > 0;
    },
    get hasNext() {
      return Boolean(page.value?.next);
    },
    reload: page.reload,
    previous() {
      cursors = cursors.slice(0, -1);
      void page.reload();
    },
    next() {
      const next = page.value?.next;
      if (next && next !== cursors.at(-1)) cursors = [...cursors, next];
      void page.reload();
    },
  };
}
