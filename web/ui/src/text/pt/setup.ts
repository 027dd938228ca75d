// Setting up an account: the page of a password link, and the name of the page for devices.
export const setup = {
  "passwordLink.title": "Escolha uma senha",
  "passwordLink.hint": "Pelo menos 8 caracteres, de preferência várias palavras.",
  "passwordLink.submit": "Salvar senha",
  "passwordLink.short": "Esta senha é muito curta.",
  "passwordLink.common": "Esta senha é muito comum.",
  "passwordLink.name": "Esta senha é muito parecida com seu endereço.",
  "passwordLink.sequence": "Esta senha é uma repetição ou uma sequência simples.",
  "passwordLink.unusable": "Esta senha é muito longa ou tem caracteres não permitidos.",
  "passwordLink.unavailable": "Não é possível verificar o link agora. Tente novamente em alguns minutos.",
  "passwordLink.invalidTitle": "Este link não é válido",
  "passwordLink.invalid": "Ele já foi usado, expirou ou está incompleto. Peça outro ao administrador.",
  "passwordLink.doneTitle": "Senha salva",
  "passwordLink.done":
    "Você já pode entrar como {name}. Os programas que usavam a senha antiga precisam da nova.",
  "passwordLink.toLogin": "Ir para o login",
  "programs.title": "Conectar um dispositivo",
};
