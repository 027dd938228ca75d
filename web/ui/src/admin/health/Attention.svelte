<!-- What needs attention, each item with the way to its remedy. -->
<script lang="ts">
  import { act, api, Button, Card, fileSize, hasRole, href, Prose, route, type Schema } from "../kit";
  import { TONE_ICONS } from "../kit/tone";
  import { level, problem, remedy, t } from "./text";

  let { items }: { items: Schema["Attention"][] } = $props();
  const TONES = { critical: "bad", warning: "warning", notice: "info" } as const;
  /** Their detail only repeats the title, with the command that the button replaces. */
  const SELF_EXPLANATORY = [
    "no-quorum",
    "no-margin",
    "node-down",
    "draining",
    "no-backup",
    "quarantine",
    "dns",
    "records",
  ];

  function linkOf({ kind, subject }: Schema["Attention"]): [text: string, href: string] | null {
    switch (kind) {
      case "no-quorum":
        return [remedy("quorum"), "#/cluster"];
      case "upgrade":
        return [remedy("upgrade"), "#/cluster/upgrade"];
      case "certificate":
        return [remedy("certificates"), "#/certificates"];
      case "no-backup":
        return [remedy("newBackup"), "#/backup"];
      case "backup":
        return [remedy("backup"), "#/backup"];
      case "queue":
        return [remedy("queue"), "#/queue"];
      case "milter":
        return [remedy("milter"), "#/settings?q=milter"];
      case "relay":
      case "relay-down":
        return [remedy("relay"), "#/settings?q=relay"];
      case "blocked":
        return [remedy("route"), "#/routing"];
      case "quarantine":
        return [remedy("quarantine"), "#/queue?state=quarantined"];
      case "dns":
      case "records":
        return [remedy("dns"), href(["domains", subject])];
      case "dead-alias":
        return [remedy("alias"), href(["aliases"], { q: subject })];
      case "no-administrator":
        return [remedy("accounts"), "#/accounts"];
      case "orphaned-token":
        return [remedy("tokens"), "#/tokens"];
      case "dns-list":
        return [remedy("lists"), "#/settings?q=bl"];
      case "login-source":
        return [remedy("sources"), "#/sources"];
      case "account-held":
        return [remedy("holds"), "#/spam"];
      case "block-list":
      case "erased-early":
      case "stopped-mail":
      case "listener":
      case "job":
      case "other":
        return null;
      default:
        return route.screen === "cluster" ? null : [remedy("cluster"), "#/cluster"];
    }
  }
  const undrain = (name: string) => act(() => api.post("/nodes/{name}/undrain", { path: { name } }));
</script>

{#if items.length > 0}
  <Card title={t("attention")}>
    <ul class="stack">
      {#each items as item, index (index)}
        {const { kind, subject, detail } = $derived(item)}
        {const count = $derived(item.count ?? 0)}
        {const Icon = $derived(TONE_ICONS[TONES[item.level]])}
        {const link = $derived(linkOf(item))}
        <li class="tone-{TONES[item.level]}">
          <Icon size={20} color="var(--tone)" role="img" aria-label={level(item.level)} />
          <div>
            <h3>{problem(kind, { subject, count, size: fileSize(count) })}</h3>
            {#if !SELF_EXPLANATORY.includes(kind)}<p class="muted small"><Prose text={detail} /></p>{/if}
          </div>
          {#if kind === "draining" && hasRole("admin")}
            <Button onclick={() => undrain(subject)}>{remedy("undrain")}</Button>
          {:else if link}<a class="button" href={link[1]}>{link[0]}</a>{/if}
        </li>
      {/each}
    </ul>
  </Card>
{/if}

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: end;
    gap: var(--space-2) var(--space-3);
  }
  div {
    flex: 1 1 220px;
  }
</style>
