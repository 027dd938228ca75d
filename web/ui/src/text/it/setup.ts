// Setting up an account: the page of a password link, and the name of the page for devices.
export const setup = {
  "passwordLink.title": "Scegli una password",
  "passwordLink.hint": "Almeno 8 caratteri, meglio se più parole.",
  "passwordLink.submit": "Salva password",
  "passwordLink.short": "Questa password è troppo corta.",
  "passwordLink.common": "Questa password è troppo comune.",
  "passwordLink.name": "Questa password è troppo simile al tuo indirizzo.",
  "passwordLink.sequence": "Questa password è una ripetizione o una sequenza semplice.",
  "passwordLink.unusable": "Questa password è troppo lunga o contiene caratteri non consentiti.",
  "passwordLink.unavailable": "Al momento non è possibile verificare il link. Riprova tra qualche minuto.",
  "passwordLink.invalidTitle": "Questo link non è valido",
  "passwordLink.invalid":
    "È già stato usato, è scaduto o è incompleto. Chiedine uno nuovo all’amministratore.",
  "passwordLink.doneTitle": "Password salvata",
  "passwordLink.done":
    "Ora puoi accedere come {name}. Ai programmi che usavano la vecchia password serve quella nuova.",
  "passwordLink.toLogin": "Vai all’accesso",
  "programs.title": "Collega un dispositivo",
};
