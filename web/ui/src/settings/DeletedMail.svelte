<!-- Deleted mail, events and contacts that can be recovered: one item, or all of a period. -->
<script lang="ts">
  import ArchiveRestore from "@lucide/svelte/icons/archive-arrow-up";
  import { mailboxes, mailboxName } from "../mail/mailboxes.svelte";
  import { mediumDate, t, visible } from "../text";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { listDeleted, recover, type DeletedMessage, type DeletedPage, type Kind } from "./deleted";
  import Group from "./Group.svelte";
  import Loading from "./Loading.svelte";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";
  import Select from "./Select.svelte";

  const HOURS = { hour: 1, day: 24, week: 7 * 24, all: Infinity };
  type Period = keyof typeof HOURS;
  const options = $derived(
    (Object.keys(HOURS) as Period[]).map((name): [Period, string] => [name, t(`deleted.${name}`)]),
  );
  const kinds = $derived<[Kind, string][]>([
    ["mail", t("deleted.mail")],
    ["events", t("deleted.events")],
    ["contacts", t("nav.contacts")],
  ]);
  let kind = $state<Kind>("mail");
  const isMail = $derived(kind === "mail");
  let period = $state<Period>("all");
  let since = 0;
  let list = $state<DeletedPage>({ messages: [], count: 0, next: null });
  let isBusy = $state(false);
  let loading = $state(load(null));

  async function load(cursor: string | null) {
    const asked = { kind, since };
    const { value, failure } = await listDeleted(kind, since, cursor);
    if (failure !== null) throw new Error(failure);
    if (asked.kind === kind && asked.since === since)
      list = { ...value, messages: [...(cursor ? list.messages : []), ...value.messages] };
  }

  function show(next: Period) {
    period = next;
    since = Math.max(0, Date.now() - HOURS[next] * 3_600_000);
    loading = load(null);
  }

  function choose(next: Kind) {
    kind = next;
    list = { messages: [], count: 0, next: null };
    show(period);
  }

  async function showMore() {
    isBusy = true;
    await load(list.next).catch((error: Error) => showToast(error.message, { kind: "error" }));
    isBusy = false;
  }

  async function bringBack(one?: DeletedMessage) {
    isBusy = true;
    const wasMail = isMail;
    const { count, skipped, isPartial, failure } = await recover(kind, one ? { ids: [one.id] } : { since });
    isBusy = false;
    if (count > 0 || !(failure || isPartial))
      showToast(t(wasMail ? "deleted.recovered" : "deleted.otherRecovered", { count }));
    if (failure) showToast(failure, { kind: "error" });
    else if (isPartial) showToast(t(wasMail ? "deleted.noFolder" : "deleted.otherLimit"), { kind: "error" });
    else if (skipped > 0 && !wasMail) showToast(t("deleted.otherPresent", { count: skipped }));
    if (one && count > 0 && wasMail && isMail) {
      list = { ...list, count: list.count - 1, messages: list.messages.filter(({ id }) => id !== one.id) };
    } else loading = load(null);
  }

  function details({ from, folder, deleted }: DeletedMessage): string {
    const mailbox =
      folder === "INBOX" ? mailboxes.byRole("inbox") : mailboxes.all.find(({ name }) => name === folder);
    const parts = [from, mailbox && isMail ? mailboxName(mailbox) : folder, mediumDate(deleted)];
    return parts.map(visible).filter(Boolean).join(" · ");
  }
</script>

<Group
  title={t(isMail ? "deleted.title" : "deleted.otherTitle")}
  hint={t(isMail ? "deleted.hint" : "deleted.otherHint")}
>
  <Rows>
    <Select label={t("deleted.kind")} value={kind} options={kinds} change={choose} />
    <Select label={t("deleted.period")} value={period} {options} change={show} />
  </Rows>
</Group>
<Loading {loading} retry={() => show(period)}>
  {#if list.count === 0}
    <p role="status">{t("deleted.none")}</p>
  {:else}
    <Group title={t(isMail ? "list.total" : "deleted.otherTotal", { count: list.count })}>
      {#snippet action()}
        <Button kind="primary" disabled={isBusy} onclick={() => bringBack()}>
          {t("deleted.recoverAll")}
        </Button>
      {/snippet}
      <Rows>
        {#each list.messages as message (message.id)}
          {const subject = $derived(
            visible(message.subject) || t(isMail ? "mail.noSubject" : "contacts.unnamed"),
          )}
          <Row title={subject} hint={details(message)}>
            <IconButton
              label={t("deleted.recoverOne", { subject })}
              disabled={isBusy}
              onclick={() => bringBack(message)}
            >
              <ArchiveRestore size={18} />
            </IconButton>
          </Row>
        {/each}
      </Rows>
      {#if list.next}
        <footer><Button disabled={isBusy} onclick={showMore}>{t("deleted.more")}</Button></footer>
      {/if}
    </Group>
  {/if}
</Loading>

<style>
  p {
    color: var(--ink-2);
  }
  footer {
    margin-block-start: var(--space-3);
    text-align: center;
  }
</style>
