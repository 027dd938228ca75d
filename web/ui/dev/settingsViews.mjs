// Views of the settings for look.mjs.

const section = (name) => async (page) => {
  await page.evaluate((hash) => (location.hash = hash), `#/settings/${name}`);
  await page.locator(".settings h2").first().waitFor();
};
const dialog = (name, button) => async (page) => {
  await section(name)(page);
  await page.getByRole("button", { name: button }).first().click();
  await page.getByRole("dialog").waitFor();
};
const SECTIONS = ["general", "folders", "filters", "identities", "vacation", "security"];

/** Each begins with the inbox. */
export const settingsViews = [
  ...SECTIONS.map((name) => ({ name: `settings-${name}`, show: section(name) })),
  ...SECTIONS.map((name) => ({ name: `settings-${name}-phone`, phone: true, show: section(name) })),
  { name: "settings-dark", dark: true, show: section("general") },
  { name: "settings-security-dark", dark: true, show: section("security") },
  { name: "settings-german", language: "de-DE", show: section("security") },
  { name: "settings-right-to-left", direction: "rtl", show: section("general") },
  { name: "settings-folder", show: dialog("folders", "New folder") },
  { name: "settings-rule", show: dialog("filters", "New rule") },
  { name: "settings-rule-phone", phone: true, show: dialog("filters", "New rule") },
  { name: "settings-delete-folder", show: dialog("folders", "Delete Projects") },
  { name: "settings-identity", show: dialog("identities", "Edit ann@example.org") },
  { name: "settings-password", show: dialog("security", "Change") },
  { name: "settings-app-password", show: dialog("security", "New app password") },
  { name: "settings-passkey", show: dialog("security", "New passkey") },
  {
    name: "settings-transfer",
    show: async (page) => {
      await section("folders")(page);
      await page.getByRole("button", { name: "Import and export: Inbox" }).click();
    },
  },
  { name: "settings-second-factor", show: dialog("security", "Turn on") },
];
