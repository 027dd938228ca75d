// The page in other languages, in a real browser against a real node.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { LONG, PASSWORD, start } from "./harness.mjs";

/** A word that only this language's catalogue has. */
const TRASH = {
  de: "Papierkorb",
  es: "Papelera",
  fr: "Corbeille",
  it: "Cestino",
  ja: "ゴミ箱",
  nl: "Prullenbak",
  pt: "Lixeira",
};

let world;
before(async () => (world = await start()));
after(() => world?.stop());

test("keys that an input method takes do nothing in the composer", LONG, async () => {
  const page = await world.open(await world.context());
  await page.getByRole("button", { name: "New message" }).click();
  const field = page.getByRole("combobox", { name: "To", exact: true });
  await field.fill("bob@example.org");
  await field.dispatchEvent("keydown", { key: "Enter", isComposing: true });
  await field.dispatchEvent("keydown", { key: "Enter", keyCode: 229 });
  await field.dispatchEvent("keydown", { key: "Escape", isComposing: true });
  assert.equal(await field.inputValue(), "bob@example.org");
  await field.press("Enter");
  assert.equal(await field.inputValue(), "");
  await page.close();
});

test("only the browser's language is loaded, and a choice in the settings outlasts a reload", async () => {
  const page = await world.browser.newPage({ locale: "fr-CA", serviceWorkers: "block" });
  await page.request.post(`${world.base}/login`, { data: { name: "ann@example.org", password: PASSWORD } });
  const scripts = [];
  page.on("request", (request) => request.url().endsWith(".js") && scripts.push(request.url()));
  const loaded = async () => {
    const texts = await Promise.all(scripts.splice(0).map(async (url) => (await fetch(url)).text()));
    const catalogues = texts.filter((text) => text.includes('"folder.trash":')).join();
    return Object.keys(TRASH).filter((code) => catalogues.includes(TRASH[code]));
  };
  await page.goto(`${world.base}/#/settings/general`);
  await page.getByLabel("Langue").waitFor();
  assert.deepEqual(await loaded(), ["fr"]);

  const saved = page.waitForResponse((response) => response.request().postData()?.includes('"ja"'));
  await page.getByLabel("Langue").selectOption({ label: "日本語" });
  await Promise.all([saved, page.getByLabel("言語").waitFor()]);
  await page.reload();
  await page.getByLabel("言語").waitFor();
  assert.deepEqual(await loaded(), ["ja"]);
  assert.equal(await page.locator("html").getAttribute("lang"), "ja");
});
