// For the type check: what main.js uses of the scripts that precede it in the same module.
declare const darken: typeof import("./dark.js").darken;
declare const arrangeText: typeof import("./layout.js").arrangeText;
declare const fit: typeof import("./layout.js").fit;
declare const isVisible: typeof import("./layout.js").isVisible;
declare const sizeImages: typeof import("./layout.js").sizeImages;
declare const markLinks: typeof import("./links.js").markLinks;
declare const uncoverWarnings: typeof import("./links.js").uncoverWarnings;
declare const markQuote: typeof import("./quotes.js").markQuote;
