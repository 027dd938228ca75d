/// <reference types="vitest/config" />
// Build, tests, and a development server in front of a real node: MAILNODE=https://127.0.0.1:10443 npm run dev
import { svelte } from "@sveltejs/vite-plugin-svelte";
import { defineConfig, type Plugin } from "vite";
import { contentSecurityPolicy, nodeProxy } from "./dev/node.ts";
import { pdfFiles } from "./dev/pdfFiles.ts";
import { serviceWorker } from "./dev/serviceWorker.ts";
import { splitEnglish } from "./dev/splitEnglish.ts";
import { staticIcons } from "./dev/staticIcons.ts";

const node = process.env.MAILNODE ?? "https://127.0.0.1:10443";

/** Modules that the page needs to start: `main.ts` and what it imports, but not what it imports on demand. */
const atStart = new Set<string>();
const findModulesAtStart: Plugin = {
  name: "modules-at-start",
  apply: "build",
  buildEnd() {
    const waiting = [...this.getModuleIds()].filter((id) => this.getModuleInfo(id)?.isEntry);
    for (let id = waiting.pop(); id !== undefined; id = waiting.pop()) {
      if (atStart.has(id)) continue;
      atStart.add(id);
      waiting.push(...(this.getModuleInfo(id)?.importedIds ?? []));
    }
  },
};

export default defineConfig({
  plugins: [staticIcons, svelte(), splitEnglish, pdfFiles, serviceWorker, findModulesAtStart],
  build: {
    target: "es2023",
    assetsDir: "a",
    // PDF.js, which is loaded on demand, has just over the default of 500 kB.
    chunkSizeWarningLimit: 600,
    license: { fileName: "licenses.txt" },
    // Inlined assets would have to be allowed by the Content-Security-Policy one by one.
    assetsInlineLimit: 0,
    // The polyfill is an inline script.
    modulePreload: { polyfill: false },
    // One file starts faster than the twenty that the bundler would cut, and is smaller when compressed.
    rolldownOptions: {
      output: {
        // The first load lists every file that can be loaded later, so their names count.
        assetFileNames: "a/[hash][extname]",
        chunkFileNames: "a/[hash].js",
        codeSplitting: { groups: [{ debugName: "start", name: (id) => (atStart.has(id) ? "start" : null) }] },
      },
    },
  },
  server: { proxy: nodeProxy(node) },
  // What the node does with the built page: `npm run build && npx vite preview`.
  preview: { proxy: nodeProxy(node), headers: { "Content-Security-Policy": contentSecurityPolicy } },
  // Tests run the browser's build of Svelte.
  resolve: process.env.VITEST ? { conditions: ["browser"] } : undefined,
  // A context for each file isolates as well as a process, and starts far sooner.
  // With only one worker, all files would share a context.
  test: {
    pool: "vmThreads",
    maxWorkers: 2,
    environment: "happy-dom",
    include: ["src/**/*.test.ts"],
    setupFiles: ["dev/testSetup.ts"],
  },
});
