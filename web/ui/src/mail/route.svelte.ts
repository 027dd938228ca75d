// What the address of the page names, in its hash: the node knows only `/`.
import type { Id } from "../jmap/types";

export type Route =
  | { kind: "folder"; folder: string; emailId?: Id }
  | { kind: "search"; text: string; emailId?: Id }
  | { kind: "contacts"; cardId?: Id; isEdited?: boolean }
  | { kind: "calendar"; view?: string; date?: string; text?: string }
  | { kind: "scheduled" }
  | { kind: "settings"; section: string };

/** The id of a card that does not exist yet. */
export const NEW_CARD = "new";

/** `#/mail/inbox/M12`, `#/search/from%3Aann/M12`, `#/contacts/C7/edit`, `#/calendar/week/2027-01-04`. */
export function parseRoute(hash: string): Route {
  const [, kind, name = "", emailId] = hash.split("/").map(decode);
  if (kind === "search" && name) return { kind, text: name, emailId: emailId || undefined };
  if (kind === "scheduled") return { kind };
  if (kind === "settings") return { kind, section: name };
  if (kind === "calendar")
    return name === "search" ? { kind, text: emailId } : { kind, view: name || undefined, date: emailId };
  if (kind === "contacts") return { kind, cardId: name || undefined, isEdited: emailId === "edit" };
  return { kind: "folder", folder: (kind === "mail" && name) || "inbox", emailId: emailId || undefined };
}

export function formatRoute(route: Route): string {
  if (route.kind === "contacts") {
    const { cardId, isEdited } = route;
    return ["#/contacts", ...(cardId ? [cardId] : []), ...(cardId && isEdited ? ["edit"] : [])].join("/");
  }
  if (route.kind === "calendar") {
    const parts = route.text ? ["search", encodeURIComponent(route.text)] : [route.view, route.date];
    return ["#/calendar", ...parts].filter(Boolean).join("/");
  }
  if (route.kind === "scheduled") return "#/scheduled";
  const parts = {
    folder: () => ["mail", (route as { folder: string }).folder],
    search: () => ["search", (route as { text: string }).text],
    settings: () => ["settings", (route as { section: string }).section],
  }[route.kind]();
  if (route.kind !== "settings" && route.emailId) parts.push(route.emailId);
  return `#/${parts.map(encodeURIComponent).join("/")}`;
}

function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** Whether a list of mail is shown. */
export const isMail = (route: Route): route is Extract<Route, { emailId?: Id }> =>
  route.kind === "folder" || route.kind === "search";

const current = $state({ route: parseRoute(location.hash) });
addEventListener("hashchange", () => (current.route = parseRoute(location.hash)));

export const route = () => current.route;

/** Goes to another address; `replace` keeps it out of the browser's history. */
export function go(next: Route, replace = false): void {
  history[replace ? "replaceState" : "pushState"](null, "", formatRoute(next));
  current.route = next;
}

/** The same list with another message open, or with none. */
export function openEmail(emailId: Id | undefined, replace = false): void {
  const { route } = current;
  if (isMail(route)) go({ ...route, emailId }, replace);
}
