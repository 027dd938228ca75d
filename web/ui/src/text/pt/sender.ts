// Choosing the sender, the time to undo sending, and `mailto:` links.

export const sender = {
  "sender.title": "Enviar de outro endereço",
  "sender.other": "Outro endereço…",
  "sender.otherHint": "Por exemplo, o seu endereço com +algo ou um dos seus endereços mascarados.",
  "sender.masked": "{address} (mascarado)",
  "sender.foreignMask":
    "Esta mensagem passou pelo endereço mascarado de outra pessoa. Uma resposta de outro endereço pode revelar de quem ele é.",
  "sender.noImage": "O navegador não consegue ler isto como imagem.",
  "sender.undo": "Desfazer o envio",
  "sender.undoHint": "Quanto tempo uma mensagem espera antes de sair.",
  "sender.seconds": "{count} segundos",
  "sender.off": "Desativado",
  "sender.mailto": "Links de e-mail",
  "sender.mailtoHint": "Escrever aqui ao clicar em um endereço de e-mail de outro site.",
  "sender.mailtoUse": "Usar este app",
  "sender.mailtoAsked": "Confirme no navegador, que pode perguntar na barra de endereços.",
};
