<!-- What to enter in a program for mail, calendars or contacts, and the profile for Apple's devices. -->
<script lang="ts">
  import Download from "@lucide/svelte/icons/download";
  import Button from "../ui/Button.svelte";
  import { t } from "./connectText";
  import Group from "./Group.svelte";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";
  import { hasProfile, profileUrl, type Servers } from "./servers";

  interface Props {
    servers: Servers;
    name: string;
    needsAppPassword: boolean;
  }
  let { servers, name, needsAppPassword }: Props = $props();
  const PROTOCOLS = ["imap", "smtp", "pop3"] as const;
</script>

{#snippet login()}
  <dt>{t("programs.user")}</dt>
  <dd><span>{name}</span></dd>
  <dt>{t("settings.password")}</dt>
  <dd>{t(needsAppPassword ? "programs.appPassword" : "programs.anyPassword")}</dd>
{/snippet}

{#if hasProfile(servers)}
  <Group title={t("programs.apple")}>
    <Rows>
      <Row title={t(servers.https ? "programs.everything" : "programs.mail")} hint={t("programs.appleHint")}>
        <!-- A navigation: Safari offers to install a profile that it is sent to. -->
        <Button aria-label={t("programs.download")} onclick={() => location.assign(profileUrl(name))}>
          <Download size={17} />{t("programs.profile")}
        </Button>
      </Row>
    </Rows>
  </Group>
{/if}
<Group title={t("programs.mail")} hint={t("programs.hint")}>
  <Rows>
    <dl>
      <dt>{t("programs.server")}</dt>
      <dd><span>{servers.host}</span></dd>
      {@render login()}
      {#each PROTOCOLS as protocol (protocol)}
        {const ports = $derived(servers.ports.filter((port) => port.protocol === protocol))}
        {#if ports.length > 0}
          <dt>{t(`programs.${protocol}`)}</dt>
          <dd>
            {#each ports as { number, starttls }, place (number)}
              {const values = $derived({ port: String(number), tls: starttls ? "STARTTLS" : "SSL/TLS" })}
              {#if place === 0}{t("programs.port", values)}{:else}<small>
                  {t("programs.otherPort", values)}
                </small>{/if}
            {/each}
          </dd>
        {/if}
      {/each}
      {#if servers.https}
        <dt>JMAP</dt>
        <dd><span>{new URL("/.well-known/jmap", servers.https)}</span></dd>
      {/if}
    </dl>
  </Rows>
</Group>
{#if servers.https}
  <Group title={t("programs.dav")} hint={t("programs.davHint")}>
    <Rows>
      <dl>
        <dt>CalDAV, CardDAV</dt>
        <dd><span>{new URL("/dav/", servers.https)}</span></dd>
        {@render login()}
      </dl>
    </Rows>
  </Group>
{/if}

<style>
  dl {
    display: grid;
    grid-template-columns: 11em minmax(0, 1fr);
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
