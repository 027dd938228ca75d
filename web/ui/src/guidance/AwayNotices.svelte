<!-- A line above mail, calendar and settings for a vacation reply that is on, and one for a forwarding of all mail. -->
<script lang="ts">
  import Forward from "@lucide/svelte/icons/forward";
  import Plane from "@lucide/svelte/icons/plane";
  import { onMount } from "svelte";
  import { jmap } from "../jmap/client";
  import { listOf, locale } from "../text";
  import { away } from "./away.svelte";
  import { forAllMail, withoutForwarding } from "./forwarding";
  import { t } from "./text";

  const CLOCK_MS = 60_000;
  let now = $state(Date.now());
  let isBusy = $state(false);
  const day = (date: string) => new Date(date).toLocaleDateString(locale(), { dateStyle: "long" });

  const vacation = $derived.by(() => {
    if (!away.vacation?.isEnabled) return undefined;
    const { fromDate, toDate } = away.vacation;
    if (toDate && Date.parse(toDate) <= now) return undefined;
    if (fromDate && Date.parse(fromDate) > now) return t("away.from", { day: day(fromDate) });
    return toDate ? t("away.until", { day: day(toDate) }) : t("away.on");
  });
  const script = $derived(away.script?.isActive ? away.script.text : "");
  const { targets, replies } = $derived(forAllMail(script));

  // In a shared account they would seem to be about that one.
  onMount(() => (jmap.isShared ? undefined : away.follow()));
  onMount(() => {
    const timer = setInterval(() => (now = Date.now()), CLOCK_MS);
    return () => clearInterval(timer);
  });

  async function run(turnOff: () => Promise<void>) {
    isBusy = true;
    await turnOff();
    isBusy = false;
  }
</script>

{#snippet notice(Icon: typeof Plane, text: string, section?: string, turnOff?: () => Promise<void>)}
  <div role="group" aria-label={text}>
    <Icon size={16} />
    <p role="status">{text}</p>
    {#if section}<a href="#/settings/{section}">{t("away.edit")}</a>{/if}
    {#if turnOff}<button disabled={isBusy} onclick={() => run(turnOff)}>{t("settings.turnOff")}</button>{/if}
  </div>
{/snippet}

{#if vacation || replies || targets.length > 0 || away.forwardedTo.length > 0}
  <aside aria-label={t("away.label")}>
    {#if vacation}{@render notice(Plane, vacation, "vacation", () => away.endVacation())}{/if}
    {#if replies}{@render notice(Plane, t("away.scripted"), "filters")}{/if}
    {#if targets.length > 0}
      {const text = $derived(t("away.forwarded", { addresses: listOf(targets) }))}
      {const rest = $derived(withoutForwarding(script))}
      {@render notice(Forward, text, "filters", rest === null ? undefined : () => away.endForwarding(rest))}
    {/if}
    {#if away.forwardedTo.length > 0}
      {@render notice(Forward, t("away.byAdministrator", { addresses: listOf(away.forwardedTo) }))}
    {/if}
  </aside>
{/if}

<style>
  aside {
    grid-area: notice;
    margin-block-end: var(--space-2);
    margin-inline-end: var(--space-3);
    border-radius: var(--radius);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  div {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    padding: var(--space-1) var(--space-3);
  }
  div > :global(:not(p)) {
    flex: none;
  }
  p {
    overflow-wrap: anywhere;
  }
  a {
    padding-block: var(--space-1);
    color: inherit;
  }
  button {
    min-height: 28px;
    padding-inline: var(--space-3);
    border: 1px solid;
    border-radius: var(--radius);
    font-weight: 600;
  }
  @media (width < 760px) {
    aside {
      margin: 0;
      border-radius: 0;
    }
    p {
      flex: 1;
    }
  }
  @media print {
    aside {
      display: none;
    }
  }
</style>
