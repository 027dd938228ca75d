<!-- The user's calendars and those that others share: which are shown, and what can be done with each. -->
<script lang="ts">
  import Bell from "@lucide/svelte/icons/bell";
  import Download from "@lucide/svelte/icons/download";
  import LinkIcon from "@lucide/svelte/icons/link";
  import Pencil from "@lucide/svelte/icons/pencil";
  import Refresh from "@lucide/svelte/icons/refresh-cw";
  import Rss from "@lucide/svelte/icons/rss";
  import Trash from "@lucide/svelte/icons/trash";
  import Upload from "@lucide/svelte/icons/upload";
  import Users from "@lucide/svelte/icons/users-round";
  import { onMount } from "svelte";
  import { jmap } from "../../jmap/client";
  import FormDialog from "../../settings/FormDialog.svelte";
  import { reasonOf } from "../../settings/objects";
  import { visible } from "../../text";
  import type { MenuItem } from "../../ui/Menu.svelte";
  import { setPreferences } from "../../ui/preferences.svelte";
  import NavHeading from "../../views/NavHeading.svelte";
  import { BIRTHDAY_COLOR, showsBirthdays } from "../birthdays/birthdays.svelte";
  import { calendars, colorOf } from "../calendars.svelte";
  import type { Calendar } from "../types";
  import CalendarDialog from "./CalendarDialog.svelte";
  import CalendarRow from "./CalendarRow.svelte";
  import { destroyCalendar, isOwn, refresh, setVisible } from "./changes";
  import { download } from "./files";
  import ImportDialog from "./ImportDialog.svelte";
  import LinkDialog from "./LinkDialog.svelte";
  import ShareDialog from "./ShareDialog.svelte";
  import { t } from "./text";

  type Open =
    | { kind: "new"; subscribes?: boolean }
    | { kind: "edit" | "share" | "link" | "import" | "delete"; calendar: Calendar };
  let open = $state.raw<Open>();
  let mayAskToNotify = $state("Notification" in window && Notification.permission === "default");
  const close = () => (open = undefined);
  const sharers = $derived([
    ...new Set(calendars.list.filter((one) => !isOwn(one)).map((one) => one.accountId)),
  ]);

  /** Removing it deletes nothing that the user has written. */
  const isForeign = (calendar: Calendar) => !isOwn(calendar) || Boolean(calendar.subscription);

  onMount(() => void calendars.ready());

  function itemsOf(calendar: Calendar): MenuItem[] {
    const opens = (kind: Exclude<Open["kind"], "new">) => () => (open = { kind, calendar });
    const { mayShare, mayReadItems, mayDelete } = calendar.myRights;
    const own = isOwn(calendar);
    const subscription = own && calendar.subscription;
    const remove = t(isForeign(calendar) ? "calendars.leave" : "settings.delete");
    const items: (MenuItem | false)[] = [
      { label: t("calendars.edit"), icon: Pencil, run: opens("edit") },
      subscription
        ? {
            label: t("calendars.subscription.refresh"),
            icon: Refresh,
            run: () => refresh(calendar, subscription),
          }
        : false,
      mayShare && { label: t("sharing.share"), icon: Users, run: opens("share") },
      own && { label: t("calendars.link"), icon: LinkIcon, run: opens("link") },
      own &&
        !subscription && {
          label: t("calendars.import"),
          icon: Upload,
          run: opens("import"),
          separated: true,
        },
      mayReadItems && { label: t("calendars.export"), icon: Download, run: () => download(calendar) },
      (mayDelete || isForeign(calendar)) && {
        label: remove,
        icon: Trash,
        run: opens("delete"),
        danger: true,
        separated: true,
      },
    ];
    return items.filter((item) => item !== false);
  }

  async function askToNotify() {
    mayAskToNotify = (await Notification.requestPermission()) === "default";
  }
</script>

{#snippet rows(accountId: string)}
  {#each calendars.list.filter((one) => one.accountId === accountId) as calendar (calendar.id)}
    {const { mayReadItems } = $derived(calendar.myRights)}
    <CalendarRow
      name={visible(calendar.name)}
      color={colorOf(calendar)}
      isShown={calendar.isVisible && mayReadItems}
      show={mayReadItems ? (isShown) => setVisible(calendar, isShown) : undefined}
      items={itemsOf(calendar)}
      subscription={calendar.subscription}
    />
  {/each}
{/snippet}

<NavHeading title={t("calendars.mine")} label={t("calendars.new")} add={() => (open = { kind: "new" })} />
<ul aria-label={t("calendars.mine")}>
  {@render rows(jmap.ownAccount)}
  <CalendarRow
    name={t("birthdays.name")}
    color={BIRTHDAY_COLOR}
    isShown={showsBirthdays()}
    show={(isShown) => setPreferences({ hidesBirthdays: !isShown })}
  />
</ul>
{#each sharers as accountId (accountId)}
  {const title = $derived(jmap.session.accounts[accountId]?.name ?? "")}
  <div class="sharer"><NavHeading {title} /></div>
  <ul aria-label={title}>{@render rows(accountId)}</ul>
{/each}
<button class="offer" onclick={() => (open = { kind: "new", subscribes: true })}>
  <Rss size={16} />{t("calendars.subscribe")}
</button>
{#if mayAskToNotify}
  <button class="offer" onclick={askToNotify}><Bell size={16} />{t("reminders.allow")}</button>
{/if}

{#if open?.kind === "new"}
  <CalendarDialog subscribes={open.subscribes} {close} />
{:else if open}
  {const { kind, calendar } = $derived(open)}
  {#if kind === "edit"}
    <CalendarDialog {calendar} {close} />
  {:else if kind === "share"}
    <ShareDialog {calendar} {close} />
  {:else if kind === "link"}
    <LinkDialog {calendar} {close} />
  {:else if kind === "import"}
    <ImportDialog {calendar} {close} />
  {:else}
    {const own = $derived(!isForeign(calendar))}
    <FormDialog
      title={t(own ? "calendars.deleteTitle" : "calendars.leaveTitle", { name: visible(calendar.name) })}
      {close}
      save={() => destroyCalendar(calendar).then(() => null, reasonOf)}
      submit={t(own ? "settings.delete" : "calendars.leave")}
    >
      <p>{t(own ? "calendars.deleteText" : "calendars.leaveText")}</p>
    </FormDialog>
  {/if}
{/if}

<style>
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .sharer {
    overflow-wrap: anywhere;
  }
  .offer {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    width: 100%;
    min-height: var(--control);
    margin-block-start: var(--space-3);
    padding: var(--space-1) var(--space-3);
    border-radius: var(--radius);
    color: var(--accent-ink);
    font-size: var(--text-s);
    text-align: start;
  }
  .offer + .offer {
    margin: 0;
  }
  .offer:hover {
    background: var(--hover);
  }
  .offer :global(svg) {
    flex: none;
  }
</style>
