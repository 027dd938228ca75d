<!-- What to enter in a mail program, and the profile for Apple's devices. -->
<script lang="ts">
  import Download from "@lucide/svelte/icons/download";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import Group from "./Group.svelte";
  import Loading from "./Loading.svelte";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";
  import { hasProfile, loadServers, profileUrl } from "./servers";

  const PROTOCOLS = ["imap", "smtp", "pop3"] as const;
  let { name, needsAppPassword }: { name: string; needsAppPassword: boolean } = $props();
  let loading = $state.raw(loadServers());
</script>

<Group title={t("programs.title")} hint={t("programs.hint")}>
  <Loading {loading} retry={() => (loading = loadServers())}>
    {#snippet children(servers)}
      <Rows>
        <dl>
          <dt>{t("programs.server")}</dt>
          <dd><span>{servers.host}</span></dd>
          <dt>{t("programs.user")}</dt>
          <dd><span>{name}</span></dd>
          <dt>{t("settings.password")}</dt>
          <dd>{t(needsAppPassword ? "programs.appPassword" : "programs.anyPassword")}</dd>
          {#each PROTOCOLS as protocol (protocol)}
            {@const ports = servers.ports.filter((port) => port.protocol === protocol)}
            {#if ports.length > 0}
              <dt>{t(`programs.${protocol}`)}</dt>
              <dd>
                {#each ports as { number, starttls }, place (number)}
                  {@const values = { port: String(number), tls: starttls ? "STARTTLS" : "SSL/TLS" }}
                  {#if place === 0}{t("programs.port", values)}{:else}<small
                      >{t("programs.otherPort", values)}</small
                    >{/if}
                {/each}
              </dd>
            {/if}
          {/each}
          {#if servers.https}
            <dt>JMAP, CalDAV, CardDAV</dt>
            <dd><span>{servers.https}</span></dd>
          {/if}
        </dl>
        {#if hasProfile(servers)}
          <Row title={t("programs.apple")} hint={t("programs.appleHint")}>
            <!-- A navigation: Safari offers to install a profile that it is sent to. -->
            <Button aria-label={t("programs.download")} onclick={() => location.assign(profileUrl(name))}
              ><Download size={17} />{t("programs.profile")}</Button
            >
          </Row>
        {/if}
      </Rows>
    {/snippet}
  </Loading>
</Group>

<style>
  dl {
    display: grid;
    grid-template-columns: auto 1fr;
    gap: var(--space-3) var(--space-6);
    margin: 0;
    padding: var(--space-4);
  }
  dt,
  small {
    color: var(--ink-2);
  }
  dd {
    margin: 0;
    overflow-wrap: anywhere;
  }
  span {
    user-select: all;
  }
  small {
    display: block;
    font-size: var(--text-s);
  }
  @media (max-width: 520px) {
    dl {
      display: block;
    }
    dt {
      font-size: var(--text-s);
    }
    dd + dt {
      margin-block-start: var(--space-3);
    }
  }
</style>
