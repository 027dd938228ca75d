// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Hide quoted text",
  "reading.fixedFont": "Show in fixed-width font",
  "reading.normalFont": "Show in normal font",
  "reading.originalColours": "Show original colours",
  "reading.darkColours": "Show dark colours",
  "reading.verifiedImages": "Show images from verified senders",
  "reading.verifiedImagesHint":
    "Except in Junk. Senders can then tell when you open their mail, but not from where.",
};
