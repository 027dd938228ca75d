// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Ocultar texto citado",
  "reading.fixedFont": "Usar fonte de largura fixa",
  "reading.normalFont": "Usar fonte normal",
  "reading.originalColours": "Mostrar cores originais",
  "reading.darkColours": "Mostrar cores escuras",
};
