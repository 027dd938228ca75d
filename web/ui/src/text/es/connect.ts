// Texts of the settings page that connects a device.
export const connect = {
  "programs.programs": "Programas de correo",
  "programs.hint":
    "Casi todos los programas solo necesitan tu dirección y una contraseña. Si el tuyo pide más, introduce estos datos.",
  "programs.server": "Servidor",
  "programs.user": "Nombre de usuario",
  "programs.appPassword": "Una contraseña de aplicación",
  "programs.anyPassword": "Una contraseña de aplicación o la tuya",
  "programs.imap": "Entrante (IMAP)",
  "programs.smtp": "Saliente (SMTP)",
  "programs.pop3": "POP3",
  "programs.port": "Puerto {port} con {tls}",
  "programs.otherPort": "o puerto {port} con {tls}",
  "programs.apple": "iPhone, iPad y Mac",
  "programs.appleHint": "Descarga el perfil en Safari e instálalo en los ajustes del dispositivo.",
  "programs.profile": "Perfil",
  "programs.download": "Descargar perfil",
  "programs.passwordHint":
    "Crea una para cada dispositivo e introdúcela allí. Sirve para el correo, los contactos y el calendario, y puedes revocarla por separado.",
  "programs.pointer":
    "Los servidores, los puertos y el perfil para dispositivos de Apple tienen su propia página.",
  "programs.everything": "Correo, contactos y calendario",
  "programs.mail": "Correo",
  "programs.dav": "Calendario y contactos",
  "programs.davHint":
    "En Android, introduce estos datos en DAVx5. En Thunderbird, añade un calendario en la red y una libreta CardDAV.",
};
