// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Zitierten Text ausblenden",
  "reading.fixedFont": "In Festbreitenschrift anzeigen",
  "reading.normalFont": "In normaler Schrift anzeigen",
  "reading.originalColours": "Originalfarben anzeigen",
  "reading.darkColours": "Dunkle Farben anzeigen",
  "reading.verifiedImages": "Bilder von bestätigten Absendern anzeigen",
  "reading.verifiedImagesHint":
    "Außer im Ordner Spam. Absender können dann erkennen, wann Sie ihre Nachricht öffnen, aber nicht, wo.",
};
