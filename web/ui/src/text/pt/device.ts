// Texts of notifications and offline reading.
export const device = {
  "device.title": "Este dispositivo",
  "device.offline": "Guardar e-mails para ler offline",
  "device.offlineHint": "As {count} conversas mais recentes da caixa de entrada. São apagadas ao sair.",
  "device.isOffline": "Você está offline. Só é possível ler os e-mails guardados.",
  "device.notStored": "Esta conversa não está disponível offline.",
  "device.needsConnection": "É necessária uma conexão.",
  "push.label": "Notificar com esta página fechada",
  "push.hint": "Usa o serviço push do navegador, que não pode ler seus e-mails. Termina ao sair da conta.",
  "push.waiting": "Aguardando uma notificação de teste…",
  "push.enabled": "Notificações ativadas",
  "push.denied": "O navegador bloqueia as notificações. Permita-as nas configurações dele para este site.",
  "push.unsupported":
    "Este navegador não pode recebê-las aqui. No iPhone, adicione antes a página à Tela de Início.",
  "push.failed":
    "A notificação de teste não chegou. Talvez o navegador ou o servidor não alcance o serviço push.",
};
