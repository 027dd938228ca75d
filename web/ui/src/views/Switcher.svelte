<!-- Leads to Mail, Calendar and Contacts: a rail beside the page, or a bar below it on a phone. -->
<script lang="ts">
  import BookUser from "@lucide/svelte/icons/book-user";
  import CalendarDays from "@lucide/svelte/icons/calendar-days";
  import Mail from "@lucide/svelte/icons/mail";
  import { formatRoute, isMail, route } from "../mail/route.svelte";
  import { t } from "../text";

  const here = $derived(route());
  const current = $derived(isMail(here) || here.kind === "scheduled" ? "mail" : here.kind);
  /** Mail and the calendar open where they were left. */
  const leftAt = $state<Record<string, string>>({});

  $effect(() => {
    if (current !== "contacts") leftAt[current] = formatRoute(here);
  });
</script>

{#snippet link(app: string, name: string, Icon: typeof Mail, start: string)}
  <a href={(app !== current && leftAt[app]) || start} aria-current={app === current}>
    <Icon size={20} />{name}
  </a>
{/snippet}

<!-- No <nav>: the round buttons of the list and the calendar take that for the sidebar. -->
<div role="navigation" aria-label={t("layout.apps")}>
  {@render link("mail", t("nav.mail"), Mail, "#/mail/inbox")}
  {@render link("calendar", t("nav.calendar"), CalendarDays, "#/calendar")}
  {@render link("contacts", t("nav.contacts"), BookUser, "#/contacts")}
</div>

<style>
  div {
    grid-area: apps;
    display: flex;
    flex-direction: column;
    gap: var(--space-2);
    padding: var(--space-2) 2px;
    background: var(--rail-back);
  }
  a {
    display: grid;
    place-content: center;
    justify-items: center;
    gap: 2px;
    padding-block: var(--space-1);
    border-radius: var(--radius);
    outline-offset: -2px;
    color: var(--on-rail);
    font-size: 11px;
    text-decoration: none;
    white-space: nowrap;
  }
  a :global(svg) {
    box-sizing: content-box;
    padding: var(--space-1) var(--space-3);
    border-radius: var(--radius);
  }
  a:hover :global(svg) {
    background: rgb(255 255 255 / 0.08);
  }
  [aria-current="true"] {
    color: var(--on-accent);
    font-weight: 600;
  }
  a[aria-current="true"] :global(svg) {
    background: rgb(255 255 255 / 0.16);
  }
  a:focus-visible {
    outline-color: var(--on-accent);
  }
  @media (width < 760px) {
    div {
      flex-direction: row;
      height: var(--tab-bar);
      padding: 0 0 env(safe-area-inset-bottom);
    }
    a {
      flex: 1;
    }
  }
  @media print {
    div {
      display: none;
    }
  }
</style>
