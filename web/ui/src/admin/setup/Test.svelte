<!-- Sends a test message and follows its trace. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { api, Button, Loaded, Notice, resource, route, setQuery, TextField, TraceTimeline } from "../kit";
  import Step from "./Step.svelte";
  import { POLL_MS, type Status } from "./steps";
  import { t } from "./text";

  let { status }: { status: Status } = $props();
  let to = $state(route.query.to ?? untrack(() => status.administrator) ?? "");
  let failure = $state("");
  const about = $derived(route.query.about);
  const trace = resource(async () => (about ? api.get("/trace", { query: { about } }) : null), {
    everyMs: POLL_MS,
  });

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    failure = "";
    try {
      const sent = await api.post("/test-messages", { body: { to } });
      setQuery({ to, about: sent?.id ?? to });
    } catch (error) {
      failure = (error as Error).message;
    }
  }
</script>

<!-- Enter in the field sends the message instead of leaving the step. -->
<form id="test-message" {onsubmit} hidden></form>
<Step name="test" isSkipping={!about}>
  <TextField
    form="test-message"
    label={t("to")}
    hint={t("toHint")}
    bind:value={to}
    inputmode="email"
    autocapitalize="none"
    required
  />
  <div><Button form="test-message" type="submit" kind={about ? "plain" : "primary"}>{t("send")}</Button></div>
  {#if failure}<Notice tone="bad">{failure}</Notice>{/if}
  <div aria-live="polite">
    <Loaded of={trace}>
      {#snippet children(report)}{#if report}<TraceTimeline {report} />{/if}{/snippet}
    </Loaded>
  </div>
</Step>
