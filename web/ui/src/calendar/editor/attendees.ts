// Adds attendees to the editor's fields.
import { isSame, parseAddresses } from "../../compose/address";
import type { Form } from "./form";

export function addAttendees(form: Form, people: { email: string; name?: string | null }[]): void {
  for (const { email, name } of people)
    if (!form.attendees.some((known) => isSame(known.email, email)))
      form.attendees.push({ email, name: name || null, isOptional: false });
}

/** Makes attendees of what was typed; what is no address stays as text. */
export function takeTyped(form: Form): void {
  const { addresses, rest } = parseAddresses(form.typed);
  if (addresses.length === 0) return;
  addAttendees(form, addresses);
  form.typed = rest.join(", ");
}
