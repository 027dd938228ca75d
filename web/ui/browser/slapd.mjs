// Debian's slapd on loopback, without TLS, with users under `BASE`.
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { homedir, machine, tmpdir } from "node:os";
import { join } from "node:path";
import { PASSWORD, until } from "./harness.mjs";
import { findProgram } from "./programs.mjs";

const CONFIGURATION = new URL("../../../tests/tests/sources/ldap/slapd.conf", import.meta.url);
const PROGRAM = "usr/sbin/slapd";
const ROOT = [join(homedir(), ".cache/mailnode-tools/slapd"), "/"].find((root) =>
  existsSync(join(root, PROGRAM)),
);

export const BASE = "dc=example,dc=org";
export const MANAGER = { dn: `cn=root,${BASE}`, password: "root" };

async function freePort() {
  const socket = createServer();
  await once(socket.listen(0, "127.0.0.1"), "listening");
  const { port } = socket.address();
  await once(socket.close(), "close");
  return port;
}

/** It stops with the test. */
export async function startSlapd(test) {
  assert.ok(ROOT && findProgram("ldapmodify"), "needs slapd and ldapmodify");
  const [cwd, url] = [mkdtempSync(join(tmpdir(), "slapd-")), `ldap://127.0.0.1:${await freePort()}`];
  const configuration = readFileSync(CONFIGURATION, "utf8").replaceAll("@ROOT@", ROOT);
  writeFileSync(join(cwd, "slapd.conf"), configuration.replace(/^TLS.*\n/gm, ""));
  const server = spawn(join(ROOT, PROGRAM), ["-d", "0", "-f", "slapd.conf", "-h", url], {
    cwd,
    env: { LD_LIBRARY_PATH: join(ROOT, `usr/lib/${machine()}-linux-gnu`) },
    stdio: ["ignore", "ignore", "inherit"],
  });
  const ended = once(server, "exit");
  async function stop() {
    server.kill("SIGKILL");
    await ended;
  }
  test.after(() => stop().then(() => rmSync(cwd, { recursive: true })));

  const flags = ["-a", "-x", "-H", url, "-D", MANAGER.dn, "-w", MANAGER.password];
  const apply = (...lines) => execFileSync("ldapmodify", flags, { input: `${lines.join("\n")}\n` });
  await until("slapd listens", () => spawnSync("ldapmodify", flags, { input: "" }).status === 0);
  apply(`dn: ${BASE}`, "objectClass: domain");
  return {
    url,
    stop,
    remove: (uid) => apply(`dn: uid=${uid},${BASE}`, "changetype: delete"),
    add: (uid, mail = `${uid}@example.org`) =>
      apply(
        `dn: uid=${uid},${BASE}`,
        "objectClass: inetOrgPerson",
        `cn: ${uid}`,
        `sn: ${uid}`,
        `mail:: ${btoa(mail)}`,
        `userPassword: ${PASSWORD}`,
      ),
  };
}
