// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Geciteerde tekst verbergen",
  "reading.fixedFont": "Lettertype met vaste breedte",
  "reading.normalFont": "Normaal lettertype",
  "reading.originalColours": "Originele kleuren tonen",
  "reading.darkColours": "Donkere kleuren tonen",
  "reading.verifiedImages": "Afbeeldingen van geverifieerde afzenders tonen",
  "reading.verifiedImagesHint":
    "Behalve in Spam. Afzenders kunnen dan zien wanneer hun bericht wordt geopend, maar niet waar.",
};
