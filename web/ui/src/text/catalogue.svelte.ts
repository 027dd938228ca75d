// The message catalogue. English is always there; other languages are loaded when they are chosen.
import { en } from "./en";

export type Key = keyof typeof en;
/** A text, or its forms by the plural category of the value `count`. */
export type Text = string | Partial<Record<Intl.LDMLPluralRule, string>>;
export type Catalogue = Partial<Record<Key, Text>>;
export type Values = Record<string, string | number>;

export const LANGUAGES = { en: "English", de: "Deutsch" } as const;
export type Language = keyof typeof LANGUAGES;

const catalogues: Record<Language, () => Promise<Catalogue>> = {
  en: async () => en,
  de: async () => (await import("./de")).de,
};

const current = $state<{ language: Language; texts: Catalogue }>({ language: "en", texts: en });

/** The text of `key` in the present language, with `{name}` replaced by values. Components render again when the language changes. */
export function t(key: Key, values: Values = {}): string {
  const text = current.texts[key] ?? en[key];
  return choose(text, values).replace(/\{(\w+)\}/g, (whole, name) => format(values[name] ?? whole));
}

export function language(): Language {
  return current.language;
}

export async function setLanguage(language: Language): Promise<void> {
  const texts = await catalogues[language]();
  Object.assign(current, { language, texts });
  document.documentElement.lang = language;
}

/** The user's own form of the present language, such as `en-GB`: it decides how dates are written. */
export function locale(): string {
  return navigator.languages.find((name) => name.startsWith(current.language)) ?? current.language;
}

/** The first language of the browser that the catalogue has. */
export function browserLanguage(): Language {
  const known = navigator.languages.map((name) => name.slice(0, 2)).find((name) => name in LANGUAGES);
  return (known ?? "en") as Language;
}

function choose(text: Text, values: Values): string {
  if (typeof text === "string") return text;
  const category = new Intl.PluralRules(current.language).select(Number(values.count ?? 0));
  return text[category] ?? text.other ?? "";
}

const format = (value: string | number) =>
  typeof value === "number" ? value.toLocaleString(locale()) : value;
