// Passkeys with Chromium's virtual authenticator against a real node, on the page that is in the binary: passkeys need HTTPS.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { useBuiltConsole } from "./console.mjs";
import { launch, PASSWORD, startNode } from "./harness.mjs";

let node, browser, page, devtools, authenticatorId;
before(async () => {
  node = await startNode();
  // Passkeys are for names, and the browser makes none when it has complaints about the certificate.
  browser = await launch("--ignore-certificate-errors");
  page = await browser.newPage({ locale: "en-GB", viewport: { width: 1280, height: 850 } });
  page.setDefaultTimeout(60_000);
  devtools = await page.context().newCDPSession(page);
  await devtools.send("WebAuthn.enable");
  const options = {
    protocol: "ctap2",
    transport: "internal",
    hasResidentKey: true,
    hasUserVerification: true,
  };
  const more = { isUserVerified: true, automaticPresenceSimulation: true };
  ({ authenticatorId } = await devtools.send("WebAuthn.addVirtualAuthenticator", {
    options: { ...options, ...more },
  }));
  await page.goto(node.url.replace("127.0.0.1", "localhost"));
});
after(async () => {
  await browser?.close();
  await node?.stop();
});

const press = (name) => page.getByRole("button", { name, exact: true }).click();
const isOpen = () => page.getByRole("button", { name: "New message" }).waitFor();
const logOut = async () => {
  await page.evaluate(() => fetch("/logout", { method: "POST" }));
  await page.reload();
};

test("a passkey replaces password and code until it is removed", async () => {
  await page.getByLabel("Email address").fill("ann@example.org");
  await page.getByLabel("Password").fill(PASSWORD);
  await press("Log in");
  await isOpen();
  await page.evaluate(() => (location.hash = "#/settings/security"));
  await press("New passkey");
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name").fill("My laptop");
  await dialog.getByLabel("Current password").fill("wrong");
  await dialog.getByRole("button", { name: "Continue" }).click();
  await dialog.getByRole("alert").getByText("The current password is wrong.").waitFor();
  await dialog.getByLabel("Current password").fill(PASSWORD);
  await dialog.getByRole("button", { name: "Continue" }).click();
  await page.getByText("My laptop", { exact: true }).waitFor();
  assert.match(node.run("passkey", "list", "ann@example.org").stdout, /never .*My laptop/);
  node.run("second-factor", "on", "ann@example.org");

  await logOut();
  await press("Log in with a passkey");
  await isOpen();
  assert.doesNotMatch(node.run("passkey", "list", "ann@example.org").stdout, /never/);

  await logOut();
  await devtools.send("WebAuthn.setUserVerified", { authenticatorId, isUserVerified: false });
  await press("Log in with a passkey");
  await page.getByText("No passkey was used.").waitFor();
  await devtools.send("WebAuthn.setUserVerified", { authenticatorId, isUserVerified: true });
  await press("Log in with a passkey");
  await isOpen();

  // It also opens the console, and confirms a dangerous action there.
  node.run("account", "role", "ann@example.org", "admin");
  await useBuiltConsole(page);
  await page.goto(new URL("/admin#/cluster", page.url()).href);
  await logOut();
  for (const name of ["Log in with a passkey", "Add a node", "Create the join command", "Use a passkey"])
    await press(name);
  await page.getByText("mailnode --join").waitFor();
  await page.goto(new URL("/", page.url()).href);

  // A second session by the same passkey ends with it; that of the page which removes it does not.
  const sessions = () => JSON.parse(node.run("session", "list", "ann@example.org", "--json").stdout).length;
  await page.context().clearCookies();
  await page.reload();
  await press("Log in with a passkey");
  await isOpen();
  assert.equal(sessions(), 2);
  await page.evaluate(() => (location.hash = "#/settings/security"));
  await press("Remove passkey My laptop");
  await page.getByText("My laptop", { exact: true }).waitFor({ state: "detached" });
  assert.equal(sessions(), 1);
  assert.equal(await page.evaluate(async () => (await fetch("/account")).status), 200);
  await logOut();
  await press("Log in with a passkey");
  await page.getByText("This passkey was not accepted.").waitFor();
});
