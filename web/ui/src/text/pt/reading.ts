// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Ocultar texto citado",
  "reading.fixedFont": "Usar fonte de largura fixa",
  "reading.normalFont": "Usar fonte normal",
  "reading.originalColours": "Mostrar cores originais",
  "reading.darkColours": "Mostrar cores escuras",
  "reading.verifiedImages": "Mostrar imagens de remetentes verificados",
  "reading.verifiedImagesHint":
    "Exceto em Spam. Os remetentes poderão saber quando você abre a mensagem, mas não de onde.",
};
