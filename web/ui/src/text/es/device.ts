// Texts of notifications and offline reading.
export const device = {
  "device.title": "Este dispositivo",
  "device.offline": "Guardar correo para leer sin conexión",
  "device.offlineHint": "Las {count} conversaciones más recientes de Recibidos. Se borran al cerrar sesión.",
  "device.isOffline": "Sin conexión. Solo puedes leer el correo guardado.",
  "device.notStored": "Esta conversación no está disponible sin conexión.",
  "device.needsConnection": "Se necesita conexión.",
  "push.label": "Avisarme con esta página cerrada",
  "push.hint": "Usa el servicio push del navegador, que no puede leer tu correo. Termina al cerrar sesión.",
  "push.waiting": "Esperando una notificación de prueba…",
  "push.enabled": "Notificaciones activadas",
  "push.denied": "El navegador bloquea las notificaciones. Permítelas en sus ajustes para este sitio.",
  "push.unsupported":
    "Este navegador no puede recibirlas aquí. En un iPhone, añade antes la página a la pantalla de inicio.",
  "push.failed":
    "No llegó la notificación de prueba. Puede que el navegador o el servidor no alcancen el servicio push.",
};
