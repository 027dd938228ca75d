// A form that was left before it was saved: its card's form begins with it when it is opened again.
import type { Id } from "../jmap/client";
import type { Card } from "./card";
import type { PlacedForm } from "./form";

/** With the card as it was when the form was opened, to which the ids of its lines refer. */
interface Unsaved {
  card: Card | null;
  form: PlacedForm;
}

let kept: Unsaved | null = null;

export const left = {
  keep(card: Card | null, form: PlacedForm): void {
    kept = { card, form };
  },
  /** The form of this card, or of a new one, once. */
  take(cardId: Id | undefined): Unsaved | null {
    const unsaved = kept?.card?.id === cardId ? kept : null;
    if (unsaved) kept = null;
    return unsaved;
  },
};
