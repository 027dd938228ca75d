<!-- Password links for imported accounts, as a table for a mail merge. -->
<script lang="ts">
  import { DAY_SECONDS, download } from "../../forms";
  import { api, Button, Notice, Progress } from "../../kit";
  import { t } from "./text";

  const VALID_DAYS = 7;

  let { addresses }: { addresses: string[] } = $props();
  /** Kept for a second download, since a new link would replace one that was handed out. */
  const links: Record<string, string> = $state({});
  let isBusy = $state(false);
  let failure = $state("");

  /** The apostrophe keeps a spreadsheet from running the cell as a formula. */
  const cell = (text: string) => `"${text.replace(/^[=+\-@]/, "'$&").replaceAll('"', '""')}"`;

  async function create(address: string) {
    const request = { path: { address }, body: { valid_seconds: VALID_DAYS * DAY_SECONDS } };
    const link = await api.post("/accounts/{address}/password-link", request);
    if (!link) throw new Error(t("linkLost"));
    return link.url;
  }

  async function run() {
    if (isBusy) return;
    [isBusy, failure] = [true, ""];
    try {
      for (const address of addresses) links[address] ??= await create(address);
      const rows = Object.entries(links).map(([address, url]) => `${cell(address)},${url}\r\n`);
      download("password-links.csv", `\ufeffaddress,link\r\n${rows.join("")}`);
    } catch (error) {
      failure = (error as Error).message;
    }
    isBusy = false;
  }
</script>

<Notice tone="warning">
  {t("needLinks", { count: addresses.length })}
  {t("linksHint", { days: VALID_DAYS })}
  {#snippet actions()}<Button kind="primary" aria-disabled={isBusy} onclick={run}>
      {t("links")}
    </Button>{/snippet}
</Notice>
{#if isBusy}<Progress label={t("links")} value={Object.keys(links).length} max={addresses.length} />{/if}
{#if failure}<Notice tone="bad">{failure}</Notice>{/if}
