// The views that look.mjs takes pictures of, for an account filled by fill.mjs.
import { calendarViews } from "./calendarViews.mjs";
import { composeViews } from "./composeViews.mjs";
import { contactsViews } from "./contactsViews.mjs";
import { guidanceViews } from "./guidanceViews.mjs";
import { settingsViews } from "./settingsViews.mjs";

const row = (text) => async (page) => {
  await page.locator(".list-pane li a", { hasText: text }).first().click();
  await page.locator("#subject").waitFor();
};
const press =
  (...keys) =>
  async (page) => {
    for (const key of keys) await page.keyboard.press(key);
  };

/** Shows a layout without storing it in the account, which the other views share. */
const readerAt = (readerPlace) => async (page) => {
  await page.route("**/account/preferences", (route) => route.fulfill({ json: { readerPlace } }));
  await page.reload();
  await row("Garden plans")(page);
};

/** `show` brings the page to the view, which begins with the inbox. */
export const views = [
  { name: "login", login: false, show: (page) => page.locator("input[inputmode=email]").waitFor() },
  { name: "inbox" },
  { name: "row-actions", show: press("j", "j", "Tab") },
  { name: "one-line", size: { width: 2400, height: 900 }, show: press("j") },
  { name: "conversation", show: row("Garden plans") },
  { name: "reader-below", show: readerAt("below") },
  { name: "reader-off", show: readerAt("off") },
  { name: "layout-menu", show: (page) => page.getByRole("button", { name: "Layout" }).click() },
  { name: "newsletter", show: row("New this week") },
  { name: "style-sheet", show: row("light ship") },
  { name: "style-sheet-phone", phone: true, show: row("light ship") },
  { name: "html", show: row("Your ticket") },
  { name: "hostile", show: row("<script>") },
  { name: "long-names", show: row("Donaudampf") },
  { name: "arabic", show: row("مرحبا") },
  {
    name: "search",
    show: async (page) => {
      await page.locator("#search").fill("garden");
      await page.locator(".list-pane mark").first().waitFor();
    },
  },
  {
    name: "search-found",
    show: async (page) => {
      await page.locator("#search").fill("tickets");
      await page.locator(".list-pane mark").first().waitFor();
      await row("Your ticket")(page);
    },
  },
  {
    name: "search-nothing",
    show: async (page) => {
      await page.locator("#search").fill("from:nobody zebra");
      await page.keyboard.press("Enter");
      await page.locator(".list-pane .empty").waitFor();
    },
  },
  { name: "selection", show: press("x", "j", "x", "j", "x") },
  { name: "search-hints", show: (page) => page.locator("#search").focus() },
  { name: "invitation", show: row("Tour of the harbour") },
  { name: "invitation-dark", dark: true, language: "de-DE", show: row("Tour of the harbour") },
  { name: "snooze", show: press("b") },
  {
    name: "snoozed",
    show: async (page) => {
      // An earlier run may have snoozed it.
      if ((await page.getByRole("link", { name: "Snoozed" }).count()) === 0) {
        await page.getByRole("link", { name: "Projects" }).click();
        await row("build 1882")(page);
        await press("b")(page);
        await page.getByRole("button", { name: "Tomorrow morning" }).click();
        await page.getByRole("button", { name: "Undo" }).waitFor();
      }
      await page.getByRole("link", { name: "Snoozed" }).click();
      await row("build 1882")(page);
    },
  },
  { name: "trash", show: press("g", "b") },
  {
    name: "menu",
    show: async (page) => {
      await row("Your ticket")(page);
      await page.getByRole("button", { name: "More" }).first().click();
    },
  },
  {
    name: "print",
    show: async (page) => {
      await row("Garden plans")(page);
      await page.emulateMedia({ media: "print" });
    },
  },
  { name: "tablet", size: { width: 820, height: 1100 }, show: row("Garden plans") },
  // A window of 1360 pixels at a zoom of 200 %.
  { name: "zoomed", size: { width: 680, height: 425 }, show: row("Garden plans") },
  { name: "shortcuts", show: press("?") },
  { name: "move", show: press("m") },
  { name: "dark", dark: true, show: row("Garden plans") },
  { name: "dark-html", dark: true, show: row("Dinner") },
  { name: "contrast", contrast: true, show: row("Garden plans") },
  { name: "japanese", language: "ja-JP", show: row("Garden plans") },
  { name: "german", language: "de-DE", show: row("Jahresabrechnung") },
  { name: "right-to-left", direction: "rtl", show: row("Garden plans") },
  { name: "phone", phone: true },
  { name: "phone-reader", phone: true, show: row("Garden plans") },
  {
    name: "phone-folders",
    phone: true,
    show: async (page) => {
      await page.getByRole("button", { name: "Folders" }).click();
      await page.getByRole("navigation", { name: "Folders" }).waitFor();
    },
  },
  ...calendarViews,
  ...composeViews,
  ...contactsViews,
  ...guidanceViews,
  ...settingsViews,
];
