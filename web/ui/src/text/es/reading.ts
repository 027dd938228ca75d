// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "Ocultar texto citado",
  "reading.fixedFont": "Ver con letra de ancho fijo",
  "reading.normalFont": "Ver con letra normal",
  "reading.originalColours": "Ver colores originales",
  "reading.darkColours": "Ver colores oscuros",
  "reading.verifiedImages": "Mostrar imágenes de remitentes verificados",
  "reading.verifiedImagesHint":
    "Excepto en Spam. Los remitentes podrán saber cuándo se abre su correo, pero no desde dónde.",
};
