// The card of an invitation says what the calendar has, and takes the missing step. A message that is appended by
// IMAP does not change the calendar by itself.
import assert from "node:assert/strict";
import { after, afterEach, before, beforeEach, test } from "node:test";
import { calDav } from "./calendar.mjs";
import { inspect, MARKUP, watch } from "./console.mjs";
import { caller, IS_FULL, LONG, start, untilEqual } from "./harness.mjs";

/** In the future, since nothing is sent for an event that is over. */
const YEAR = new Date().getFullYear() + 2;
const WIDE = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 900 };
const BOB = "CN=Bob Keller:mailto:bob@example.org";
const ANN = "CN=Ann Berg:mailto:ann@example.org";
const FROM_BOB = [`ORGANIZER;${BOB}`, `ATTENDEE;PARTSTAT=NEEDS-ACTION;RSVP=TRUE;${ANN}`];
const UNTRUSTED = "Nothing proves that this message is from";

let world, node, dav, context, page, card;
before(async () => {
  world = await start();
  node = `https://${world.listeners.find(({ name }) => name === "https").address}`;
  dav = calDav(() => node);
});
after(() => world?.stop());
beforeEach(async () => {
  context = await world.context();
  page = await context.newPage();
  await page.setViewportSize(WIDE);
  // The folders slide away when the window narrows.
  await page.emulateMedia({ reducedMotion: "reduce" });
  watch(page);
  card = page.getByRole("region", { name: "Event" });
  await page.goto(world.base);
});
afterEach(() => context.close());

/** A day of March and a time, by the browser's clock, which is this machine's. */
const time = (day, clock) => new Date(`${YEAR}-03-${day}T${clock}`).toISOString().replace(".000", "");
const stamp = (day, clock) => time(day, clock).replace(/[-:]/g, "");
const event = (title, day, clock, ...lines) => [
  ...["BEGIN:VEVENT", `UID:${title.replace(/\W/g, "")}`, `SUMMARY:${title}`, `DTSTART:${stamp(day, clock)}`],
  ...(lines.some((line) => line.startsWith("DURATION")) ? [] : ["DURATION:PT1H"]),
  ...[`DTSTAMP:${new Date().toISOString().replace(/[-:]|\.\d+/g, "")}`, ...lines, "END:VEVENT"],
];
const ics = (...lines) =>
  ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:test", ...lines.flat(), "END:VCALENDAR", ""].join("\r\n");
const store = (name, ...events) => dav.put(`calendar/${name}.ics`, ics(...events));

const button = (name, more) => card.getByRole("button", { name, exact: true, ...more });
const says = (text) => card.getByText(text, { exact: typeof text === "string" }).waitFor();
const rows = () => card.getByRole("list", { name: "Your day" }).getByRole("listitem").allInnerTexts();
const day = async () => (await rows()).map((row) => row.replace(/\s+/g, " "));

async function open(subject) {
  await page.locator(".list-pane li", { hasText: subject }).first().getByRole("link").click();
  await page.getByRole("heading", { name: subject }).first().waitFor();
}

async function receive(subject, method, ...events) {
  const head = ["From: Bob Keller <bob@example.org>", "To: ann@example.org", `Subject: ${subject}`];
  const type = `Content-Type: text/calendar; charset=utf-8; method=${method}`;
  const message = [...head, "MIME-Version: 1.0", type, "", ics(`METHOD:${method}`, ...events)];
  await world.imap(["INBOX", message.join("\r\n")]);
  await open(subject);
}

/** Answers the page's calls of a method with an error. */
function refuse(name, type) {
  return page.route("**/jmap/api", (route) => {
    const [[method, , id]] = route.request().postDataJSON().methodCalls;
    if (method !== name) return route.fallback();
    return route.fulfill({ json: { methodResponses: [["error", { type }, id]] } });
  });
}

async function look(name) {
  await inspect(page, `card-${name}`);
  if (!IS_FULL) return;
  await page.setViewportSize(PHONE);
  await inspect(page, `card-${name}-phone`);
  await page.setViewportSize(WIDE);
}

