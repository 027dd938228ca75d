<!-- A participant with the answer that they gave. -->
<script lang="ts">
  import Alert from "@lucide/svelte/icons/circle-exclamation-point";
  import Check from "@lucide/svelte/icons/circle-check";
  import Waiting from "@lucide/svelte/icons/circle-dashed";
  import Maybe from "@lucide/svelte/icons/circle-question-mark";
  import Cross from "@lucide/svelte/icons/circle-x";
  import { visible } from "../text";
  import { t } from "./text";
  import type { Participant } from "./types";

  /** Without a status, the person is not invited yet. */
  let { person }: { person: Participant } = $props();
  const ICONS = {
    accepted: Check,
    tentative: Maybe,
    declined: Cross,
    delegated: Maybe,
    "needs-action": Waiting,
  };
  const given = $derived(person.participationStatus);
  const status = $derived(given && Object.hasOwn(ICONS, given) ? given : "needs-action");
  /** RFC 6638 section 3.2.9: codes from 3 on are failures. */
  const isUndelivered = $derived([person.scheduleStatus ?? []].flat().some((code) => /^[35]/.test(code)));
  /** Nobody waits for an answer to an invitation that did not arrive. */
  const isUnreached = $derived(isUndelivered && status === "needs-action");
  const Icon = $derived(isUnreached ? Alert : ICONS[status]);
  const [name, email] = $derived([person.name, person.email].map((text) => visible(text ?? "")));
  const notes = $derived([
    person.roles.owner ? t("calendar.organiser") : given && !isUnreached && t(`calendar.status.${status}`),
    person.roles.optional && t("calendar.optional"),
    isUndelivered && t("calendar.undelivered"),
  ]);
</script>

<div class="person">
  <span class={["icon", status, { unreached: isUnreached }]}><Icon size={18} /></span>
  <span class="text">
    <bdi>{name || email}</bdi>
    {#if name && name !== email}<small><bdi>{email}</bdi></small>{/if}
    <small class="notes">{notes.filter(Boolean).join(" · ")}</small>
  </span>
</div>

<style>
  .person {
    display: flex;
    gap: var(--space-2);
    min-width: 0;
  }
  .icon {
    padding-block-start: 2px;
    color: var(--ink-3);
  }
  .accepted {
    color: var(--good);
  }
  .declined,
  .unreached {
    color: var(--danger);
  }
  .text {
    overflow-wrap: anywhere;
  }
  small {
    color: var(--ink-3);
    font-size: var(--text-s);
  }
  .notes {
    display: block;
  }
</style>
