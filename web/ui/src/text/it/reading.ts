// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Nascondi testo citato",
  "reading.fixedFont": "Carattere a larghezza fissa",
  "reading.normalFont": "Carattere normale",
  "reading.originalColours": "Mostra colori originali",
  "reading.darkColours": "Mostra colori scuri",
  "reading.verifiedImages": "Mostra le immagini dei mittenti verificati",
  "reading.verifiedImagesHint":
    "Tranne che in Spam. I mittenti potranno sapere quando viene aperto il messaggio, ma non da dove.",
};