async function stored(uid) {
  const ids = { resultOf: "0", name: "CalendarEvent/query", path: "/ids" };
  const properties = ["utcStart", "status", "participants", "calendarIds"];
  const [, { list }] = await world.ann(
    ["CalendarEvent/query", { filter: { uid } }],
    ["CalendarEvent/get", { "#ids": ids, properties }],
  );
  return list;
}

async function answersIn(uid) {
  const attendees = Object.values((await stored(uid))[0].participants).filter(({ roles }) => !roles.owner);
  return attendees.map(({ email, participationStatus }) => `${email} ${participationStatus}`).sort();
}

/** The methods of the messages that Bob has received about an event. */
async function mailedToBob(title) {
  const ids = { resultOf: "0", name: "Email/query", path: "/ids" };
  const [, { list }] = await caller(node, "bob")(
    ["Email/query", { sort: [{ property: "receivedAt" }] }],
    ["Email/get", { "#ids": ids, properties: ["invitation"] }],
  );
  return list.flatMap(({ invitation }) => (invitation?.summary === title ? [invitation.method] : []));
}

test("an update and a cancellation look applied only once they are", async () => {
  await receive("Invitation to plan", "REQUEST", event("Planning", 10, "10:00", ...FROM_BOB));
  await says("Not in your calendar");
  assert.equal(await card.getByRole("link", { name: "Show in calendar" }).count(), 0);
  await look("absent");
  await button("Accept").click();
  await says("In your calendar");
  await button("Accept", { pressed: true }).waitFor();
  await look("accepted");

  await receive("New time", "REQUEST", event("Planning", 12, "15:00", "SEQUENCE:1", ...FROM_BOB));
  await says("Your calendar has another version");
  await says(/^Planning · .*10 Mar.*10:00/);
  await says(new RegExp(UNTRUSTED));
  assert.equal(await card.getByRole("button", { pressed: true }).count(), 0);
  await look("update");
  await button("Update calendar").click();
  await says("In your calendar");
  assert.equal((await stored("Planning"))[0].utcStart, time(12, "15:00"));
  assert.equal(await card.getByRole("button", { pressed: true }).count(), 0);

  await open("Invitation to plan");
  await says("Your calendar has a later version");
  assert.equal(await button("Accept").count(), 0);
  await look("outdated");

  await receive("Called off", "CANCEL", event("Planning", 12, "15:00", "SEQUENCE:2", ...FROM_BOB));
  await says("Still in your calendar");
  await says("This message cancels the event.");
  await look("cancellation");
  await button("Mark as cancelled").click();
  await says("Cancelled in your calendar");
  await says("This event was cancelled.");
  assert.equal((await stored("Planning"))[0].status, "cancelled");
  await look("cancelled");
  await untilEqual(() => mailedToBob("Planning"), ["REPLY"]);
});

test("an answer to an update takes the new time too", LONG, async () => {
  await receive("Invitation to review", "REQUEST", event("Review", 13, "10:00", ...FROM_BOB));
  await button("Accept").click();
  await says("In your calendar");
  await receive("Later that day", "REQUEST", event("Review", 13, "10:30", "SEQUENCE:1", ...FROM_BOB));
  await untilEqual(day, ["10:00 – 11:00 Review", "10:30 – 11:30 Review Not entered"]);
  await look("update-same-day");
  await button("Maybe").click();
  await button("Maybe", { pressed: true }).waitFor();
  assert.equal((await stored("Review"))[0].utcStart, time(13, "10:30"));
});

