<!-- Copies or moves shared mail to the user's own folders. -->
<script lang="ts">
  import Copy from "@lucide/svelte/icons/copy";
  import { t } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import { openDialog } from "../views/dialogs.svelte";
</script>

<IconButton label={t("sharing.copy")} onclick={() => openDialog({ kind: "copyHome" })}
  ><Copy size={18} /></IconButton
>
