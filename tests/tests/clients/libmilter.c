/* A content filter on libmilter. Arguments: its socket, and "all" or "end" for the steps that it asks for.
 * The HELO name or a recipient's detail says what it decides. At the end it writes what it was told into header fields,
 * and if the last recipient says so, it quarantines the message, or replaces its body and that recipient. */

#include <libmilter/mfapi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct session {
    char host[256], helo[256];
};

static sfsistat decide(SMFICTX *context, const char *text) {
    if (strstr(text, "accept")) return SMFIS_ACCEPT;
    if (strstr(text, "discard")) return SMFIS_DISCARD;
    if (strstr(text, "defer")) return SMFIS_TEMPFAIL;
    if (!strstr(text, "reject")) return SMFIS_CONTINUE;
    smfi_setreply(context, "550", "5.7.1", "100%% unwanted");
    return SMFIS_REJECT;
}

static sfsistat on_connect(SMFICTX *context, char *host, _SOCK_ADDR *address) {
    struct session *session = calloc(1, sizeof *session);
    snprintf(session->host, sizeof session->host, "%s", host);
    smfi_setpriv(context, session);
    return SMFIS_CONTINUE;
}

static sfsistat on_helo(SMFICTX *context, char *name) {
    struct session *session = smfi_getpriv(context);
    snprintf(session->helo, sizeof session->helo, "%s", name);
    return decide(context, name);
}

static sfsistat on_path(SMFICTX *context, char **arguments) {
    return decide(context, arguments[0]);
}

static sfsistat on_end(SMFICTX *context) {
    static char *macros[] = {"i", "j", "_", "{daemon_name}", "{client_name}", "{auth_type}", "{auth_authen}",
                             "{mail_addr}", "{rcpt_addr}", NULL};
    struct session *session = smfi_getpriv(context);
    char line[512];
    if (session) {
        smfi_addheader(context, "X-Host", session->host);
        smfi_addheader(context, "X-Helo", session->helo);
    }
    for (char **name = macros; *name; name++) {
        char *value = smfi_getsymval(context, *name);
        snprintf(line, sizeof line, "%s=%s", *name, value ? value : "none");
        smfi_addheader(context, "X-Macro", line);
    }

    char *recipient = smfi_getsymval(context, "{rcpt_addr}");
    if (recipient && strstr(recipient, "virus")) smfi_quarantine(context, "Eicar");
    if (recipient && strstr(recipient, "clean")) {
        snprintf(line, sizeof line, "<%s>", recipient);
        smfi_delrcpt(context, line);
        smfi_addrcpt(context, "<ann@example.org>");
        smfi_replacebody(context, (unsigned char *)"cleaned\n", 8);
    }
    return SMFIS_CONTINUE;
}

static sfsistat on_close(SMFICTX *context) {
    free(smfi_getpriv(context));
    smfi_setpriv(context, NULL);
    return SMFIS_CONTINUE;
}

int main(int count, char **arguments) {
    struct smfiDesc filter = {.xxfi_name = "test", .xxfi_version = SMFI_VERSION,
                              .xxfi_flags = SMFIF_ADDHDRS | SMFIF_CHGBODY | SMFIF_ADDRCPT | SMFIF_DELRCPT |
                                            SMFIF_QUARANTINE,
                              .xxfi_eom = on_end, .xxfi_close = on_close};
    if (count != 3) return 2;
    if (strcmp(arguments[2], "all") == 0) {
        filter.xxfi_connect = on_connect;
        filter.xxfi_helo = on_helo;
        filter.xxfi_envfrom = filter.xxfi_envrcpt = on_path;
    }
    return smfi_setconn(arguments[1]) != MI_SUCCESS || smfi_register(filter) != MI_SUCCESS || smfi_main() != MI_SUCCESS;
}
