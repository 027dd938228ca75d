// What the conversation on screen and the composers know of each other. It is part of the first load; they are not.
import { SvelteMap } from "svelte/reactivity";
import type { Id } from "../jmap/client";

/** The element below each message on screen, into which a reply is placed. */
export const replySlots = new SvelteMap<Id, HTMLElement>();

/** The answered message of each reply that is being written, by the key of its composer. */
export const openReplies = new SvelteMap<string, Id>();

/** The message that the reply buttons answer, by the id under which its conversation was opened. */
export const replyTargets = new SvelteMap<Id, Id>();
