// tsdav finds the account's first calendar and address book, and creates, finds, changes and deletes an item in each.
//   node with_tsdav.mjs --modules FOLDER --url URL --user NAME --password PASSWORD
// FOLDER has `node_modules`. NODE_EXTRA_CA_CERTS names a certificate to trust.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { parseArgs } from "node:util";

const text = { type: "string" };
const { values } = parseArgs({ options: { modules: text, url: text, user: text, password: text } });
const { createDAVClient } = createRequire(resolve(values.modules, "package.json"))("tsdav");

function logIn(defaultAccountType) {
  const credentials = { username: values.user, password: values.password };
  return createDAVClient({ serverUrl: values.url, credentials, authMethod: "Basic", defaultAccountType });
}

const lines = (...all) => `${all.flat().join("\r\n")}\r\n`;
const event = (summary) =>
  lines(
    ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//mailnode//tests//EN", "BEGIN:VEVENT", "UID:tsdav"],
    ["DTSTAMP:20270101T000000Z", "DTSTART:20270104T100000Z", "DTEND:20270104T110000Z", `SUMMARY:${summary}`],
    ["END:VEVENT", "END:VCALENDAR"],
  );
const card = (name) => lines("BEGIN:VCARD", "VERSION:3.0", "UID:tsdav", `FN:${name}`, `N:${name};;;;`, "END:VCARD");
const titles = (items) => items.map((item) => item.data.match(/^(?:SUMMARY|FN):(.*)$/m)[1]);

/** The life of one item. Each change with an outdated ETag must fail. */
async function check({ sample, create, list, update, remove }) {
  assert.equal((await create(sample("Grüße & <more>"))).status, 201);
  assert.equal((await create(sample("Twice"))).status, 412);
  const first = await list();
  assert.deepEqual(titles(first), ["Grüße & <more>"]);
  assert.equal((await update({ ...first[0], data: sample("Changed") })).status, 204);
  assert.equal((await update({ ...first[0], data: sample("Late") })).status, 412);
  assert.equal((await remove(first[0])).status, 412);
  const second = await list();
  assert.deepEqual(titles(second), ["Changed"]);
  assert.ok((await remove(second[0])).ok);
  assert.deepEqual(await list(), []);
}

const caldav = await logIn("caldav");
const [calendar] = await caldav.fetchCalendars();
const timeRange = { start: "2027-01-01T00:00:00Z", end: "2027-02-01T00:00:00Z" };
await check({
  sample: event,
  create: (iCalString) => caldav.createCalendarObject({ calendar, filename: "tsdav.ics", iCalString }),
  list: () => caldav.fetchCalendarObjects({ calendar, timeRange }),
  update: (calendarObject) => caldav.updateCalendarObject({ calendarObject }),
  remove: (calendarObject) => caldav.deleteCalendarObject({ calendarObject }),
});

const carddav = await logIn("carddav");
const [addressBook] = await carddav.fetchAddressBooks();
await check({
  sample: card,
  create: (vCardString) => carddav.createVCard({ addressBook, filename: "tsdav.vcf", vCardString }),
  list: () => carddav.fetchVCards({ addressBook }),
  update: (vCard) => carddav.updateVCard({ vCard }),
  remove: (vCard) => carddav.deleteVCard({ vCard }),
});