test("a booking is added with all its events to the chosen calendar", LONG, async () => {
  const [{ created }] = await world.ann(["Calendar/set", { create: { travel: { name: "Travel" } } }]);
  await store("fair", event("Fair", 14, "09:00", "DURATION:P2DT8H"));
  await store("shift", event("Night shift", 15, "22:00", "DURATION:PT8H"));
  const flights = [event("Flight to Lisbon", 15, "18:00"), event("Flight home", 19, "11:00")];
  await receive("Your booking", "PUBLISH", ...flights);
  await says("Not in your calendar");
  await says(/^Flight home · .*19 Mar/);
  await untilEqual(day, [
    "All day Fair Conflict",
    "18:00 – 19:00 Flight to Lisbon Not entered",
    "22:00 – … Night shift",
  ]);
  await page.locator(".reader").getByText("Flight to Lisbon.ics").waitFor();
  await card.getByLabel("Calendar").selectOption("Travel");
  await look("booking");
  await button("Add to calendar").click();
  await says("In your calendar");
  await look("booked");
  for (const uid of ["FlighttoLisbon", "Flighthome"]) {
    const places = (await stored(uid)).map(({ calendarIds }) => calendarIds);
    assert.deepEqual(places, [{ [created.travel.id]: true }]);
  }

  await receive("Your booking again", "PUBLISH", ...flights);
  await says("In your calendar");
  assert.equal(await card.getByRole("button").count(), 0);
});

test("a reply is recorded for its attendee, for another address, or for a new attendee", LONG, async () => {
  const invited = (address) => `ATTENDEE;PARTSTAT=NEEDS-ACTION;SCHEDULE-AGENT=CLIENT:mailto:${address}`;
  const meeting = (...lines) => event("Budget", 20, "10:00", `ORGANIZER;${ANN}`, ...lines);
  const reply = (name, address, status, ...lines) =>
    receive(
      `From ${name}`,
      "REPLY",
      meeting(`ATTENDEE;CN=${name};PARTSTAT=${status}:mailto:${address}`, ...lines),
    );
  const record = async () => {
    await button("Record answer").click();
    await says("This answer is in your calendar");
  };
  await store("budget", meeting(invited("lena@corp.example"), invited("m@corp.example")));

  await reply("Lena", "lena@corp.example", "DECLINED", `COMMENT:On leave ${MARKUP}`);
  await says("This answer is not in your calendar");
  await says(`On leave ${MARKUP}`);
  assert.equal(await card.getByRole("combobox").count(), 0);
  await record();
  await look("recorded");

  await reply("Max Muster", "max.muster@corp.example", "ACCEPTED");
  await card.getByLabel("Whose answer is it?").selectOption("m@corp.example");
  await look("reply");
  await record();

  await reply("Yuki", "yuki@corp.example", "TENTATIVE");
  await record();
  assert.deepEqual(await answersIn("Budget"), [
    "lena@corp.example declined",
    "m@corp.example accepted",
    "yuki@corp.example tentative",
  ]);
});

test("a proposed time is declined, and another one accepted", LONG, async () => {
  const people = [`ORGANIZER;${ANN}`, `ATTENDEE;PARTSTAT=TENTATIVE;${BOB}`];
  await store("retro", event("Retro", 21, "10:00", ...people));
  await untilEqual(() => mailedToBob("Retro"), ["REQUEST"]);

  await receive("First proposal", "COUNTER", event("Retro", 22, "08:00", "COMMENT:I am away.", ...people));
  await says("Bob Keller proposes another time.");
  await says(/^Proposed: .*22 Mar/);
  await says(/^Retro · .*21 Mar/);
  await look("proposal");
  await button("Decline proposal").click();
  await says(/^This proposal was declined/);
  assert.equal(await card.getByRole("button").count(), 0);
  await look("proposal-declined");
  await untilEqual(() => mailedToBob("Retro"), ["REQUEST", "DECLINECOUNTER"]);
  assert.equal((await stored("Retro"))[0].utcStart, time(21, "10:00"));

  await receive("Second proposal", "COUNTER", event("Retro", 22, "14:00", ...people));
  await button("Accept proposal").click();
  await says("In your calendar");
  assert.equal((await stored("Retro"))[0].utcStart, time(22, "14:00"));
  await untilEqual(() => mailedToBob("Retro"), ["REQUEST", "DECLINECOUNTER", "REQUEST"]);
});

