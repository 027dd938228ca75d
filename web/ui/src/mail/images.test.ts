import { expect, test, vi } from "vitest";
import type { Mailbox } from "../jmap/client";
import { preferences } from "../ui/preferences.svelte";
import type { FullEmail } from "./conversation.svelte";
import { mayShowImages } from "./images";
import { mailboxes } from "./mailboxes.svelte";

vi.mock("./verdict", () => ({ readVerdict: async ({ blobId }: FullEmail) => ({ kind: blobId }) }));

async function isShown(verdict: string, more: Partial<FullEmail> = {}) {
  const from = [{ name: null, email: "news@shop.example" }];
  const email = { id: "E", blobId: verdict, from, mailboxIds: { I: true }, keywords: {}, ...more };
  mayShowImages(email as FullEmail);
  await Promise.resolve();
  return mayShowImages(email as FullEmail);
}

test("the setting shows the images of verified mail outside Junk, and of no other", async () => {
  mailboxes.all = [{ id: "J", role: "junk" } as Mailbox];
  expect(await isShown("verified")).toBe(false);
  preferences.verifiedImages = true;
  expect(await isShown("verified")).toBe(true);
  for (const verdict of ["open", "forged", "unknown"]) expect(await isShown(verdict), verdict).toBe(false);
  expect(await isShown("verified", { mailboxIds: { I: true, J: true } })).toBe(false);
  expect(await isShown("verified", { keywords: { $junk: true } })).toBe(false);
  expect(await isShown("verified", { id: "verified" })).toBe(false);
});
