// Texts of the expiry of mail.
export const expiry = {
  "expiry.line": "As mensagens ficam aqui por {time} e depois são excluídas.",
  "expiry.title": "Exclusão automática",
  "expiry.titleOf": "Exclusão automática: {name}",
  "expiry.choice": "Excluir mensagens antigas",
  "expiry.default": "Padrão do servidor: após {time}",
  "expiry.defaultNever": "Padrão do servidor: nunca",
  "expiry.never": "Nunca",
  "expiry.afterDays": "Após um número de dias",
  "expiry.days": "Dias",
  "expiry.hint":
    "Os dias contam a partir da alteração desta configuração ou, se for depois, da chegada da mensagem à pasta.",
  "expiry.stays": "Mensagens sinalizadas ou respondidas são mantidas.",
  "expiry.staysInTrash": "Mensagens sinalizadas são mantidas.",
  "expiry.staysInJunk": "Mensagens sinalizadas, respondidas ou marcadas como “Não é spam” são mantidas.",
};
