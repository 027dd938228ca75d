import { expect, test } from "vitest";
import type { Email } from "../jmap/client";
import { emptyAlternative } from "../mail/alternatives";
import { both } from "./quote";

const footer = { partId: "3", type: "text/plain" };
const email = (...values: string[]) =>
  ({
    textBody: [{ partId: "1", type: "text/plain" }, footer],
    htmlBody: [{ partId: "2", type: "text/html" }, footer],
    bodyValues: Object.fromEntries([...values, "footer"].map((value, at) => [at + 1, { value }])),
  }) as Email;

test("an empty alternative gives way to the other", () => {
  const word = "<head><title>T</title><style>p{}</style></head><!-- a > b --><p>&nbsp;<br></p>";
  for (const html of ["", "<html><body></body></html>", word])
    expect(both(email("real", html)).html).toContain("real");
  expect(emptyAlternative(email(" \n", "<p>real</p>"))).toBe("text");
});

test("HTML with a picture or a sign is not empty", () => {
  for (const html of ['<img src="cid:a">', "<p>&lt;</p>", "<3"])
    expect(emptyAlternative(email("text", html))).toBeNull();
});
