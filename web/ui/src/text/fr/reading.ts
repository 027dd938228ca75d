// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Masquer le texte cité",
  "reading.fixedFont": "Police à chasse fixe",
  "reading.normalFont": "Police normale",
  "reading.originalColours": "Afficher les couleurs d’origine",
  "reading.darkColours": "Afficher en couleurs sombres",
  "reading.verifiedImages": "Afficher les images des expéditeurs vérifiés",
  "reading.verifiedImagesHint":
    "Sauf dans Indésirables. Les expéditeurs peuvent alors savoir quand vous ouvrez leur message, mais pas d’où.",
};
