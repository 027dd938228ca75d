// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { htmlToText, quoteText, textToHtml } from "./text";

function text(html: string): string {
  const root = document.createElement("div");
  root.innerHTML = html;
  return htmlToText(root);
}

test("quotes get one sign each level and lose the signature", () => {
  expect(quoteText("Hello\r\n\r\n> before\r\n-- \r\nBob")).toBe("> Hello\n>\n>> before");
});

test("text survives the way through HTML", () => {
  for (const sample of ["one", "one\n\ntwo", "  indented\n<b>&amp;", "a   b", "a\n b\n    c"])
    expect(text(textToHtml(sample))).toBe(sample);
  expect(text(textToHtml("a\n\tb"))).toBe("a\n    b");
});

test("blocks, lists and quotes become lines", () => {
  expect(
    text("<div>Hi <b>Ann</b>,</div><div><br></div><div>see:</div><ul><li>one</li><li>two</li></ul>"),
  ).toBe("Hi Ann,\n\nsee:\n* one\n* two");
  expect(text("<div>yes</div><blockquote><div>really?</div><blockquote>no</blockquote></blockquote>")).toBe(
    "yes\n> really?\n>> no",
  );
  expect(text("<ol><li>a</li><li>b</li></ol>")).toBe("1. a\n2. b");
  expect(text("<ul><li> <p>a</p></li><li>b<p>c</p></li></ul>")).toBe("* a\n* b\nc");
});

test("links say where they lead, once", () => {
  expect(text('<a href="https://a.org/x">this page</a>')).toBe("this page <https://a.org/x>");
  expect(text('<a href="https://a.org/">https://a.org</a>')).toBe("https://a.org");
  expect(text('<a href="javascript:alert(1)">x</a>')).toBe("x");
});
