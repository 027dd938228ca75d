import { expect, test } from "vitest";
import { methodsOf } from "./methods";

const ONE_CLICK = "List-Unsubscribe=One-Click";
const summary = (urls: string[], post: string | null) =>
  methodsOf(urls, post).map(({ kind, target }) => `${kind} ${target}`);

test("one click needs its header and HTTPS, and the real host is named", () => {
  const urls = ["MAILTO:a@b.test,c@b.test", "https://bank.test@list.test/u"];
  expect(summary(urls, ONE_CLICK)).toEqual(["post list.test", "mail a@b.test", "link list.test"]);
  expect(summary(urls, null)).toEqual(["mail a@b.test", "link list.test"]);
  expect(summary(["http://list.test/"], ONE_CLICK)).toEqual(["link list.test"]);
  expect(summary(["javascript:alert(1)", "https://", "mailto:"], ONE_CLICK)).toEqual([]);
});
