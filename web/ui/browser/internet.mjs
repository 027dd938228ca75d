// What a new server talks to, on loopback: knot as the whole DNS, pebble as a CA, and a relay.
import { execFileSync, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { homedir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { until } from "./harness.mjs";

/** A program that `.ci/setup` has unpacked, or the system's. */
const unpacked = (name, file) =>
  [join(homedir(), ".cache/mailnode-tools", name), "/"].map((root) => join(root, file)).find(existsSync);
export const KNOT = unpacked("knot", "usr/sbin/knotd");
export const PEBBLE = unpacked("pebble", "usr/bin/pebble");

/** For a server with fixed ports. */
export const ownAddress = () => `127.${randomInt(200, 250)}.${randomInt(256)}.${randomInt(1, 255)}`;

function serve(program, args, env) {
  const child = spawn(program, args, { env, stdio: "ignore" });
  const closed = once(child, "close");
  return () => (child.kill("SIGKILL"), closed);
}

/** `publish` replaces all records. */
export async function startDns(folder) {
  const [ip, zone, configuration] = [ownAddress(), join(folder, "zone"), join(folder, "knot.conf")];
  let serial = 0;
  const write = (records) =>
    writeFileSync(
      zone,
      `$TTL 1\n@ SOA ns.invalid. a.invalid. ${++serial} 1h 1h 1d 1\n@ NS ns.invalid.\n${records}\n`,
    );
  write("");
  writeFileSync(
    configuration,
    `server:\n  rundir: ${folder}\n  listen: ${ip}@22053\ndatabase:\n  storage: ${folder}\n` +
      `zone:\n  - domain: .\n    file: ${zone}\n    journal-content: none\n`,
  );
  const stop = serve(KNOT, ["--config", configuration]);
  await until("knot is running", () => existsSync(join(folder, "knot.sock")));
  function publish(records) {
    write(records);
    execFileSync(join(KNOT, "../knotc"), ["--config", configuration, "--blocking", "zone-reload"]);
  }
  return { address: `${ip}:22053`, publish, stop };
}

/** `certificate` is the file with which a node trusts its port. */
export function startCa(folder, dns, portOffset) {
  const ip = ownAddress();
  const [certificate, privateKey, file] = ["ca.pem", "ca.key", "pebble.json"].map((name) =>
    join(folder, name),
  );
  const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext subjectAltName=IP:${ip}`;
  const more = ["-addext", "basicConstraints=CA:FALSE", "-out", certificate, "-keyout", privateKey];
  execFileSync("openssl", [...request.split(" "), ...more], { stdio: "ignore" });
  const ports = { listenAddress: `${ip}:14000`, httpPort: portOffset + 80, tlsPort: portOffset + 443 };
  writeFileSync(file, JSON.stringify({ pebble: { certificate, privateKey, ...ports } }));
  const stop = serve(PEBBLE, ["-config", file, "-dnsserver", dns], { PEBBLE_VA_NOSLEEP: "1" });
  return { directory: `https://${ip}:14000/dir`, certificate, stop };
}

/** Accepts every message with `remark`; `lines` has all that it has received. */
export async function startRelay(remark) {
  const lines = [];
  const replies = { EHLO: "250-relay\r\n250 AUTH PLAIN", AUTH: "235 ok", DATA: "354 go on", QUIT: "221 bye" };
  const server = createServer((socket) => {
    let isData = false;
    socket.write("220 relay\r\n");
    const reader = createInterface({ input: socket }).on("error", () => socket.destroy());
    reader.on("line", (line) => {
      lines.push(line);
      if (isData && line !== ".") return;
      isData = line === "DATA";
      socket.write(`${replies[line.slice(0, 4)] ?? `250 ${remark}`}\r\n`);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { address: `127.0.0.1:${server.address().port}`, lines, stop: () => server.close() };
}
