// Builds the service worker, with the names of the page's files and of those that it fetches in advance.
import { fileURLToPath } from "node:url";
import { build, type Plugin, type Rolldown } from "vite";

/** Translations, libraries that are loaded on demand, and screens that are useless without a node. */
const NOT_PREFETCHED =
  /\/node_modules\/|\/src\/(text|settings|contacts|filters|transfer|passkeys|sharing)\/|\/src\/parts\/Pdf/;

/** The files that reading and writing need. */
function prefetched(bundle: Rolldown.OutputBundle): string[] {
  const chunks = Object.values(bundle).filter((file) => file.type === "chunk");
  const unwanted = chunks.filter((chunk) =>
    NOT_PREFETCHED.test(chunk.facadeModuleId ?? chunk.moduleIds.at(-1) ?? ""),
  );
  // Vite has replaced the entry by the chunks that it imports.
  const first = chunks.filter(({ moduleIds }) => moduleIds.some((id) => id.endsWith("/src/main.ts")));
  const names = new Set(first.map(({ fileName }) => fileName));
  for (const name of names) {
    const chunk = bundle[name];
    if (chunk?.type !== "chunk") continue;
    const onDemand = chunk.dynamicImports.filter(
      (file) => !unwanted.some(({ fileName }) => fileName === file),
    );
    const { importedCss = [], importedAssets = [] } = chunk.viteMetadata ?? {};
    for (const file of [...chunk.imports, ...onDemand, ...importedCss, ...importedAssets]) names.add(file);
  }
  return Object.keys(bundle).filter((name) => names.has(name));
}

function paths(names: string[]): string {
  const files = names.filter((name) => name.startsWith("a/")).map((name) => `/${name}`);
  return JSON.stringify([...files.sort(), "/favicon.svg"]);
}

export const serviceWorker: Plugin = {
  name: "service-worker",
  apply: "build",
  generateBundle: {
    order: "post",
    async handler(_, bundle) {
      // One classic script: not every browser has modules in service workers.
      const entry = fileURLToPath(new URL("../src/offline/worker.js", import.meta.url));
      const [{ output }] = (await build({
        configFile: false,
        logLevel: "warn",
        build: { write: false, target: "es2023", lib: { entry, formats: ["iife"], name: "worker" } },
      })) as Rolldown.RolldownOutput[];
      const names = `const FILES = ${paths(Object.keys(bundle))};\nconst PREFETCHED = ${paths(prefetched(bundle))};\n`;
      this.emitFile({ type: "asset", fileName: "sw.js", source: names + output[0].code });
    },
  },
};
