// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Hide quoted text",
  "reading.fixedFont": "Show in fixed-width font",
  "reading.normalFont": "Show in normal font",
  "reading.originalColours": "Show original colours",
  "reading.darkColours": "Show dark colours",
};
