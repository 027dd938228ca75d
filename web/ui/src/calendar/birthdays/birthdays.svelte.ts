// Birthdays of contacts as days of the calendar. They are computed in the page, and no calendar stores them.
import { Book } from "../../contacts/book.svelte";
import { cardName } from "../../contacts/card";
import { birthday, dateParts } from "../../contacts/form";
import { jmap, type Id } from "../../jmap/client";
import { preferences } from "../../ui/preferences.svelte";
import { t } from "../manage/text";
import type { Day } from "../types";
import { anniversaries } from "./dates";

export interface Birthday {
  cardId: Id;
  title: string;
  date: Day;
}

export const BIRTHDAY_COLOR = "#e255a1";

const book = new Book(["name", "nicknames", "organizations", "emails", "anniversaries"]);
const people = $derived(book.cards.filter((card) => birthday(card)));
let isFollowed = false;

export const showsBirthdays = (): boolean => !preferences.hidesBirthdays;

/** From `start` up to but not including `end`. Reactive: the first call starts to read the cards. */
export function birthdaysBetween(start: Day, end: Day): Birthday[] {
  if (!showsBirthdays()) return [];
  follow();
  return people.flatMap((card) =>
    anniversaries(dateParts(birthday(card)), start, end).map(({ date, age }) => {
      const name = cardName(card) || t("contacts.unnamed");
      const title = age ? t("birthdays.withAge", { name, age }) : t("birthdays.title", { name });
      return { cardId: card.id, title, date };
    }),
  );
}

function follow(): void {
  if (isFollowed) return;
  isFollowed = true;
  void book.refresh();
  jmap.onChange((changed) => {
    // An empty state means that changes may have been missed.
    if ("ContactCard" in changed || changed.Email === "") void book.refresh();
  });
}
