// What the user chose for the page. The node keeps it for all browsers of the account, localStorage for the first moment.
import { request } from "../jmap/transport";
import { browserLanguage, type Language, setLanguage } from "../text";

export interface Preferences {
  theme: "system" | "light" | "dark";
  contrast: "system" | "normal" | "high";
  density: "comfortable" | "compact";
  language: Language | "system";
  /** Lists show conversations instead of single messages. */
  conversations: boolean;
  shortcuts: boolean;
  notifications: boolean;
  /** New messages have no formatting. */
  plainText: boolean;
  /** Senders whose remote images are always shown. */
  imagesFrom: string[];
  /** The id of the latest access by an administrator that the user has seen. */
  seenOpening?: string;
}

const DEFAULTS: Preferences = {
  theme: "system",
  contrast: "system",
  density: "comfortable",
  language: "system",
  conversations: true,
  shortcuts: true,
  notifications: false,
  plainText: false,
  imagesFrom: [],
};
const KEY = "preferences";
const dark = matchMedia("(prefers-color-scheme: dark)");
const highContrast = matchMedia("(prefers-contrast: more)");

/** Read it anywhere; change it by `setPreferences`. */
export const preferences: Preferences = $state({ ...DEFAULTS, ...stored() });
const scheme = $state({ dark: false });
/** Ends the request before, which must not arrive after the next one. */
let saving: AbortController | undefined;

/** Whether the page is dark now, by choice or by the system. */
export const isDark = () => scheme.dark;

/** Applies what this browser remembers. */
export async function startPreferences(): Promise<void> {
  dark.addEventListener("change", apply);
  highContrast.addEventListener("change", apply);
  await apply();
}

/** Takes over what the account has; without an answer, this browser's stay. */
export async function loadPreferences(): Promise<void> {
  const response = await ask({});
  if (!response?.ok) return;
  Object.assign(preferences, await response.json().catch(() => ({})));
  remember();
  await apply();
}

export async function setPreferences(changed: Partial<Preferences>): Promise<void> {
  Object.assign(preferences, changed);
  remember();
  await apply();
  saving?.abort();
  saving = new AbortController();
  const headers = { "Content-Type": "application/json" };
  await ask({ method: "PUT", headers, body: JSON.stringify(preferences) }, saving.signal);
}

/** Repeated until a node answers; `null` when none does. */
function ask(init: RequestInit, signal?: AbortSignal): Promise<Response | null> {
  return request("/account/preferences", init, { repeatable: true, signal }).catch(() => null);
}

async function apply(): Promise<void> {
  const root = document.documentElement.dataset;
  scheme.dark = preferences.theme === "dark" || (preferences.theme === "system" && dark.matches);
  const isHigh =
    preferences.contrast === "high" || (preferences.contrast === "system" && highContrast.matches);
  root.theme = scheme.dark ? "dark" : "light";
  root.contrast = isHigh ? "high" : "normal";
  root.density = preferences.density;
  await setLanguage(preferences.language === "system" ? browserLanguage() : preferences.language);
}

function remember(): void {
  localStorage.setItem(KEY, JSON.stringify(preferences));
}

function stored(): Partial<Preferences> {
  try {
    return JSON.parse(localStorage.getItem(KEY) ?? "{}");
  } catch {
    return {};
  }
}
