// The recommended rules for JavaScript, TypeScript and Svelte. Paths are relative to the repository's root.
import js from "@eslint/js";
import svelte from "eslint-plugin-svelte";
import globals from "globals";
import typescript from "typescript-eslint";

export default [
  js.configs.recommended,
  ...typescript.configs.recommended,
  ...svelte.configs.recommended,
  { languageOptions: { globals: globals.browser } },
  // Tests and tools run in Node, and pass functions to the browser.
  { files: ["web/ui/{browser,dev}/**", "web/ui/*", "{bench,tests}/**"], languageOptions: { globals: globals.node } },
  {
    files: ["**/*.svelte", "**/*.svelte.ts", "**/*.svelte.js"],
    languageOptions: { parserOptions: { parser: typescript.parser } },
  },
];
