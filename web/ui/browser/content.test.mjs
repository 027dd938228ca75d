// Every part can be read: attached messages, bounces, winmail.dat, signed mail, invitations, and the file viewer.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, afterEach, before, test } from "node:test";
import axe from "axe-core";
import { IS_FULL, LONG, start, until, untilEqual } from "./harness.mjs";

let world, page;
const errors = [];
before(async () => {
  world = await start();
  const context = await world.context();
  page = await world.open(context);
  page.on("pageerror", ({ message }) => errors.push(message));
  const session = await context.newCDPSession(page);
  await session.send("Emulation.setTimezoneOverride", { timezoneId: "America/New_York" });
});
afterEach(() => assert.deepEqual(errors.splice(0), []));
after(() => world?.stop());

const button = (name) => page.getByRole("button", { name, exact: true }).last();
const card = () => page.locator("article:not(.list-pane *)");
const shows = (text) => card().getByText(text).first().waitFor();
const hasFiles = (...names) =>
  untilEqual(() => page.locator("article li[data-blobs] bdi").allTextContents(), names);
const frame = () => page.frameLocator("article iframe");
const isLoaded = (image) =>
  until("the image is loaded", () => image.evaluate((it) => it.naturalWidth === 480));

async function read(name, edit = (message) => message) {
  await world.clear("Email");
  await card().first().waitFor({ state: "detached" });
  await world.imap([
    "INBOX",
    edit(readFileSync(new URL(`../../../tests/mail/${name}.eml`, import.meta.url), "utf8")),
  ]);
  const [{ ids }] = await world.ann(["Email/query", {}]);
  await page.goto(`${world.base}/#/mail/inbox/${ids[0]}`);
}

async function inspect(name) {
  if (process.env.MAILNODE_SCREENSHOTS)
    await page.screenshot({ path: `${process.env.MAILNODE_SCREENSHOTS}/${name}.png` });
  if (!IS_FULL) return;
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => globalThis.axe.run({ iframes: false }));
  assert.deepEqual(
    violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`),
    [],
  );
}

/** The text and the files of the reply or forward that the button makes. */
async function answer(kind) {
  await button(kind).click();
  if (kind === "Forward") await page.getByRole("combobox", { name: "To" }).fill("bob@example.org,");
  await button("Send").click();
  const { bodyValues, attachments } = await until("it is sent", async () => {
    const [, { list }] = await world.ann(
      ["Email/query", { filter: { from: "ann@example.org", notKeyword: "$draft" } }],
      [
        "Email/get",
        { "#ids": { resultOf: "0", name: "Email/query", path: "/ids" }, fetchHTMLBodyValues: true },
      ],
    );
    return list[0];
  });
  return {
    text: Object.values(bodyValues)[0].value,
    files: attachments.map(({ name, type }) => name || type).sort(),
  };
}

test("messages within messages open with their images and files", async () => {
  await read("nested-eml-as-octet-stream");
  await shows("The middle text.");
  await shows("Mia Chen <mia@partner.example>");
  await isLoaded(frame().getByAltText("Chart"));
  await hasFiles("contract.pdf", "copy.pdf");
  await inspect("nested");
});

test("a bounce says who did not get the mail, and why", LONG, async () => {
  await read("sendmail-bounce-and-delay");
  await shows(/omar@partner.example did not get the message.\s+This address does not exist/);
  await shows("mia@branch.example has not got the message yet");
  await shows("Our offer");
  await hasFiles();
  await inspect("bounce");
  await read("exim-bounce");
  await shows("The mailbox is full.");
});

test("winmail.dat is shown and forwarded as its content", async () => {
  const name = "Quartalsübersicht für das Büro.pdf";
  await read("outlook-winmail");
  await isLoaded(frame().getByAltText("Chart"));
  await shows("Café Да");
  await hasFiles("message.rtf", name);
  await inspect("winmail");
  const { text, files } = await answer("Forward");
  assert.match(text, /<b>final<\/b>/);
  assert.deepEqual(files, [name, "image001.png", "message/rfc822"]);
});

test("signed mail shows its text, claims no trust and is quoted", async () => {
  for (const [name, format, ...files] of [
    ["gpg-mime-signed", "OpenPGP"],
    ["gpg-inline-signed", "OpenPGP"],
    ["openssl-smime-opaque", "S/MIME", "contract.pdf"],
  ]) {
    await read(name);
    await shows(`This message has an ${format} signature. It was not checked`);
    await shows(/^The contract is ready/);
    await hasFiles(...files);
  }
  await inspect("signed");
  assert.match((await answer("Reply")).text, /The contract is ready/);
});

test("encrypted and damaged mail says what it is", LONG, async () => {
  await read("openssl-smime-encrypted");
  await shows("This message is encrypted with S/MIME.");
  await hasFiles("smime.p7m");
  await read("gpg-inline-encrypted");
  await shows("This message is encrypted with OpenPGP.");
  await read("openssl-smime-opaque", (message) => message.slice(0, 900));
  await shows("smime.p7m could not be unpacked");
});

test("an invitation is in the reader's time, or says that it is not", LONG, async () => {
  await read("outlook-invitation");
  await shows(/\b0?4:00\s*–\s*0?5:00/);
  await read("outlook-invitation", (message) => message.replaceAll(/TZID=".*"/g, "TZID=Head office"));
  await shows("The time zone “Head office” is unknown");
  await shows(/10:00\s*–\s*11:00/);
  await inspect("invitation");
});

async function viewerCloses() {
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

test("Back closes the viewer, and leaves the message only after that", LONG, async () => {
  await read("scanner-files-as-octet-stream");
  const url = page.url();
  for (const close of [() => page.goBack(), () => page.keyboard.press("Escape")]) {
    await card().getByTitle("chart.png").click();
    await page.getByRole("dialog").waitFor();
    await close();
    await viewerCloses();
    assert.equal(page.url(), url);
  }
  await page.goBack();
  await until("the message is left", () => page.url() !== url);
});

test("a phone shows a PDF and a picture that came as octet-stream", async () => {
  await page.setViewportSize({ width: 390, height: 844 });
  await read("scanner-files-as-octet-stream");
  await card().getByTitle("invoice.PDF").click();
  const sheet = page.getByRole("group", { name: "Page 1 of 2" });
  await sheet.getByText("Invoice 2026-117").waitFor();
  const hasInk = (canvas) =>
    canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data.includes(0);
  assert.ok(await sheet.locator("canvas").evaluate(hasInk));
  assert.ok((await sheet.boundingBox()).width <= 390);
  await inspect("pdf");
  await button("Zoom in").click();
  assert.ok((await sheet.boundingBox()).width > 390);
  await button("Next file").click();
  await isLoaded(page.getByRole("dialog").getByAltText("chart.png"));
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await viewerCloses();
  await read("scanner-files-as-octet-stream", (message) => message.replaceAll("chart.png", "chart.pdf"));
  await card().getByTitle("chart.pdf").click();
  await shows("This file cannot be shown here.");
  await page.keyboard.press("Escape");
  await viewerCloses();
  await shows("Two documents are attached.");
});
