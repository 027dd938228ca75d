import { expect, test } from "vitest";
import { unflow } from "../mail/flowed";
import { isForward, structure } from "./blocks";

const folded = (text: string) => structure(text, true)[1].map((block) => block.text);
const fixed = (text: string) =>
  structure(text, true)[0].flatMap((block) => (block.isFixed ? block.text : []));

test.each([
  "On Monday Ann wrote:",
  "Le 4 mai 2026 à 10:00, Ann a écrit :",
  "El 4/5/26 a las 10:00, Ann escribió:",
  "2026年5月4日(月) 10:00 Ann <ann@example.org>:",
  "On Mon, May 4, 2026 at 10:00 AM Ann Archer <ann@example.org>\nwrote:",
])("a closing quote folds with %j", (line) => {
  expect(folded(`Yes.\r\n${line}\n\n> Really?\n> > No.\n\n-- \nBen`)).toEqual([line, "Really?", "No."]);
});

test("Outlook's quote folds from its header on", () => {
  const quote = "-----Original Message-----\nFrom: Ann\nSent: Monday\n\nReally?";
  expect(folded(`Yes.\n\n${quote}`)).toEqual([quote]);
});

test.each([
  "Hi\n> Really?\nYes.",
  "Ann wrote:\n> Really?",
  "Hi\n>From here on",
  "Run this:\n\n> npm test",
  "Changed:\n1a2\n> root",
])("nothing folds in %j", (text) => expect(folded(text)).toEqual([]));

test("only the last quote of an interleaved reply folds, and none of a forward", () => {
  expect(folded("> One?\nYes.\n> Bye")).toEqual(["Bye"]);
  expect(structure("See\n> this", false)[1]).toEqual([]);
  expect(["[list] Fwd: a", "TR : a", "Re: Fwd: a", null].map(isForward)).toEqual([true, true, false, false]);
});

test("tables and patches have a fixed width, and prose does not", () => {
  const table = "Disk   Size\nvda    252G";
  expect(fixed(`Hello.  Two spaces.\nAnd.  Again.\n\n${table}\n\nBye`)).toEqual([table]);
  expect(fixed("> @@ -1 +1 @@\n> -a\n> +b\nWhy?")).toEqual(["@@ -1 +1 @@\n-a\n+b"]);
});

test.each([
  ["", "a \nb", "a \nb"],
  ["; format=flowed", "a \r\nb\n From\n >c", "a b\nFrom\n >c"],
  [';\r\n Format="Flowed"; DelSp=Yes', "wo \nrd  \nnext", "word next"],
  ["; format=flowed", ">> a \n>> b \n> c \nd \n-- \ne", ">> a b \n> c \nd \n-- \ne"],
])("text/plain%j joins %j", (parameters, text, joined) => {
  expect(unflow(text, { "header:Content-Type": ` text/plain${parameters}` })).toBe(joined);
});
