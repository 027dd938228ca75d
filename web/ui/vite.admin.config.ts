// Adds the console to dist/. It is a build of its own, so that it changes neither the webmail's first load nor the
// files that the service worker caches.
import { svelte } from "@sveltejs/vite-plugin-svelte";
import { defineConfig } from "vite";
import webmail from "./vite.config.ts";

export default defineConfig({
  plugins: [svelte()],
  build: {
    ...webmail.build,
    assetsDir: "a/admin",
    license: { fileName: "admin-licenses.txt" },
    emptyOutDir: false,
    copyPublicDir: false,
    rolldownOptions: {
      input: "admin.html",
      output: { codeSplitting: { groups: [{ name: "start", tags: ["$initial"] }] } },
    },
  },
});
