<!-- Browsers that are logged in. -->
<script lang="ts">
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { browserName } from "./browserName";
  import Group from "./Group.svelte";
  import { endSession, type Session } from "./owner.svelte";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";
  import { usage } from "./usage";

  let { sessions }: { sessions: Session[] } = $props();
  const ordered = $derived(sessions.toSorted((one, other) => Number(other.current) - Number(one.current)));

  async function end({ id }: Session) {
    const { failure } = await endSession(id);
    if (failure) showToast(failure, { kind: "error" });
  }
</script>

<Group title={t("settings.sessions")} hint={t("settings.sessionsHint")}>
  <Rows>
    {#each ordered as session (session.id)}
      {const name = $derived(browserName(session.agent) || t("settings.unknownBrowser"))}
      <Row
        title={name}
        hint={session.current ? t("settings.thisBrowser") : usage(session.opened, session.used)}
      >
        {#if !session.current}
          <Button aria-label={t("settings.endSession", { name })} onclick={() => end(session)}>
            {t("nav.logOut")}
          </Button>
        {/if}
      </Row>
    {/each}
  </Rows>
</Group>
