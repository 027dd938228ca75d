// Three nodes of one cluster, each a process of its own that can be killed and started again.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { BALANCER_ADDRESS } from "./balancer.mjs";
import { until } from "./harness.mjs";
import { NodeProcess } from "./process.mjs";

const NODES = [0, 1, 2];
/** On a machine that also compiles, syncs to disk take seconds. */
const WAIT_MS_MAX = 180_000;

export class Cluster {
  #directory = mkdtempSync(join(tmpdir(), "webmail-cluster-"));
  /** Processes of nodes that are ready. */
  #processes = [];
  /** The last process of each node, also if it was killed. */
  #latest = [];
  /** All that were ever started. */
  #started = [];

  /** Call `stop` also when it fails. */
  async start() {
    await this.#spawn(0);
    const address = this.#latest[0].address("cluster");
    for (const index of NODES.slice(1)) {
      const { token } = JSON.parse(await this.run(0, "token", "create", "--json"));
      await this.#spawn(index, "--join", address, "--token", token);
    }
    await this.#whole();
  }

  /** Starts a further node with the flags of a join command. */
  async join(index, ...flags) {
    await this.#spawn(index, ...flags);
  }

  /** Runs a command for a node; returns what it prints. */
  async run(index, ...command) {
    const { error, stdout } = await this.#latest[index].command(...command);
    assert.ifError(error);
    return stdout;
  }

  /** Ports of a service on all nodes; `null` where none runs. */
  ports(service) {
    return NODES.map((index) => (this.#processes[index] ? this.port(index, service) : null));
  }

  port(index, service) {
    return Number(this.#latest[index].address(service).split(":").at(-1));
  }

  /** Ends a node as a power cut does. */
  async kill(index) {
    const node = this.#processes[index];
    this.#processes[index] = null;
    await node.stop("SIGKILL");
  }

  /** Starts a killed node; resolves when any node can be killed. */
  async restart(index) {
    await this.#spawn(index);
    await this.#whole();
  }

  async stop() {
    const stopped = this.#started.map((node) => node.stop("SIGKILL"));
    await Promise.allSettled(stopped);
    rmSync(this.#directory, { recursive: true });
    await Promise.all(stopped);
  }

  async #spawn(index, ...more) {
    const names = ["--name", `n${index + 1}`, "--proxy-protocol-from", BALANCER_ADDRESS];
    const node = new NodeProcess(join(this.#directory, `n${index + 1}`), [...names, ...more]);
    this.#latest[index] = node;
    this.#started.push(node);

    await node.ready(WAIT_MS_MAX);
    this.#processes[index] = node;
  }

  /** Waits until every node has all replicas. */
  async #whole() {
    for (const index of NODES) {
      let status;
      const isWhole = async () => {
        const { error, stdout } = await this.#latest[index].command("status", "--json");
        status = error?.message ?? JSON.parse(stdout).outlook.join("; ");
        return status.startsWith("can lose any 1 node");
      };
      await until(`n${index + 1} can lose any node`, isWhole, WAIT_MS_MAX).catch((error) => {
        const logs = this.#processes.map((node) => node.log.join("\n"));
        throw new Error([error.message, status, ...logs].join("\n\n"));
      });
    }
  }
}

/** Delivers a message by SMTP. */
export async function deliver(port, { from, to, subject, text, headers = "", password }) {
  const socket = connect({ port, host: "127.0.0.1" });
  const lines = createInterface({ input: socket })[Symbol.asyncIterator]();
  const answer = async (code) => {
    for (;;) {
      const { value } = await lines.next();
      if (value?.startsWith(`${code}-`)) continue;
      return assert.ok(value?.startsWith(code), value);
    }
  };
  await answer("220");
  const message = `${headers}From: <${from}>\r\nTo: <${to}>\r\nSubject: ${subject}\r\n\r\n${text}\r\n.`;
  const dialogue = [
    ["EHLO client.example.net", "250"],
    ...(password ? [[`AUTH PLAIN ${btoa(`\0${from}\0${password}`)}`, "235"]] : []),
    [`MAIL FROM:<${from}>`, "250"],
    [`RCPT TO:<${to}>`, "250"],
    ["DATA", "354"],
    [message, "250"],
    ["QUIT", "221"],
  ];
  for (const [line, code] of dialogue) {
    socket.write(`${line}\r\n`);
    await answer(code);
  }
  socket.destroy();
}
