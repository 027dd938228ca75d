// The calendars of all accounts in the session, kept current by push.
import { CALENDARS, jmap, type Id } from "../jmap/client";
import type { StateChanges } from "../jmap/events";
import type { Calendar, EventSummary } from "./types";

/** For calendars without a colour. */
const COLORS = ["#3e7bfa", "#2f9e44", "#e08600", "#9d5bd2", "#12a0a0", "#e255a1", "#e5484d"];

/** The accounts that have calendars, the own one first. */
export function calendarAccounts(): Id[] {
  const accounts = Object.entries(jmap.session.accounts);
  const ids = accounts.filter(([, account]) => CALENDARS in account.accountCapabilities).map(([id]) => id);
  return ids.sort((one, other) => Number(other === jmap.ownAccount) - Number(one === jmap.ownAccount));
}

/** Whether a push may concern `type`. An empty state means that the stream was interrupted. */
function concerns(changed: StateChanges, type: string): boolean {
  const isElsewhere = "Elsewhere" in changed && calendarAccounts().length > 1;
  return type in changed || "Session" in changed || changed.Mailbox === "" || isElsewhere;
}

/** Calls `listener` when events may have changed, until the returned function is called. */
export function onEventChanges(listener: () => void): () => void {
  return jmap.onChange((changed) => {
    if (concerns(changed, "CalendarEvent")) listener();
  });
}

class Calendars {
  /** Own ones first, then by account; within an account by `sortOrder` and name. */
  list: Calendar[] = $state.raw([]);
  phase: "loading" | "ready" | "failed" = $state("loading");
  /** Those whose events are shown. */
  readonly visible = $derived(this.list.filter((one) => one.isVisible && one.myRights.mayReadItems));
  readonly writable = $derived(this.list.filter((one) => one.myRights.mayWriteAll));
  #latest?: Promise<void>;

  /** Loads them on the first call, and again after a failure. Never rejects: see `phase`. */
  ready(): Promise<void> {
    return this.phase === "failed" ? this.reload() : (this.#latest ?? this.reload());
  }

  /** Call it after changing a calendar. Never rejects. */
  reload(): Promise<void> {
    const loading: Promise<void> = Promise.all(calendarAccounts().map(load)).then(
      (lists) => {
        if (this.#latest !== loading) return this.#latest;
        // An equal list would make the grid render again.
        if (JSON.stringify(lists.flat()) !== JSON.stringify(this.list)) this.list = lists.flat();
        this.phase = "ready";
      },
      () => {
        if (this.phase === "loading") this.phase = "failed";
      },
    );
    return (this.#latest = loading);
  }

  /** Shows a change before the node has confirmed it. */
  assume(calendar: Pick<Calendar, "accountId" | "id">, changed: Partial<Calendar>): void {
    this.list = this.list.map((one) => (keyOf(one) === keyOf(calendar) ? { ...one, ...changed } : one));
  }

  of(event: Pick<EventSummary, "accountId" | "calendarIds">): Calendar | undefined {
    return this.list.find(({ accountId, id }) => accountId === event.accountId && event.calendarIds[id]);
  }

  follow(changed: StateChanges): void {
    if (this.#latest && concerns(changed, "Calendar")) void this.reload();
  }
}

async function load(accountId: Id): Promise<Calendar[]> {
  const { list } = await jmap.call<{ list: Calendar[] }>("Calendar/get", { ids: null }, [CALENDARS], {
    account: accountId,
  });
  return list
    .map((calendar) => ({ ...calendar, accountId }))
    .sort((one, other) => one.sortOrder - other.sortOrder || one.name.localeCompare(other.name));
}

/** Identifies a calendar or an event among all accounts. */
export const keyOf = ({ accountId, id }: { accountId: Id; id: Id }): string => `${accountId} ${id}`;

/** Others write these values, and they become CSS: only names and hexadecimal colours pass, without their alpha. */
export function safeColor(color: string | null | undefined): string | undefined {
  const found = /^(?:(#[\da-f]{6})(?:[\da-f]{2})?|(#[\da-f]{3}|[a-z]{3,20}))$/i.exec(color ?? "");
  const value = found?.[1] ?? found?.[2];
  return value && CSS.supports("color", value) ? value : undefined;
}

/** A CSS colour. */
export function colorOf(calendar: Calendar | undefined): string {
  const position = calendars.list.findIndex((one) => calendar && keyOf(one) === keyOf(calendar));
  return safeColor(calendar?.color) ?? COLORS[Math.max(position, 0) % COLORS.length];
}

export const calendars = new Calendars();
jmap.onChange((changed) => calendars.follow(changed));
