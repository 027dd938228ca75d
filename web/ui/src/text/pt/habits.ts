// Muted conversations, and reminders of unanswered messages.

export const habits = {
  "mute.mute": "Silenciar",
  "mute.unmute": "Deixar de silenciar",
  "mute.muted": "Silenciada",
  "mute.done": "Silenciada. As próximas mensagens serão arquivadas.",
  "mute.undone": "Já não está silenciada.",
  "mute.notice": "Esta conversa está silenciada. As próximas mensagens serão arquivadas.",
  "remind.title": "Lembrar se ninguém responder",
  "remind.set": "Definir lembrete",
  "remind.afterDays": {
    one: "Lembrar após {count} dia sem resposta",
    other: "Lembrar após {count} dias sem resposta",
  },
  "remind.pending": "Lembrete definido",
  "remind.notice": "Irá para a caixa de entrada se ninguém responder até {date}.",
  "remind.cancel": "Cancelar lembrete",
  "remind.came": "Lembrete: ninguém respondeu a tempo",
  "remind.dismiss": "Dispensar",
  "remind.failed": "Não foi possível definir o lembrete. A mensagem é enviada sem ele.",
};
