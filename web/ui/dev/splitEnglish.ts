// Moves each English text from the catalogue into the modules that name its key, so that the first load has only the
// texts of its own screens, and no text needs a request of its own.
import type { Plugin } from "vite";
import { en } from "../src/text/en/index.ts";

const CATALOGUE = "/src/text/en/index.ts";
/** Modules of the page, but not the catalogues, which name every key. */
export const USES_TEXTS = /^\/src\/(?!text\/\w+\/).*\.(ts|svelte)$/;

/** The texts whose keys are strings in this code, or fit the start or end of one of its template literals. */
export function textsNamedIn(code: string): Partial<typeof en> {
  const found = (pattern: RegExp) => [...code.matchAll(pattern)].map(([, text]) => text);
  const whole = new Set(found(/["'`](\w+\.[\w.-]+)(?=["'`])/g));
  const [starts, ends] = [found(/`(\w+\.[\w.-]*)\$\{/g), found(/\}([A-Z.][\w.-]+)`/g)];
  const isNamed = (key: string) =>
    whole.has(key) || starts.some((start) => key.startsWith(start)) || ends.some((end) => key.endsWith(end));
  return Object.fromEntries(Object.entries(en).filter(([key]) => isNamed(key)));
}

export const splitEnglish: Plugin = {
  name: "split-english",
  apply: "build",
  enforce: "post",
  transform(code, id) {
    const path = id.replace(this.environment.config.root, "");
    if (path === CATALOGUE) return { code: "export const en = {};", map: null };
    const texts = USES_TEXTS.test(path) ? textsNamedIn(code) : {};
    if (Object.keys(texts).length === 0) return null;
    const added = `import { en as __en } from "${CATALOGUE}"; Object.assign(__en, ${JSON.stringify(texts)});`;
    return { code: added + code, map: null };
  },
};
