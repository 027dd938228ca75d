// A JMAP client on another origin, in a real browser.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { launch, PASSWORD, startNode } from "./harness.mjs";

const basic = (password) => `Basic ${btoa(`ann@example.org:${password}`)}`;
let node, browser, site, origin, page, appPassword, token;

before(async () => {
  [node, browser] = [await startNode(), await launch()];
  site = createServer((_, response) => response.end("client")).listen(0, "127.0.0.1");
  await once(site, "listening");
  origin = `http://127.0.0.1:${site.address().port}`;
  const context = await browser.newContext({ ignoreHTTPSErrors: true });
  const post = (path, data) => context.request.post(node.url + path, { data, failOnStatusCode: true });
  const login = { name: "ann@example.org", password: PASSWORD };
  await post("/login", login);
  // The node itself must ignore the cookie: SameSite does not separate two subdomains.
  await context.addCookies((await context.cookies()).map((cookie) => ({ ...cookie, sameSite: "None" })));
  token = `Bearer ${(await (await post("/login", { ...login, bearer: true })).json()).token}`;
  appPassword = basic((await (await post("/account/app-passwords", login)).json()).password);
  page = await context.newPage();
  await page.goto(origin);
  node.run("settings", "set", "cors-origin", `${origin}/`);
});

after(async () => {
  await browser?.close();
  site?.close();
  await node?.stop();
});

/** The status as the page sees it. */
function status(path, authorization, credentials = "same-origin") {
  const init = { credentials, headers: authorization ? { authorization } : {} };
  const ask = ([url, init]) =>
    fetch(url, init).then(
      ({ status }) => status,
      () => "blocked",
    );
  return page.evaluate(ask, [node.url + path, init]);
}

/** The type of the first message on a WebSocket. */
function socket(authorization) {
  const offer = authorization ? [`authorization.${Buffer.from(authorization).toString("base64url")}`] : [];
  const ask = ([url, protocols]) =>
    new Promise((resolve) => {
      const socket = new WebSocket(url, protocols);
      socket.onopen = () => socket.send(JSON.stringify({ "@type": "Request", using: [], methodCalls: [] }));
      socket.onmessage = ({ data }) => resolve(JSON.parse(data)["@type"]);
      socket.onerror = () => resolve("blocked");
    });
  return page.evaluate(ask, [`${node.url.replace("https", "wss")}/jmap/ws`, ["jmap", ...offer]]);
}

/** Runs in the page. `Accept` is that of Twake Mail. */
async function useEndpoints([server, authorization]) {
  const accept = "application/json;jmapVersion=rfc-8621";
  const headers = { authorization, accept, "content-type": "application/json" };
  const get = (url, more) => fetch(url, { headers: { ...headers, ...more } });
  const post = async (url, body) => (await fetch(url, { method: "POST", headers, body })).json();
  const fill = (url, values) => url.replace(/{(\w+)}/g, (_, name) => values[name]);
  const session = await (await get(`${server}/.well-known/jmap`)).json();
  const [accountId] = Object.keys(session.accounts);
  const blob = await post(fill(session.uploadUrl, { accountId }), "0123456789");
  const part = await get(fill(session.downloadUrl, { ...blob, name: "digits" }), { range: "bytes=2-4" });
  const eventsUrl = fill(session.eventSourceUrl, { types: "*", closeafter: "state", ping: 0 });
  const events = await get(eventsUrl, { "last-event-id": "0", "cache-control": "no-cache" });
  const methodCalls = [["Mailbox/set", { accountId, create: { new: { name: blob.blobId } } }, "c"]];
  await post(session.apiUrl, JSON.stringify({ using: Object.keys(session.capabilities), methodCalls }));
  const { limit } = await post(session.apiUrl, new Blob([new Uint8Array(12_000_000)]));
  const isPushed = (await events.text()).includes("StateChange");
  return [await part.text(), part.headers.get("content-range"), isPushed, limit];
}

test("a listed origin uses every endpoint with a token or an app password", async () => {
  for (const authorization of [token, appPassword]) {
    const seen = await page.evaluate(useEndpoints, [node.url, authorization]);
    assert.deepEqual(seen, ["234", "bytes 2-4/10", true, "maxSizeRequest"]);
    assert.equal(await socket(authorization), "Response");
  }
});

test("it cannot use the cookie, the account's password or other routes", async () => {
  assert.equal(await status("/jmap/session"), 401);
  assert.equal(await status("/jmap/session", basic(PASSWORD)), 401);
  assert.equal(await status("/jmap/session", null, "include"), "blocked");
  assert.equal(await status("/contacts.vcf", token), "blocked");
  assert.equal(await socket(), "blocked");
  assert.equal(await socket(basic(PASSWORD)), "blocked");
});

test("an origin that is removed from the list is blocked", async () => {
  node.run("settings", "set", "cors-origin", "https://other.test");
  assert.equal(await status("/jmap/session", token), "blocked");
  assert.equal(await socket(token), "blocked");
});
