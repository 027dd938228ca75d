// Muted conversations, and reminders of unanswered messages.

export const habits = {
  "mute.mute": "Silenciar",
  "mute.unmute": "Dejar de silenciar",
  "mute.muted": "Silenciada",
  "mute.done": "Silenciada. Los próximos mensajes se archivarán.",
  "mute.undone": "Ya no está silenciada.",
  "mute.notice": "Esta conversación está silenciada. Los próximos mensajes se archivarán.",
  "remind.title": "Recordarme si nadie responde",
  "remind.set": "Crear recordatorio",
  "remind.afterDays": {
    one: "Recordarme tras {count} día sin respuesta",
    other: "Recordarme tras {count} días sin respuesta",
  },
  "remind.pending": "Con recordatorio",
  "remind.notice": "Irá a la bandeja de entrada si nadie responde antes de esta fecha: {date}.",
  "remind.cancel": "Cancelar recordatorio",
  "remind.came": "Recordatorio: nadie respondió a tiempo",
  "remind.dismiss": "Descartar",
  "remind.failed": "No se pudo crear el recordatorio. El mensaje se envía sin él.",
};