test("a series names its changed occurrences, its call and its description", LONG, async () => {
  const moved = [`RECURRENCE-ID:${stamp(24, "10:00")}`, ...FROM_BOB];
  const series = [
    ...["RRULE:FREQ=DAILY;COUNT=5", `EXDATE:${stamp(25, "10:00")}`, ...FROM_BOB],
    "CONFERENCE;VALUE=URI:https://meet.example.net/daily",
    'DESCRIPTION:<b>Agenda</b><br><ul><li>Q&amp\\;A</li><li><a href="https://wiki.example.net/">Notes</a></li></ul>',
  ];
  await receive(
    "Every day",
    "REQUEST",
    event("Daily", 23, "10:00", ...series),
    event("Daily", 24, "14:00", ...moved),
  );
  await says(/24 Mar.*14:00.* instead of .*24 Mar.*10:00/);
  await says(/^Cancelled: .*25 Mar/);
  await card.locator('a[href="https://meet.example.net/daily"]').waitFor();
  await card.locator('a[href="https://wiki.example.net/"]').waitFor();
  await says(/Q&A/);
  await button("Accept").click();
  await says("In your calendar");
  await look("series");

  const one = [`RECURRENCE-ID:${stamp(26, "10:00")}`, "SEQUENCE:1", ...FROM_BOB];
  await receive("One day later", "REQUEST", event("Daily", 26, "16:00", ...one));
  await says(/^One occurrence of a series, originally .*26 Mar.*10:00/);
  await says(/^Daily · .*26 Mar.*10:00/);
  await look("occurrence");
  await button("Update calendar").click();
  await says("In your calendar");
});

test("another organiser's message about a stored event offers nothing", LONG, async () => {
  await store("own", event("Offsite", 27, "10:00", `ORGANIZER;${ANN}`));
  await receive("Not yours", "REQUEST", event("Offsite", 28, "10:00", "SEQUENCE:5", ...FROM_BOB));
  await says(/from another organiser/);
  assert.equal(await card.getByRole("button").count(), 0);
  await look("other");
});

test("a colleague's invitation is in the calendar on arrival", LONG, async () => {
  await calDav(() => node, "bob").put("calendar/demo.ics", ics(event("Demo", 17, "10:00", ...FROM_BOB)));
  await open("Demo");
  await says("In your calendar");
  await button("Accept", { pressed: false }).waitFor();
});

test("a step that fails says so, and stays", LONG, async () => {
  await refuse("CalendarEvent/apply", "overQuota");
  await receive("Your ticket", "PUBLISH", event("Concert", 18, "20:00"));
  await button("Add to calendar").click();
  await page.getByText("the account is full").waitFor();
  await says("Not in your calendar");

  await refuse("CalendarEvent/inspect", "serverFail");
  await page.reload();
  await says("Your calendar could not be checked");
  assert.equal(await card.getByRole("button").count(), 0);
});

test("an attached message offers no step", LONG, async () => {
  const ticket = ["Content-Type: text/calendar", "", ics("METHOD:PUBLISH", event("Opera", 18, "19:00"))];
  const message = ["Subject: Look at this", "Content-Type: message/rfc822", "", "Subject: Ticket", ...ticket];
  await world.imap(["INBOX", message.join("\r\n")]);
  await open("Look at this");
  await says("No other events that day");
  assert.equal(await card.getByRole("button").count(), 0);
});

test("if the calendar could not be checked, an update asks before it is answered", LONG, async () => {
  await refuse("CalendarEvent/inspect", "serverFail");
  await receive("Invitation to lunch", "REQUEST", event("Lunch", 29, "12:00", ...FROM_BOB));
  await button("Accept").click();
  await button("Accept", { pressed: true }).waitFor();
  await receive("Another day", "REQUEST", event("Lunch", 30, "12:00", "SEQUENCE:1", ...FROM_BOB));
  await says("Your calendar could not be checked");
  await button("Accept", { pressed: false }).click();
  await button("Update event and answer").waitFor();
  await look("unchecked-update");
  await button("Update event and answer").click();
  await button("Accept", { pressed: true }).waitFor();
  assert.equal((await stored("Lunch"))[0].utcStart, time(30, "12:00"));
});
