<!-- The brand's logo and name. A wide logo stands for the name. -->
<script lang="ts">
  import { t } from "../text";
  import { brand } from "./brand.svelte";
  import Logo from "./Logo.svelte";

  const logo = $derived(brand().logo);
  const isWordmark = $derived(logo && logo.width > 2 * logo.height);
</script>

<span class="line">
  <Logo height={28} /><span class={["name", { "hidden-label": isWordmark }]}>
    {brand().name ?? t("app.name")}
  </span>
</span>

<style>
  .line {
    --logo-width: 180px;
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-width: 0;
    color: var(--ink);
    font-size: var(--text-l);
    font-weight: 650;
  }
  .name {
    overflow: hidden;
    text-overflow: ellipsis;
  }
</style>
