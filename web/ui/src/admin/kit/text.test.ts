import { expect, test } from "vitest";

const modules = import.meta.glob<Record<string, { table?: object }>>("../*/text.ts", { eager: true });

test("both languages have the same values in every text of the console", () => {
  const values = (text: unknown) => [...new Set(JSON.stringify(text).match(/\{\w+\}/g))].sort();
  const entries = Object.values(modules)
    .flatMap(Object.values)
    .flatMap(({ table }) => Object.entries<unknown[]>(table ?? {}));
  expect(entries.length).toBeGreaterThan(100);
  for (const [key, [en, de]] of entries) expect([key, values(de)]).toEqual([key, values(en)]);
});
