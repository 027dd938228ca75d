import { Calendar } from "fullcalendar";
import timeGrid from "fullcalendar/timegrid";
import { expect, test } from "vitest";
import { look } from "./look";

test("a day's link in the week is named by the text that it shows", () => {
  const element = document.body.appendChild(document.createElement("div"));
  const options = { plugins: [timeGrid], initialView: "timeGridWeek", navLinks: true };
  const grid = new Calendar(element, { ...look(true), ...options });
  const labels = () =>
    [...element.querySelectorAll("[role=link]")].map((link) => link.getAttribute("aria-label"));
  grid.render();
  expect(labels()).toEqual(Array(7).fill(null));
  grid.next();
  expect(labels()).toEqual(Array(7).fill(null));
  // The day's header is kept, and becomes a link.
  grid.changeView("timeGridDay");
  grid.changeView("timeGridWeek");
  expect(labels()).toEqual(Array(7).fill(null));
  grid.destroy();
});
