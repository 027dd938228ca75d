// The events of the shown period. Its neighbours are loaded ahead, and all are loaded again after a change.
import { afterPaint } from "../ui/afterPaint";
import { calendars, keyOf } from "./calendars.svelte";
import type { Period } from "./days";
import { PERIODS_KEPT } from "./limits";
import { eventsBetween } from "./server";
import type { EventSummary } from "./types";
import { displayZone, instant } from "./zone";

export interface Wanted extends Period {
  withPlaces: boolean;
}
interface Loaded {
  key: string;
  events: EventSummary[];
  /** The number of changes that were known when the request began. */
  changes: number;
}

const keyFor = (wanted: Wanted) =>
  [wanted.start, wanted.end, wanted.withPlaces, displayZone(), ...calendars.visible.map(keyOf)].join();

export class Periods {
  hasFailed = $state(false);
  #loaded: Loaded[] = $state.raw([]);
  #requests: Record<string, Promise<void>> = {};
  #changes = 0;
  /** The shown period, then its neighbours. */
  #wanted: Wanted[] = [];

  /** `undefined` until they are loaded. Reactive. */
  events(wanted: Wanted): EventSummary[] | undefined {
    const key = keyFor(wanted);
    return this.#loaded.find((loaded) => loaded.key === key)?.events;
  }

  /** Resolves when `shown` is current or has failed. */
  async show(...wanted: [shown: Wanted, ...neighbours: Wanted[]]): Promise<void> {
    this.#wanted = wanted;
    const isLoaded = await this.#load(wanted[0]);
    if (this.#wanted[0] !== wanted[0]) return;
    this.hasFailed = !isLoaded;
    if (isLoaded) void this.#loadAhead(wanted);
  }

  /** Call it when events may have changed. What is loaded stays on screen meanwhile. */
  async refresh(): Promise<void> {
    this.#changes += 1;
    const [shown, ...neighbours] = this.#wanted;
    if (shown) await this.show(shown, ...neighbours);
  }

  /** Stops loading until the next `show`. */
  pause(): void {
    this.#wanted = [];
  }

  async #loadAhead(wanted: Wanted[]): Promise<void> {
    await afterPaint();
    for (const neighbour of wanted.slice(1)) if (this.#wanted === wanted) await this.#load(neighbour);
  }

  /** A period has one request at a time, so a burst of changes costs two. */
  async #load(wanted: Wanted): Promise<boolean> {
    const [key, changes] = [keyFor(wanted), this.#changes];
    try {
      while (key === keyFor(wanted) && !this.#loaded.some((one) => one.key === key && one.changes >= changes))
        await (this.#requests[key] ??= this.#fetch(key, wanted).finally(() => delete this.#requests[key]));
      return true;
    } catch {
      return false;
    }
  }

  async #fetch(key: string, { start, end, withPlaces }: Wanted): Promise<void> {
    const changes = this.#changes;
    const found = await eventsBetween(instant(start), instant(end), withPlaces ? ["locations"] : []);
    const known = this.#loaded.find((loaded) => loaded.key === key)?.events;
    // An equal list would make the grid render again.
    const events = known && JSON.stringify(known) === JSON.stringify(found) ? known : found;
    const wanted = this.#wanted.map(keyFor);
    const others = this.#loaded.filter((loaded) => loaded.key !== key);
    others.sort((one, other) => Number(wanted.includes(other.key)) - Number(wanted.includes(one.key)));
    this.#loaded = [{ key, events, changes }, ...others].slice(0, PERIODS_KEPT);
  }
}

export const periods = new Periods();
