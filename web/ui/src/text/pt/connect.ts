// Texts of the settings page that connects a device.
export const connect = {
  "programs.programs": "Programas de e-mail",
  "programs.hint":
    "A maioria dos programas só precisa do endereço e de uma senha. Se o seu pedir mais, insira estes dados.",
  "programs.server": "Servidor",
  "programs.user": "Nome de usuário",
  "programs.appPassword": "Uma senha de app",
  "programs.anyPassword": "Uma senha de app ou a sua",
  "programs.imap": "Entrada (IMAP)",
  "programs.smtp": "Saída (SMTP)",
  "programs.pop3": "POP3",
  "programs.port": "Porta {port} com {tls}",
  "programs.otherPort": "ou porta {port} com {tls}",
  "programs.apple": "iPhone, iPad e Mac",
  "programs.appleHint": "Baixe o perfil no Safari e instale-o nos ajustes do dispositivo.",
  "programs.profile": "Perfil",
  "programs.download": "Baixar perfil",
  "programs.passwordHint":
    "Crie uma para cada dispositivo e digite-a nele. Ela vale para e-mail, contatos e calendário, e pode ser revogada separadamente.",
  "programs.pointer": "Servidores, portas e o perfil para dispositivos da Apple têm uma página própria.",
  "programs.everything": "E-mail, contatos e calendário",
  "programs.mail": "E-mail",
  "programs.dav": "Calendário e contatos",
  "programs.davHint":
    "No Android, digite estes dados no DAVx5. No Thunderbird, adicione uma agenda na rede e um catálogo CardDAV.",
};
