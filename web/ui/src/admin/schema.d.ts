// `npm run types` generates these from docs/reference/openapi.json. They are outside src/, where a new file would make
// cargo build the page and the binary again.
export type { components, operations, paths } from "../../node_modules/.generated/api";
