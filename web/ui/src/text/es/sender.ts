// Choosing the sender, the time to undo sending, and `mailto:` links.

export const sender = {
  "sender.title": "Enviar desde otra dirección",
  "sender.other": "Otra dirección…",
  "sender.otherHint": "Por ejemplo, una dirección propia con +algo o una dirección enmascarada.",
  "sender.masked": "{address} (enmascarada)",
  "sender.foreignMask":
    "Este mensaje pasó por la dirección enmascarada de otra persona. Responder desde otra dirección podría revelar de quién es.",
  "sender.noImage": "Este archivo no es una imagen que el navegador pueda leer.",
  "sender.undo": "Deshacer el envío",
  "sender.undoHint": "Cuánto espera un mensaje antes de salir.",
  "sender.seconds": "{count} segundos",
  "sender.off": "Desactivado",
  "sender.mailto": "Enlaces de correo",
  "sender.mailtoHint": "Escribir aquí al hacer clic en una dirección de correo de otro sitio.",
  "sender.mailtoUse": "Usar esta aplicación",
  "sender.mailtoAsked": "Falta confirmarlo en el navegador, que puede preguntar en la barra de direcciones.",
};
