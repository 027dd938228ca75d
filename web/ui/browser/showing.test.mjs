// A message looks as its sender meant: templates, dark colours, plain text, quotes, and on paper.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, before, test } from "node:test";
import axe from "axe-core";
import { IS_FULL, LONG, start, until, untilEqual } from "./harness.mjs";
import { DESKTOP, loadedFrames, MESSAGES, openMessage } from "./messages.mjs";

let world, page;
before(async () => {
  world = await start();
  page = await world.open(await world.context());
  await page.setViewportSize(DESKTOP);
});
after(() => world?.stop());

/** Returns the frame of the message, if it has one. */
async function open(message, colorScheme = "light") {
  await page.emulateMedia({ colorScheme });
  await openMessage(world, page, message);
  return (await loadedFrames(page, colorScheme === "dark"))[0];
}
async function choose(name) {
  await page.locator("[data-reader] article").getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("menuitem", { name, exact: true }).click();
}
const html = (body) => `Subject: Letter\r\nContent-Type: text/html; charset=utf-8\r\n\r\n${body}`;
const styleOf = (locator, name) => locator.evaluate((element, name) => getComputedStyle(element)[name], name);

test("a template keeps its hidden text, the size of blocked images, and its pictures in the dark", async () => {
  const frame = await open(MESSAGES.get("template-fixed-width"), "dark");
  assert.equal(await styleOf(frame.getByText("Preview for the list"), "overflow"), "hidden");
  assert.equal(await styleOf(frame.getByText("Second preview"), "visibility"), "hidden");
  const sizes = await frame.evaluate(() =>
    [...document.images].map((it) => `${it.offsetWidth}x${it.offsetHeight}`),
  );
  assert.deepEqual(sizes, ["120x40", "600x200", "300x100", "300x100"]);
  for (const element of [frame.locator("html"), frame.getByAltText("Sky")])
    assert.equal(await styleOf(element, "filter"), "none");
  assert.equal(await styleOf(frame.getByAltText("Logo"), "backgroundColor"), "rgb(255, 255, 255)");
  assert.equal(await styleOf(frame.locator("table"), "backgroundColor"), "rgb(27, 32, 40)");
  assert.match(await styleOf(frame.locator("h1"), "color"), /^rgb\(2\d\d, 2\d\d, 2\d\d/);
  await choose("Show original colours");
  const [light] = await loadedFrames(page);
  assert.equal(await styleOf(light.locator("h1"), "color"), "rgb(17, 17, 17)");
});

test("a narrowed picture keeps its proportions", LONG, async () => {
  const frame = await open(html('<img src="cid:a" width=1920 height=960 style="width:20in;height:10in">'));
  const { width, height } = await frame.locator("img").boundingBox();
  assert.equal((width / height).toFixed(1), "2.0");
});

test("an invitation that comes twice is one file", LONG, async () => {
  await open(MESSAGES.get("calendar-invitation"));
  await untilEqual(() => page.locator("[data-reader] article li bdi").allTextContents(), ["invite.ics"]);
});

test("a message can hide neither the warning of a link nor one of its parts", async () => {
  const link = '<a href="https://evil.example/">bank.example</a>';
  const hostile = `<div style="width:90px;overflow:hidden!important;white-space:nowrap">${link}</div>
    <style>span, [alt^=Sky] { visibility: hidden !important } [alt^=Logo] { margin-top: -90px; display: block }
    td { overflow: hidden }</style>`;
  const frame = await open(
    String(MESSAGES.get("template-fixed-width")).replace("<!doctype html>", hostile.replaceAll("=", "=3D")),
  );
  const isOnTop = await frame.getByText("[evil.example]").evaluate((warning) => {
    const { right, top } = warning.getBoundingClientRect();
    return document.elementFromPoint(right - 5, top + 5) === warning;
  });
  assert.ok(isOnTop);
  await untilEqual(
    () => page.locator("[data-reader] article li bdi").allTextContents(),
    ["logo.png", "sky.png"],
  );
});

test("plain text is joined, has a direction for each paragraph, and keeps its columns", async () => {
  await open(MESSAGES.get("flowed-two-directions") + "\r\n> Which train?\r\n");
  const text = page.locator("[data-reader] article .text");
  assert.equal(await text.getByRole("link").getAttribute("href"), "https://wiki.example/trips/haifa");
  const prose = text.getByText("תודה");
  const [letter, mark] = await prose.evaluate((paragraph) => {
    const node = [...paragraph.childNodes].find(({ data }) => data?.endsWith("!"));
    return ["א", "!"].map((character) => {
      const range = new Range();
      range.setStart(node, node.data.lastIndexOf(character));
      range.setEnd(node, range.startOffset + 1);
      return range.getBoundingClientRect().left;
    });
  });
  assert.ok(mark < letter);
  assert.match(await styleOf(text.getByText("Leaves"), "fontFamily"), /monospace/);
  assert.doesNotMatch(await styleOf(prose, "fontFamily"), /monospace/);
  await choose("Show in fixed-width font");
  assert.match(await styleOf(prose, "fontFamily"), /monospace/);
  assert.equal(await text.getByText("Which train?").count(), 0);
  await text.getByLabel("Show quoted text").click();
  await text.getByText("Which train?").waitFor();
  await page.evaluate(axe.source);
  assert.deepEqual(
    await page.evaluate(
      async () => (await window.axe.run("[data-reader] article", { preload: false })).violations,
    ),
    [],
  );
});

test("paragraphs of HTML have their own direction, and the page says when there is more", LONG, async () => {
  const part = `--b\r\n${html("<p>Hello</p><p>مرحبا!</p>")}\r\n`;
  const frame = await open(`Content-Type: multipart/mixed; boundary=b\r\n\r\n${part.repeat(101)}--b--\r\n`);
  assert.equal(await styleOf(frame.locator("p").nth(0), "direction"), "ltr");
  assert.equal(await styleOf(frame.locator("p").nth(1), "direction"), "rtl");
  await page.getByText("This long message is shortened").waitFor();
});

test("a closing quote is folded with its introduction", LONG, async () => {
  const own = ["gmail-reply", "iphone-reply", "thunderbird-html-reply", "outlook-web-reply"];
  const shared = [...MESSAGES.keys()].filter(
    (name) => IS_FULL && /talon-(html|android|gmail|outlook)/.test(name),
  );
  const outlook = String(MESSAGES.get("outlook-forward")).replace("FW:", "RE:");
  const quoted = /wrote:|написал:|From:|Shall we/;
  for (const message of [outlook, ...[...own, ...shared].map((name) => MESSAGES.get(name))]) {
    const body = (await open(message)).locator("body");
    assert.match(await body.innerText(), /Friday suits me|Hello|Allo|I am fine/);
    assert.doesNotMatch(await body.innerText(), quoted);
    await page.getByLabel("Show quoted text").click();
    await until("the quote is shown", async () => quoted.test(await body.innerText()));
  }
});

test("a quote stays open above an answer, in a forward, and alone", LONG, async () => {
  const alone = html('<blockquote type="cite">Shall we meet?</blockquote>');
  for (const message of [MESSAGES.get("gmail-answer-below-quote"), MESSAGES.get("outlook-forward"), alone])
    assert.match(await (await open(message)).locator("body").innerText(), /Shall we meet/);
});

test("printing gives whole pages with addresses, names of files and images", async () => {
  await open(MESSAGES.get("shop-invoice-table"), "dark");
  const read = async (program, ...args) =>
    execFileSync(program, args, { input: await page.pdf({ format: "A4" }), encoding: "utf8" });
  // As by the browser's own menu.
  const text = await read("pdftotext", "-layout", "-", "-");
  const pages = text.split("\f").slice(0, -1);
  assert.match(pages[0], /shop@example.net[^]*ann@example.org[^]*accounts@example.org[^]*A100/);
  assert.ok(pages.length > 1);
  assert.match(pages.at(-1), /Payable within thirty days[^]*articles.csv/);
  // A line that is cut in half is on both pages.
  for (const word of ["1,499.00", "Greenhouse", "sliding", "windows"])
    assert.equal(text.split(word).length - 1, 20, word);
  await page.locator("[data-paper]").waitFor({ state: "detached" });

  await page.evaluate(() => void (window.print = () => (window.hasPrinted = true)));
  await choose("Print");
  await until("the dialog opens", () => page.evaluate(() => window.hasPrinted));
  assert.match(await read("pdfimages", "-list", "-"), /image +120 +40/);
});
