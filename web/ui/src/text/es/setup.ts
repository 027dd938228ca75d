// Setting up an account: the page of a password link, and the name of the page for devices.
export const setup = {
  "passwordLink.title": "Elige una contraseña",
  "passwordLink.hint": "Al menos 8 caracteres; mejor, varias palabras.",
  "passwordLink.submit": "Guardar contraseña",
  "passwordLink.short": "Esta contraseña es demasiado corta.",
  "passwordLink.common": "Esta contraseña es demasiado común.",
  "passwordLink.name": "Esta contraseña se parece demasiado a tu dirección.",
  "passwordLink.sequence": "Esta contraseña es una repetición o una secuencia simple.",
  "passwordLink.unusable": "Esta contraseña es demasiado larga o tiene caracteres no permitidos.",
  "passwordLink.unavailable": "Ahora no se puede comprobar el enlace. Inténtalo en unos minutos.",
  "passwordLink.invalidTitle": "Este enlace no es válido",
  "passwordLink.invalid": "Ya se usó, ha caducado o está incompleto. Pide otro a tu administrador.",
  "passwordLink.doneTitle": "Contraseña guardada",
  "passwordLink.done":
    "Ya puedes iniciar sesión como {name}. Los programas que usaban la contraseña anterior necesitan la nueva.",
  "passwordLink.toLogin": "Ir al inicio de sesión",
  "programs.title": "Conectar un dispositivo",
};
