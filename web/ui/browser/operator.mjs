// A user of the console, for the tests of its forms.
import { join } from "node:path";
import { inspect, watch } from "./console.mjs";
import { IS_FULL, PASSWORD } from "./harness.mjs";

/** Logs in with a browser of its own, which closes with the test. It confirms its identity whenever it is asked. */
export async function operator(test, world, name, options = {}) {
  const defaults = { locale: "en-GB", viewport: { width: 1280, height: 850 }, serviceWorkers: "block" };
  const context = await world.browser.newContext({ ...defaults, ...options });
  context.setDefaultTimeout(60_000);
  await context.request.post(`${world.base}/login`, {
    data: { name, password: PASSWORD },
    failOnStatusCode: true,
  });
  const page = await context.newPage();
  watch(page);
  test.after(async () => {
    const folder = process.env.MAILNODE_SCREENSHOTS;
    if (folder && !test.passed)
      await page.screenshot({ path: join(folder, `failed-${test.name.split(/\W/)[0]}.png`) });
    await context.close();
  });
  await page.addLocatorHandler(page.getByRole("dialog", { name: "Confirm your identity" }), async (form) => {
    await form.getByLabel("Password").fill(PASSWORD);
    await form.getByLabel("Password").press("Enter");
  });
  const dialog = page.locator("dialog").first();
  const field = (label) => dialog.getByLabel(label, { exact: true });
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  const closed = () => dialog.waitFor({ state: "detached" });

  /** Fills in the open dialog and submits it. */
  async function submit(fields = {}) {
    for (const [label, value] of Object.entries(fields)) await field(label).fill(value);
    await dialog.locator("[type=submit]").click();
  }
  return {
    page,
    dialog,
    field,
    press,
    submit,
    visit: (path) => page.goto(`${world.base}/admin#/${path}`),
    sees: (text) => page.getByText(text).first().waitFor(),
    /** As `inspect`, for states that the gate has no time for. */
    look: (name) => IS_FULL && inspect(page, name),
    save: (fields) => submit(fields).then(closed),
    async refusal() {
      await dialog.getByRole("alert").waitFor();
      return dialog.getByRole("alert").innerText();
    },
    async choose(menu, name) {
      await press(menu);
      await page.getByRole("menuitem", { name, exact: true }).click();
    },
    async secret() {
      await dialog.getByRole("button", { name: "Done" }).waitFor();
      await dialog.locator("code + button:focus").waitFor();
      const text = await dialog.locator("code").first().innerText();
      await press("Done").then(closed);
      return text;
    },
    async download(name) {
      const [file] = await Promise.all([page.waitForEvent("download"), press(name)]);
      return file.path();
    },
  };
}
