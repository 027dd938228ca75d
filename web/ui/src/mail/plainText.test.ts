import { expect, test } from "vitest";
import { links } from "./plainText";

const hrefs = (text: string) => links(text).flatMap(({ href }) => href ?? []);

test("links end before the punctuation of the sentence", () => {
  expect(hrefs("See https://a.example/x?y=1. (Or www.b.example/c_(d))!")).toEqual([
    "https://a.example/x?y=1",
    "https://www.b.example/c_(d)",
  ]);
});

test("links end where a sentence goes on without a space", () => {
  const linked = (text: string) => links(text).flatMap((piece) => (piece.href ? piece.text : []));
  for (const rest of ["。次の文", "、次", "）です", "」と", "，请看", "をご覧ください", "”"])
    expect(linked(`詳細はhttps://a.example/a${rest}`), rest).toEqual(["https://a.example/a"]);
  expect(linked("请看https://a.example谢谢 www.b.exampleとhttps://c.example")).toEqual([
    "https://a.example",
    "www.b.example",
    "https://c.example",
  ]);
  for (const url of ["https://a.example/wiki/JR東日本の駅・人々", "https://www.abc商店.example/"])
    expect(linked(url)).toEqual([url]);
});

test("addresses are links to the composer", () => {
  expect(hrefs("Write to ann.b+c@example.org, please")).toEqual(["mailto:ann.b+c@example.org"]);
});

test("only http, https and mailto", () => {
  expect(hrefs("javascript:alert(1) data:text/html,x file:///etc/passwd vbscript:x")).toEqual([]);
});

test("look-alike hosts are shown in ASCII", () => {
  expect(hrefs("https://аpple.com/")).toEqual(["https://xn--pple-43d.com/"]);
});

test("the pieces are the text, whatever it is", () => {
  const alphabet = [
    "https://",
    "www.",
    "@",
    "a.b",
    " ",
    "\n",
    "(",
    ")",
    ".",
    "<b>",
    '"',
    "\u202e",
    "é",
    ":",
    "//",
    "x",
  ];
  let seed = 7;
  const random = () => (seed = (seed * 48271) % 2147483647) / 2147483647;
  for (let round = 0; round < 2000; round++) {
    const text = Array.from({ length: 12 }, () => alphabet[Math.floor(random() * alphabet.length)]).join("");
    const found = links(text);
    expect(found.map((piece) => piece.text).join("")).toBe(text);
    for (const { href } of found) expect(href ?? "mailto:").toMatch(/^(https?:\/\/|mailto:)/);
  }
});
