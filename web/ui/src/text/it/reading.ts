// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Nascondi testo citato",
  "reading.fixedFont": "Carattere a larghezza fissa",
  "reading.normalFont": "Carattere normale",
  "reading.originalColours": "Mostra colori originali",
  "reading.darkColours": "Mostra colori scuri",
};
