import { expect, test } from "vitest";
import { textsNamedIn, USES_TEXTS } from "../../dev/splitEnglish";
import { en } from "./en";

const sources = import.meta.glob<string>(["/src/**/*.{ts,svelte}", "!**/*.test.ts"], {
  query: "?raw",
  import: "default",
  eager: true,
});

test("a module gets the texts that it names, and no others", () => {
  expect(textsNamedIn('t(a ? "compose.send" : "no.such")')).toEqual({ "compose.send": "Send" });
  expect(textsNamedIn("t(`folder.${role}`)")).toHaveProperty(["folder.inbox"]);
  expect(textsNamedIn("t(`${key}Hint`)")).toHaveProperty(["settings.shortcutsHint"]);
});

test("every English text is named by a module, since the build drops the others", () => {
  const code = Object.entries(sources).flatMap(([path, text]) => (USES_TEXTS.test(path) ? text : []));
  const named = textsNamedIn(code.join("\n"));
  expect(Object.keys(en).filter((key) => !(key in named))).toEqual([]);
});
