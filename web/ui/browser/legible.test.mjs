// A message stays legible and usable: on a phone, with links within it, and where the sanitiser has dropped something.
// long: .ci/full browser
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { start, until, untilEqual } from "./harness.mjs";
import { layoutFaults, loadedFrames, openMessage, PHONE } from "./messages.mjs";

let world, page;
before(async () => {
  world = await start();
  page = await world.open(await world.context());
  await page.setViewportSize(PHONE);
});
after(() => world?.stop());

const FROM = "From: The Shop <news@brand.example>\r\n";
const html = (body) => `Content-Type: text/html; charset=utf-8\r\n\r\n${body}`;
async function open(message) {
  await openMessage(world, page, FROM + message);
  return (await loadedFrames(page))[0];
}
const LETTER = `<p id=letter>${"This is one of eight sentences. ".repeat(8)}</p>`;

test("a wide block does not shrink the letter", async () => {
  const footer = "<table width=780><tr><td>Imprint</td><td>Privacy</td></tr></table>";
  for (const body of [
    LETTER + footer,
    `<table width=100% cellpadding=10><tr><td>${LETTER}${footer}</td></tr></table>`,
    `${LETTER}<table><tr>${"<td nowrap>A long heading</td>".repeat(6)}</tr></table>`,
    `<table width=780><tr><td>${LETTER}</td></tr></table>`,
  ]) {
    const frame = await open(html(body));
    assert.equal(await frame.locator("#letter").evaluate((letter) => letter.currentCSSZoom), 1, body);
    assert.deepEqual(await frame.locator("body").evaluate(layoutFaults), [], body);
  }
});

test("a phone shows the sender's address, and the offline notice beside the compose button", async () => {
  await open(html(LETTER));
  await page.locator("[data-reader] header").getByText("news@brand.example").waitFor();
  await page.evaluate(() => (location.hash = "#/mail/inbox"));
  const button = await page.locator(".list-pane").getByRole("button", { name: "New message" }).boundingBox();
  await page.evaluate(() => dispatchEvent(new Event("offline")));
  const notice = await page.locator("p[role=status].shown").boundingBox();
  await page.evaluate(() => dispatchEvent(new Event("online")));
  assert.ok(notice.x + notice.width <= button.x);
});

test("links lead somewhere, and warn only of another site", async () => {
  const frame = await open(
    html(`<a href="#two">Second</a> <a href="#none">Nowhere</a> <a href="webcal://brand.example/a.ics">Dates</a>
      <a href="https://link.brand.example/1">brand.example/x</a> <a href="https://files.example/1">bill.pdf</a>
      <a href="https://evil.github.io/">bank.github.io</a> <a href="https://evil.co.uk/">bank.co.uk</a>
      <a href="https://evil.example/">bank.example?bill.pdf</a>
      <a href="https://org.uk/">Suffix</a> <a href="https://a!b.evil.org.uk/">bank.org.uk</a>
      <div style="height:3000px"></div><a name="two">Chapter two</a><div style="height:3000px"></div>`),
  );
  assert.deepEqual(await frame.getByRole("link").allTextContents(), [
    "Second",
    "Dates",
    "brand.example/x",
    "bill.pdf",
    "bank.github.io [evil.github.io]",
    "bank.co.uk [evil.co.uk]",
    "bank.example?bill.pdf [evil.example]",
    "Suffix",
    "bank.org.uk [a!b.evil.org.uk]",
  ]);
  await frame.getByText("Second").click();
  await until("the target is on the screen", async () => {
    const { y } = await frame.getByText("Chapter two").boundingBox();
    return y >= 0 && y < PHONE.height / 2;
  });
  assert.equal(page.context().pages().length, 1);
});

test("what is dropped or blocked leaves its meaning and no broken icon", async () => {
  const frame = await open(
    html(`<style>.button { background: var(--b); color: #fff }</style><span class=button>Pay</span>
      <span style="color:#fff">Preheader</span><input type=checkbox checked> Milk
      <img src="https://brand.example/a" alt="Sale <now>" width=200 height=80>
      <img src="https://brand.example/b" alt="Logo">`),
  );
  const colourOf = (text) => frame.getByText(text).evaluate((element) => getComputedStyle(element).color);
  assert.equal(await colourOf("Pay"), "rgb(27, 32, 40)");
  assert.equal(await colourOf("Preheader"), "rgb(255, 255, 255)");
  assert.match(await frame.locator("body").innerText(), /☑ Milk\s+Logo/);
  await frame.locator("img").evaluate((image) => image.decode());
  const { width, height } = await frame.getByAltText("Sale <now>").boundingBox();
  assert.deepEqual([width, height], [200, 80]);
});

test("the root of related parts shows an image by its location", async () => {
  const png =
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";
  const frame = await open(
    [
      'Content-Type: multipart/related; boundary=b; start="<root@x>"\r\n',
      `--b\r\nContent-Type: image/png\r\nContent-Location: chart.png\r\nContent-Transfer-Encoding: base64\r\n\r\n${png}`,
      `--b\r\nContent-ID: <root@x>\r\n${html('<p>Figures <img src="chart.png" width=40 height=40></p>')}`,
      "--b--\r\n",
    ].join("\r\n"),
  );
  assert.equal(await frame.locator("img").evaluate((image) => image.naturalWidth), 1);
  await untilEqual(() => page.locator("[data-reader] article li bdi").allTextContents(), []);
});
