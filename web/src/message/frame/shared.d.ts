// For the type check: what main.js uses of the scripts that precede it in the same module.
declare const darken: typeof import("./dark.js").darken;
declare const keepReadable: typeof import("./dark.js").keepReadable;
declare const arrangeText: typeof import("./layout.js").arrangeText;
declare const fit: typeof import("./fit.js").fit;
declare const isVisible: typeof import("./layout.js").isVisible;
declare const sizeImages: typeof import("./images.js").sizeImages;
declare const labelImages: typeof import("./images.js").labelImages;
declare const markLinks: typeof import("./links.js").markLinks;
declare const uncoverWarnings: typeof import("./links.js").uncoverWarnings;
declare const targetOf: typeof import("./links.js").targetOf;
declare const unlinkDead: typeof import("./links.js").unlinkDead;
declare const markQuote: typeof import("./quotes.js").markQuote;
