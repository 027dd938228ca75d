// Adds the files that PDF.js loads by name to the build, in a folder that is named after its version.
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Plugin } from "vite";

const FILES: Record<string, RegExp> = {
  "legacy/build": /^pdf\.worker\.min\.mjs$/,
  // Decoders for scans.
  wasm: /_nowasm_fallback\.js$|^LICENSE.*(JBIG2|OPENJPEG)$/,
  // The common encodings of Chinese, Japanese and Korean text whose font is not embedded.
  cmaps:
    /^(Adobe-.*-UCS2|(Uni(JIS|GB|CNS|KS)-(UCS2|UTF16)|90msp?-RKSJ|GBK-EUC|ETen-B5|KSCms-UHC)-[HV])\.|^LICENSE$/,
  // The browser has substitutes for the other standard fonts.
  standard_fonts: /^Foxit(Symbol|Dingbats)|^LICENSE_FOXIT$/,
};

export const pdfFiles: Plugin = {
  name: "pdf-files",
  apply: "build",
  generateBundle() {
    const manifest = createRequire(import.meta.url).resolve("pdfjs-dist/package.json");
    const { version } = JSON.parse(readFileSync(manifest, "utf8")) as { version: string };
    for (const [folder, wanted] of Object.entries(FILES)) {
      const path = join(dirname(manifest), folder);
      for (const name of readdirSync(path).filter((name) => wanted.test(name)))
        this.emitFile({
          type: "asset",
          fileName: `a/pdf-${version}/${name}`,
          source: readFileSync(join(path, name)),
        });
    }
  },
};
