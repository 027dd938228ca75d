<!-- One masked address: its switch, and what else can be done with it. -->
<script lang="ts">
  import Copy from "@lucide/svelte/icons/copy";
  import Ellipsis from "@lucide/svelte/icons/ellipsis";
  import Inbox from "@lucide/svelte/icons/inbox";
  import Pencil from "@lucide/svelte/icons/pencil";
  import PenLine from "@lucide/svelte/icons/pen-line";
  import Trash from "@lucide/svelte/icons/trash";
  import Undo from "@lucide/svelte/icons/undo-2";
  import { go } from "../mail/route.svelte";
  import Row from "../settings/Row.svelte";
  import Toggle from "../settings/Toggle.svelte";
  import { shortDate } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import Menu, { type MenuItem } from "../ui/Menu.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { compose } from "../views/onDemand";
  import type { Mask, State } from "./server";
  import { t } from "./text";

  interface Props {
    mask: Mask;
    setState: (state: State) => void;
    edit: () => void;
  }
  let { mask, setState, edit }: Props = $props();
  const address = $derived(mask.email);
  const isDeleted = $derived(mask.state === "deleted");
  const hint = $derived(
    [
      mask.description,
      mask.forDomain,
      mask.state === "disabled" && t("masked.off"),
      mask.lastMessageAt ? t("masked.lastMail", { date: shortDate(mask.lastMessageAt) }) : t("masked.noMail"),
    ]
      .filter(Boolean)
      .join(" · "),
  );
  const items: MenuItem[] = $derived([
    {
      label: t("masked.showMail"),
      icon: Inbox,
      run: () => go({ kind: "search", text: `in:any via:${address}` }),
    },
    ...(isDeleted
      ? [{ label: t("masked.restore"), icon: Undo, run: () => setState("enabled") }]
      : [
          {
            label: t("masked.write"),
            icon: PenLine,
            run: () => void compose({ kind: "new", from: address }),
          },
          { label: t("masked.edit"), icon: Pencil, run: edit },
          {
            label: t("settings.delete"),
            icon: Trash,
            run: () => setState("deleted"),
            danger: true,
            separated: true,
          },
        ]),
  ]);

  async function copy() {
    await navigator.clipboard.writeText(address);
    showToast(t("settings.copied"));
  }
</script>

<Row title={address} {hint}>
  {#if !isDeleted}
    <Toggle
      label={t("masked.switch", { address })}
      checked={mask.state !== "disabled"}
      change={(isOn) => setState(isOn ? "enabled" : "disabled")}
    />
    <IconButton label={t("masked.copy", { address })} onclick={copy}><Copy size={17} /></IconButton>
  {/if}
  <Menu label={t("masked.more", { address })} {items}><Ellipsis size={17} /></Menu>
</Row>
