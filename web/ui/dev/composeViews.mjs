// Views of the composer for look.mjs.

const compose = async (page) => {
  await page.keyboard.press("c");
  await page.getByRole("dialog").waitFor();
};
const answer = (subject, name) => async (page) => {
  await page.locator(".list-pane li a", { hasText: subject }).first().click();
  await page.locator("#subject", { hasText: subject }).waitFor();
  await page.getByRole("button", { name, exact: true }).last().click();
  await page.getByLabel("Message text").waitFor();
};
const then =
  (...steps) =>
  async (page) => {
    for (const step of steps) await step(page);
  };
const press = (name) => (page) => page.getByRole("button", { name }).click();
const send = (page) => page.getByRole("button", { name: "Send", exact: true }).click();
const type = (label, text) => (page) => page.getByLabel(label, { exact: true }).fill(text);

const written = then(
  compose,
  type("To", "Lena Fischer <lena@studio.example>, Omar Haddad <omar@studio.example>,"),
  type("Subject", "Garden plans for spring"),
  async (page) => {
    await page.getByLabel("Message text").click();
    await page.keyboard.type(
      "Hello both,\n\nhere is what we need for the first beds:\n* seeds\nsoil\ntwo boards\n\nSee you on Thursday!\nAnn",
    );
    const buffer = Buffer.alloc(184_000, "plan");
    const files = ["Plan of the garden.pdf", "Prices.ods"].map((name) => ({ name, mimeType: "", buffer }));
    await page.locator(".actions input[type=file]").setInputFiles(files);
    await page.getByRole("button", { name: "Remove Prices.ods" }).waitFor();
  },
);

/** Each begins with the inbox. */
export const composeViews = [
  { name: "compose-empty", show: compose },
  { name: "compose", show: written },
  { name: "compose-large", show: then(written, press("Larger window")) },
  { name: "compose-dark", dark: true, show: written },
  { name: "compose-contrast", contrast: true, show: written },
  { name: "compose-phone", phone: true, show: then(press("Folders"), press("New message")) },
  { name: "compose-suggestions", show: then(compose, type("To", "le")) },
  { name: "compose-refused", show: then(compose, type("To", "nobody"), send) },
  { name: "compose-later", show: then(written, press("Send later")) },
  { name: "compose-link", show: then(written, press("Link")) },
  {
    name: "compose-forgotten",
    show: then(compose, type("To", "a@example.org"), type("Subject", "Report attached"), send),
  },
  { name: "compose-reply", show: answer("Your ticket", "Reply") },
  { name: "compose-quote", show: then(answer("Your ticket", "Reply"), press("Show the quoted message")) },
  {
    name: "compose-quote-dark",
    dark: true,
    show: then(answer("New this week", "Reply"), press("Show the quoted message")),
  },
  { name: "compose-minimised", show: then(written, press("Minimise"), compose, press("Minimise")) },
  { name: "compose-right-to-left", direction: "rtl", show: written },
];
