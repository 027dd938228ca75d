<!-- The spam filter: its state, the lists of senders, and the test of a message. -->
<script lang="ts">
  import { managesDomains } from "../forms";
  import { hasRole, href, Page, route, Tabs } from "../kit";
  import Holds from "./Holds.svelte";
  import Lists from "./Lists.svelte";
  import Status from "./Status.svelte";
  import Test from "./Test.svelte";
  import { t } from "./text";

  const offered = { status: hasRole("admin", "read-only"), lists: true, test: managesDomains() };
  const views = (["status", "lists", "test"] as const).filter((name) => offered[name]);
  const view = $derived(views.find((name) => name === route.parts[0]) ?? views[0]);
  const tabs = $derived(
    views.map((name) => ({ label: t(name), href: href(["spam", name]), isCurrent: name === view })),
  );
</script>

<Page title={t("title")} hint={t("hint")}>
  {#if tabs.length > 1}<Tabs label={t("title")} {tabs} />{/if}
  {#if view === views[0]}<Holds />{/if}
  {#if view === "status"}<Status />{:else if view === "lists"}<Lists />{:else}<Test />{/if}
</Page>
