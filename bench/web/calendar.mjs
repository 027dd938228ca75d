// Times changing to a month with 500 events, and opening the inbox in the same round.
import { PASSWORD, USER } from "./node.mjs";

const EVENTS = 500;
const WEEKLY_SERIES = 25;
const WARM_UP_ROUNDS = 2;
const ROUNDS = 15;
/** February 2021 has four whole weeks from Monday, and is beyond the reach of reminders. */
const MONTH = "2021-02-01";
/** Long enough for the page to load its reminders, which would otherwise fall into the timed step. */
const LOOK_MS = 3_000;

const two = (number) => String(number).padStart(2, "0");

function event(number) {
  const isSeries = number < WEEKLY_SERIES;
  const day = two(1 + (number % (isSeries ? 7 : 28)));
  return [
    ...["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//bench//EN"],
    ...["BEGIN:VEVENT", `UID:${number}`, "DTSTAMP:20210101T000000Z"],
    `DTSTART;TZID=Europe/Berlin:202102${day}T${two(9 + (number % 9))}0000`,
    "DURATION:PT1H",
    ...(isSeries ? ["RRULE:FREQ=WEEKLY;COUNT=4"] : []),
    `SUMMARY:Meeting ${number}`,
    "LOCATION:Room 4.12",
    "DESCRIPTION:The quick brown fox jumps over the lazy dog.",
    ...["END:VEVENT", "END:VCALENDAR", ""],
  ].join("\r\n");
}

/** Stores the month by CalDAV. A fifth of its events are occurrences of series. */
export async function fillCalendar(browser, url) {
  const context = await browser.newContext({ ignoreHTTPSErrors: true });
  const headers = {
    authorization: `Basic ${btoa(`${USER}:${PASSWORD}`)}`,
    "content-type": "text/calendar",
  };
  for (let number = 0; number < EVENTS - 3 * WEEKLY_SERIES; number++)
    await context.request.put(
      `${url}/dav/calendars/${USER}/calendar/${number}.ics`,
      { headers, data: event(number), failOnStatusCode: true },
    );
  await context.close();
}

/** Runs in the page: goes to a month, and waits until `selector` is painted. */
async function showMonth([day, selector]) {
  const begun = performance.now();
  location.hash = `#/calendar/month/${day}`;
  while (!document.querySelector(selector)) {
    if (performance.now() - begun > 60_000)
      throw new Error(`the month of ${day} has no ${selector}`);
    await new Promise(requestAnimationFrame);
  }
  await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  return performance.now() - begun;
}

/** From a distant month the events must be fetched; from the month before they were loaded ahead. */
const STARTS = {
  "a month of 500 events, from a distant month": "2020-06-01",
  "a month of 500 events, from the month before": "2021-01-01",
};

/** For each way to the month, the times of each round as `[ms, inboxMs]`. */
export async function timeMonths(page, url) {
  const times = {};
  for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
    for (const [name, start] of Object.entries(STARTS)) {
      await page.goto("about:blank");
      await page.goto(url);
      const inbox = await page.waitForFunction(() => window.listShown);
      await page.evaluate(showMonth, [start, "[aria-busy=false] .cal-cell"]);
      await page.waitForTimeout(LOOK_MS);
      // Its "+N more".
      const last = '[data-entry="2021-02-27"]';
      const ms = await page.evaluate(showMonth, [MONTH, last]);
      if (round >= WARM_UP_ROUNDS)
        (times[name] ??= []).push([ms, await inbox.jsonValue()]);
    }
  }
  return times;
}
