<!-- The brand's logo. It may be wide, and may be dark on a transparent ground. -->
<script lang="ts">
  import { brand, logoPath } from "./brand.svelte";

  let { height }: { height: number } = $props();
  const logo = $derived(brand().logo);
</script>

<img
  src={logoPath()}
  alt=""
  {height}
  width={logo ? (height * logo.width) / logo.height : height}
  class={{ logo, wide: logo && logo.width > logo.height }}
/>

<style>
  .logo {
    max-width: var(--logo-width, 100%);
    border-radius: var(--radius-s);
    background: #ffffff;
    object-fit: contain;
  }
  .wide {
    padding: 2px 6px;
  }
</style>
