// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Ocultar texto citado",
  "reading.fixedFont": "Ver con letra de ancho fijo",
  "reading.normalFont": "Ver con letra normal",
  "reading.originalColours": "Ver colores originales",
  "reading.darkColours": "Ver colores oscuros",
};
