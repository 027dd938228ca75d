import { expect, test } from "vitest";
import { reasonOf } from "./bounce";

test.each([
  ["5.1.1", "", "address"],
  ["5.3.0", "553 5.3.0 <a@x.test>... Unknown E-Mail Address", "address"],
  [
    "5.1.10",
    "550 5.1.10 RESOLVER.ADR.RecipientNotFound; Recipient a@x.test not found by SMTP address lookup",
    "address",
  ],
  ["5.1.10", "Domain x.test does not accept mail (nullMX)", "domain"],
  ["5.4.1", "550 5.4.1 Recipient address rejected: Access denied.", "policy"],
  ["5.0.0", "host 5.1.1.7 said: 552 5.2.2 no", "full"],
  ["", "552 Message size exceeds fixed limit", "size"],
  ["5.7.26", "550-5.7.26 This mail has been blocked", "sender"],
  ["5.0.0", "550 Sender address rejected: User unknown", "sender"],
  ["5.7.1", "554 Client host blocked using list.example", "spam"],
  ["4.4.1", "connect to mx.x.test: Connection timed out", "network"],
  ["4.0.0", "451 later", "expired"],
  ["5.0.0", "host spam.x.test said: 550 <virus@x.test> no", null],
])("%s %s", (status, diagnostic, reason) => {
  const recipient = { email: "a@x.test", original: "", status, diagnostic };
  expect(reasonOf({ ...recipient, action: "failed" })).toBe(reason);
  expect(reasonOf({ ...recipient, action: "delivered" })).toBeNull();
});
