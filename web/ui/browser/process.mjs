// Starts and stops node processes. A node that logs a panic, or exits by itself, fails the test that is running.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { afterEach } from "node:test";

export const BINARY = process.env.MAILNODE_BINARY ?? "../../target/release/mailnode";
/** Closed ports on loopback: nothing that a test sends or looks up leaves the machine. */
const ISOLATED = ["--dns", "127.0.0.1:9", "--relay", "127.0.0.1:9"];
/** The tester's own `MAILNODE_…` settings must not change a node. */
export const ENVIRONMENT = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith("MAILNODE_")),
);
const LOG_LINES_MAX = 30;

/** Nodes whose panic or exit no test has reported yet. */
const crashed = new Set();
afterEach(assertNoCrash);

function assertNoCrash() {
  const logs = [...crashed].map(({ log }) => log.join("\n"));
  crashed.clear();
  assert.ok(logs.length === 0, `a node panicked or exited; its log:\n${logs.join("\n\n")}`);
}

export class NodeProcess {
  /** The last lines, or those around the first panic. */
  log = [];
  #child;
  #closed;
  #isStopping = false;
  #linesSincePanic = 0;

  constructor(data, ...flags) {
    const common = ["--data", data, "--ephemeral-ports", "--bind", "127.0.0.1", "--domain", "example.org"];
    const options = { stdio: ["ignore", "ignore", "pipe"], env: ENVIRONMENT };
    this.#child = spawn(BINARY, [...common, ...flags, ...ISOLATED], options);
    createInterface({ input: this.#child.stderr }).on("line", (line) => this.#record(line));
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

  /** Resolves when its whole log has been read; rejects if a node has crashed since the last test ended. */
  async stop(signal) {
    this.#isStopping = true;
    this.#child.kill(signal);
    await this.#closed;
    assertNoCrash();
  }
}
