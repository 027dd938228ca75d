// Starts and stops node processes, for the browser tests and the benchmarks. `assertNoCrash` fails once a
// node has logged a panic or exited by itself.
import assert from "node:assert/strict";
import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";

export const BINARY = process.env.MAILNODE_BINARY ?? "../../target/release/mailnode";
/** On loopback, so that nothing that a node sends or looks up leaves the machine. */
const CLOSED_PORT = "127.0.0.1:9";
/** The tester's own `MAILNODE_…` settings must not change a node. */
export const ENVIRONMENT = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith("MAILNODE_")),
);
export const PASSWORD = "wind over water";
export const WAIT_MS_MAX = 60_000;
const LOG_LINES_MAX = 30;

/** Nodes whose panic or exit no test has reported yet. */
const crashed = new Set();

export function assertNoCrash() {
  const logs = [...crashed].map(({ log }) => log.join("\n"));
  crashed.clear();
  assert.ok(logs.length === 0, `a node panicked or exited; its log:\n${logs.join("\n\n")}`);
}

/** Waits until `check` returns something. */
export async function until(what, check, waitMsMax = WAIT_MS_MAX) {
  const end = Date.now() + waitMsMax;
  for (;;) {
    const value = await check();
    if (value) return value;
    if (Date.now() > end) throw new Error(`timed out: ${what}`);
    await pause(100);
  }
}

export class NodeProcess {
  /** The last lines, or those around the first panic. */
  log = [];
  #binary;
  #data;
  #env;
  #child;
  #closed;
  #isStopping = false;
  #linesSincePanic = 0;

  /** Does not wait. With `stderr: "ignore"` the log is not read, and panics go unnoticed. */
  constructor(data, flags = [], options = {}) {
    const { binary = BINARY, env = ENVIRONMENT, stderr = "pipe" } = options;
    const { domain = "example.org", dns = CLOSED_PORT, relay = CLOSED_PORT } = options;
    this.#binary = binary;
    this.#data = data;
    this.#env = env;

    const common = ["--data", data, "--ephemeral-ports", "--bind", "127.0.0.1", "--domain", domain];
    const args = [...common, ...flags, "--dns", dns, "--relay", relay];
    this.#child = spawn(binary, args, { stdio: ["ignore", "ignore", stderr], env });

    if (this.#child.stderr) {
      createInterface({ input: this.#child.stderr }).on("line", (line) => this.#record(line));
    }
    this.#closed = once(this.#child, "close").then(([code, signal]) => {
      if (this.#isStopping) return;
      this.log.push(`exited with ${code ?? signal}`);
      crashed.add(this);
    });
  }

  #record(line) {
    const isPanic = line.includes("panicked at");
    if (isPanic) crashed.add(this);
    if (isPanic || this.#linesSincePanic > 0) this.#linesSincePanic += 1;
    if (this.#linesSincePanic <= LOG_LINES_MAX / 2) this.log = [...this.log.slice(1 - LOG_LINES_MAX), line];
  }

  /** Throws if it has exited: waiting for it to be ready would take until the deadline. */
  assertRunning() {
    const { exitCode, signalCode } = this.#child;
    assert.ok(exitCode === null && signalCode === null, `the node exited:\n${this.log.join("\n")}`);
  }

  /** Resolves when it accepts writes. */
  async ready(waitMsMax = WAIT_MS_MAX) {
    const isReady = async () => {
      this.assertRunning();
      const { error, stdout } = await this.command("status", "--json");
      return !error && JSON.parse(stdout).available;
    };
    await until(`${this.#data} is ready`, isReady, waitMsMax);
  }

  /** Runs a command of its CLI, with `PASSWORD` as input; resolves to `{ error, stdout }`. */
  command(...words) {
    return new Promise((done) => {
      const args = ["--data", this.#data, ...words];
      const options = { env: this.#env };
      const child = execFile(this.#binary, args, options, (error, stdout) => done({ error, stdout }));
      child.stdin.on("error", () => {}).end(`${PASSWORD}\n`);
    });
  }

  /** The same, but blocks and returns the result of `spawnSync`. */
  commandSync(...words) {
    const options = { input: `${PASSWORD}\n`, encoding: "utf8", env: this.#env };
    return spawnSync(this.#binary, ["--data", this.#data, ...words], options);
  }

  get pid() {
    return this.#child.pid;
  }

  get listeners() {
    return JSON.parse(readFileSync(join(this.#data, "listeners.json"), "utf8")).listeners;
  }

  address(service) {
    return this.listeners.find(({ name }) => name === service).address;
  }

  /** Resolves when its whole log has been read; rejects if a node has crashed since the last test ended. */
  async stop(signal) {
    this.#isStopping = true;
    this.#child.kill(signal);
    await this.#closed;
    assertNoCrash();
  }
}
