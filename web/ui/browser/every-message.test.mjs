// Each test message at both widths and in both themes: every leaf part is shown or offered, nothing is cut off or
// overlaps, and a forward carries every part. `MAILNODE_SCREENSHOTS=DIR` saves a picture of each view.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { IS_FULL, start, until, untilEqual } from "./harness.mjs";
import {
  DESKTOP,
  emails,
  layoutFaults,
  loadedFrames,
  MESSAGES,
  openMessage,
  PHONE,
  unpacked,
} from "./messages.mjs";

const NAMES = IS_FULL ? [...MESSAGES.keys()] : ["template-fixed-width", "shop-invoice-table"];
const VIEWS = [
  [DESKTOP, "light"],
  [PHONE, "light"],
  [PHONE, "dark"],
  [DESKTOP, "dark"],
];

let world, page;
before(async () => {
  world = await start();
  page = await world.open(await world.context());
});
after(() => world?.stop());

const isBodyText = (email, { partId, type }) =>
  type.startsWith("text/") && [...email.textBody, ...email.htmlBody].some((part) => part.partId === partId);
const filesOf = (email) => email.leaves.filter((part) => !isBodyText(email, part));

/** The reader shows a notice in its place. */
const ARMOUR = /-----BEGIN PGP (SIGNED MESSAGE-----\s+Hash: .*|[^]*?-----END PGP .*)/g;

/** The text of the richest alternative. */
function textOf({ htmlBody, bodyValues }) {
  const markup = /<!--[^]*?-->|<(style|title|script)\b[^]*?<\/\1>|<[^>]*>|&#?\w+;/gi;
  const texts = htmlBody.map(({ partId, type }) => {
    const text = bodyValues[partId]?.value ?? "";
    return type === "text/html" ? text.replace(markup, " ") : text;
  });
  return texts.join(" ").replace(ARMOUR, "");
}

const missingWords = (email, text) =>
  (textOf(email).match(/\p{L}+/gu) ?? []).filter((word) => !text.includes(word));

/** Runs in the browser. */
function contentOf(root) {
  const offers = [...root.querySelectorAll("a[href], img[src], [data-blobs]")].filter(
    (element) => element.checkVisibility() && element.naturalWidth !== 0,
  );
  return {
    text: [...root.querySelectorAll(":scope > :not(script)")].map((child) => child.textContent).join(" "),
    blobs: offers.flatMap((element) => (element.dataset.blobs ?? element.href ?? element.src).split(/[/? ]/)),
  };
}

async function faults(email, theme) {
  const frames = await loadedFrames(page, theme === "dark");
  const roots = [
    page.locator("[data-reader] article").first(),
    ...frames.map((frame) => frame.locator("body")),
  ];
  await roots[0]
    .getByLabel("Show quoted text")
    .evaluateAll((buttons) => buttons.forEach((button) => button.click()));
  const inAll = (read) => Promise.all(roots.map((root) => root.evaluate(read)));
  const contents = await inAll(contentOf);
  const absent = filesOf(email).filter(({ blobId }) => !contents.some(({ blobs }) => blobs.includes(blobId)));
  return [
    ...absent.map(({ type, name }) => `not offered: ${type} ${name}`),
    ...missingWords(email, contents.map(({ text }) => text).join(" ")).map((word) => `not shown: ${word}`),
    ...(await inAll(layoutFaults)).flat(),
  ];
}

async function assertForwarded(original) {
  const email = await unpacked(world, original);
  const button = (name) => page.getByRole("button", { name, exact: true }).last();
  await button("Forward").click();
  await page.getByRole("combobox", { name: "To" }).fill("bob@example.org,");
  await button("Send").click();
  const [{ ids }] = await world.ann(["Mailbox/query", { filter: { role: "sent" } }]);
  const sent = await until("it is sent", async () => (await emails(world, { inMailbox: ids[0] }))[0]);
  await button("Close").click();
  if (sent.leaves.some(({ type, size }) => type === "message/rfc822" && size === original.size)) return;
  const isCarried = (part) => sent.leaves.some(({ type, size }) => type === part.type && size === part.size);
  assert.deepEqual(
    [...filesOf(email).filter((part) => !isCarried(part)), ...missingWords(email, textOf(sent))],
    [],
  );
}

for (const name of NAMES) {
  test(`${name} is shown and forwarded whole`, async () => {
    await page.emulateMedia({ colorScheme: "light" });
    const email = await openMessage(world, page, MESSAGES.get(name));
    for (const [viewport, theme] of VIEWS) {
      await page.setViewportSize(viewport);
      await page.emulateMedia({ colorScheme: theme });
      await page.locator(`html[data-theme=${theme}]`).waitFor();
      await untilEqual(() => faults(email, theme), []);
      const folder = process.env.MAILNODE_SCREENSHOTS;
      if (folder) await page.screenshot({ path: `${folder}/${name}-${viewport.width}-${theme}.png` });
    }
    await assertForwarded(email);
  });
}
