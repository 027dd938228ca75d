// Texts of the expiry of mail.
export const expiry = {
  "expiry.line": "Los mensajes permanecen aquí {time} y después se eliminan.",
  "expiry.title": "Eliminación automática",
  "expiry.titleOf": "Eliminación automática: {name}",
  "expiry.choice": "Eliminar mensajes antiguos",
  "expiry.default": "Valor del servidor: tras {time}",
  "expiry.defaultNever": "Valor del servidor: nunca",
  "expiry.never": "Nunca",
  "expiry.afterDays": "Tras un número de días",
  "expiry.days": "Días",
  "expiry.hint":
    "Los días cuentan desde que cambias este ajuste o, si es posterior, desde que el mensaje entra en la carpeta.",
  "expiry.stays": "Los mensajes destacados o respondidos se conservan.",
  "expiry.staysInTrash": "Los mensajes destacados se conservan.",
  "expiry.staysInJunk":
    "Se conservan los mensajes destacados, los respondidos y los marcados como «No es spam».",
};
