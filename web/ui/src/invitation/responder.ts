// Decides from which of the user's addresses an invitation is answered.
import { isSame } from "../compose/address";
import { addressing, isAnyMask, isForeign, type Me, type Original } from "../compose/addressing";
import type { OwnAddress } from "../mail/ownAddresses.svelte";
import type { Invitation } from "./invitation";

export interface Responder extends OwnAddress {
  /** The user is the organiser, under any address. */
  isOrganizer: boolean;
}

/** The invited address; of several or none, the one that a reply to the message would come from. */
export function responderOf(email: Original, { people, organizer }: Invitation, me: Me): Responder {
  const addressed = addressing(email, "forward", me).from;
  const isInvited = (address: OwnAddress) => people.some(({ email }) => isSame(email, address.email));
  const personal = me.own.filter((each) => each.kind !== "granted" && !isForeign(each));
  const granted = me.identities.map(({ email }): OwnAddress => ({ email, kind: "granted", maySend: true }));
  const usable = [...personal, ...me.own, ...granted].filter(
    ({ kind, maySend }) => maySend || kind === "masked",
  );
  // Whoever writes to a mask must not learn that another address in the invitation is the same user's.
  const chosen = isAnyMask(addressed) ? addressed : ([addressed, ...usable].find(isInvited) ?? addressed);
  const isOrganizer = organizer !== null && personal.some(({ email }) => isSame(email, organizer.email));
  return { ...chosen, isOrganizer };
}
