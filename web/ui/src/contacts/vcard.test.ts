import { expect, test } from "vitest";
import { add, cut, NOTHING } from "./vcard";

const bytes = (text: string) => new TextEncoder().encode(text);
const texts = (parts: Uint8Array[]) => parts.map((part) => new TextDecoder().decode(part));
const card = (name: string) => `BEGIN:VCARD\nFN:${name}\nend:vcard`;

test("a file is cut behind cards", () => {
  const file = [card("a"), card("b"), card("c".repeat(60)), card("d")].join("\n");
  const parts = texts(cut(bytes(file), 70));
  expect(parts.join("")).toBe(file);
  expect(parts.map((part) => part.match(/end:vcard/g)?.length)).toEqual([2, 1, 1]);
  expect(texts(cut(bytes("x".repeat(100)), 70))).toEqual(["x".repeat(100)]);
  expect(cut(bytes(""))).toEqual([]);
});

test("numbers of cards count in the whole file", () => {
  const failed = [{ card: 2, name: "", error: "empty" }];
  const incomplete = [{ card: 1, name: "Bo", dropped: ["PHOTO"] }];
  const part = { ...NOTHING, cards: 3, created: 1, known: 1, failed, incomplete };
  expect(add(part, part)).toMatchObject({
    cards: 6,
    created: 2,
    known: 2,
    failed: [{ card: 2 }, { card: 5, error: "empty" }],
    incomplete: [{ card: 1 }, { card: 4, name: "Bo" }],
  });
});
