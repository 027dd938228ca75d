// The view and the day that the address names.
import { formatRoute, go, route } from "../mail/route.svelte";
import { isDay, VIEWS, type View } from "./days";
import type { Day } from "./types";
import { today } from "./zone";

const VIEW_KEY = "calendar-view";
const viewOf = (name: string | null | undefined) => VIEWS.find((view) => view === name);

/** Without a view in the address, the one that was last chosen on this device. Reactive. */
export function shown(): { view: View; day: Day; text?: string } {
  const { view, date, text } = route() as { view?: string; date?: string; text?: string };
  const usual = matchMedia("(width < 760px)").matches ? "agenda" : "week";
  return {
    view: viewOf(view) ?? viewOf(localStorage.getItem(VIEW_KEY)) ?? usual,
    day: date && isDay(date) ? date : today(),
    text,
  };
}

export const linkTo = (view: View, date: Day): string => formatRoute({ kind: "calendar", view, date });

export const goTo = (date: Day, view = shown().view): void => go({ kind: "calendar", view, date });

export function chooseView(view: View): void {
  localStorage.setItem(VIEW_KEY, view);
  goTo(shown().day, view);
}
