import { expect, test } from "vitest";
import { build } from "./paper";

const built = (name: string, attributes: Record<string, string>) =>
  (build([name, Object.entries(attributes), name === "img" ? [] : ["<b>"]]) as Element).outerHTML;

test("the printed copy is inert, whatever the frame describes", () => {
  for (const name of ["script", "iframe", "style", "form", "meta", "svg"])
    expect(built(name, { onclick: "x", href: "/x", name: "x", src: "/x.js" })).toBe("<span>&lt;b&gt;</span>");
  for (const src of ["https://a.example/x", "/inline/../logout"]) expect(built("img", { src })).toBe("<img>");
  expect(built("img", { src: "https://a.example/inline/A1.s2/B7" })).toBe('<img src="/inline/A1.s2/B7">');
});
