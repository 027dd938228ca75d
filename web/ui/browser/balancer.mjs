// haproxy in front of the nodes of a cluster, with the configuration of docker-compose.yml: round robin without sticky sessions, and
// TLS that ends at the nodes. Only addresses and ports differ.
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "./harness.mjs";
import { findProgram } from "./programs.mjs";

export const HAPROXY = findProgram("haproxy");
const SHIPPED = new URL("../../../docker/haproxy/haproxy.cfg", import.meta.url);
/** The nodes expect the PROXY protocol from this address alone; tests call them from 127.0.0.1. */
export const BALANCER_ADDRESS = "127.0.0.2";

/** `nodes`: ports of each node for HTTPS and for health checks. */
export async function balance(nodes) {
  const directory = mkdtempSync(join(tmpdir(), "webmail-haproxy-"));
  const control = join(directory, "control");
  // The kernel chooses the port, and haproxy takes the socket over.
  const socket = createServer().listen(0, "127.0.0.1");
  await new Promise((ready) => socket.once("listening", ready));
  const { port } = socket.address();
  const configuration = join(directory, "haproxy.cfg");
  writeFileSync(configuration, configure(readFileSync(SHIPPED, "utf8"), nodes, control));
  const stdio = ["ignore", "ignore", "inherit", socket._handle.fd];
  const haproxy = spawn(HAPROXY, ["-db", "-f", configuration], { stdio });
  const failed = new Promise((_, fail) => haproxy.once("error", fail));
  socket.close();
  const command = (text) => ask(control, text);
  await Promise.race([failed, until("haproxy answers", () => command("show info").catch(() => null))]);
  return {
    url: `https://127.0.0.1:${port}`,
    /** The node that had the last request: its connection expires last. */
    async serving() {
      const sessions = (await command("show sess")).matchAll(/ srv=node(\d) .* age=(\S+) .* exp=(\S+)/g);
      const found = [...sessions].map(([, node, age, expires]) => ({
        node,
        age: ms(age),
        left: ms(expires),
      }));
      found.sort((one, other) => other.left - one.left || one.age - other.age);
      return Number(found[0].node) - 1;
    },
    /** A node that was started again has other ports. */
    async move(index, { https, http }) {
      for (const backend of ["https", "https-running"]) {
        await command(`set server ${backend}/node${index + 1} addr 127.0.0.1 port ${https}`);
        await command(`set server ${backend}/node${index + 1} check-port ${http}`);
      }
    },
    hasReadyNode: async () => /^https,BACKEND,.*,UP,/m.test(await command("show stat")),
    /** Makes the browser connect again. */
    disconnect: (index) => command(`shutdown sessions server https/node${index + 1}`),
    async stop() {
      const ended = new Promise((done) => haproxy.once("exit", done));
      haproxy.kill("SIGKILL");
      await ended;
      rmSync(directory, { recursive: true });
    },
  };
}

/** The shipped configuration for nodes on this machine; of its services only HTTPS. */
function configure(shipped, nodes, control) {
  const sections = shipped.split(/\n(?=(?:global|resolvers|defaults|listen|frontend|backend)\b)/);
  const section = (name) => sections.find((text) => text.startsWith(name));
  const servers = nodes.map(
    ({ https, http }, index) => `server node${index + 1} 127.0.0.1:${https} port ${http}`,
  );
  const https = ["listen https", "backend https-running"].map((name) =>
    section(name)
      .replace(/bind .*/, "bind fd@3")
      .replace(/server [^]*/, servers.join("\n    ")),
  );
  const defaults = section("defaults")
    .replace(/ port 80\b/, "")
    .replace(/ resolvers .*/, ` source ${BALANCER_ADDRESS}`);
  const global = section("global").replace("global\n", `global\n    stats socket ${control} level admin\n`);
  return `${[global, defaults, ...https].join("\n")}\n`;
}

function ask(control, text) {
  return new Promise((done, fail) => {
    let answer = "";
    const socket = connect(control, () => socket.end(`${text}\n`));
    socket.on("data", (data) => (answer += data));
    socket.on("end", () => done(answer));
    socket.on("error", fail);
  });
}

const UNITS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000 };

/** `34m59s` in milliseconds. */
function ms(time) {
  return [...time.matchAll(/(\d+)([dhms])/g)].reduce((sum, [, value, unit]) => sum + value * UNITS[unit], 0);
}
