import { expect, test } from "vitest";
import { parseMailto } from "./mailto";
import { firstTimeRecipients, mentionsAttachment } from "./warnings";

test("an announced attachment is noticed in every language", () => {
  for (const text of [
    "I have attached the plan",
    "see the attachment",
    "Anbei die Rechnung",
    "Der Plan ist angehängt.",
    "im Anhang",
    "Veuillez trouver ci-joint le devis",
    "Voir la pièce jointe",
    "Te adjunto la factura",
    "In allegato il contratto",
    "Segue em anexo",
    "Zie de bijlage",
    "資料を添付します",
  ]) {
    expect(mentionsAttachment("", text)).toBe(true);
  }
  for (const text of [
    "Lunch at noon?",
    "> the attachment",
    "Ich hänge an dir",
    "A joint allegation",
    "Je me joins à vous",
  ])
    expect(mentionsAttachment("", text)).toBe(false);
});

test("without sent mail no recipient is reported as new", () => {
  const people = [{ name: null, email: "New@b" }];
  expect(firstTimeRecipients(people, new Set())).toEqual([]);
  expect(firstTimeRecipients(people, new Set(["old@b"]))).toEqual(people);
  expect(firstTimeRecipients(people, new Set(["new@b"]))).toEqual([]);
});

test("mailto links give recipients, subject and text, and nothing else", () => {
  const found = parseMailto(
    "mailto:a@x,b%40x?cc=c@x&subject=Hi%0D%0ABcc:%20evil@x&body=1%0D%0A2&attach=/etc/passwd",
  );
  expect(found.to.map((each) => each.email)).toEqual(["a@x", "b@x"]);
  expect(found).toMatchObject({ cc: [{ email: "c@x" }], bcc: [], subject: "Hi Bcc: evil@x", body: "1\n2" });
  expect(parseMailto("mailto:a@x?subject=100%").subject).toBe("100%");
});
