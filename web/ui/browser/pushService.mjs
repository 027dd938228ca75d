// A push service on loopback, which decrypts what a node posts to it.
import { execFileSync } from "node:child_process";
import { createDecipheriv, createECDH, hkdfSync, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";

const NEW_CERTIFICATE =
  "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=push -keyout key -out cert " +
  "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE";

/** RFC 8291 section 3.4. */
function decrypt(body, pair, auth) {
  const [salt, sender] = [body.subarray(0, 16), body.subarray(21, 86)];
  const info = Buffer.concat([Buffer.from("WebPush: info\0"), pair.getPublicKey(), sender]);
  const secret = hkdfSync("sha256", pair.computeSecret(sender), auth, info, 32);
  const derive = (name, bytes) =>
    Buffer.from(hkdfSync("sha256", secret, salt, `Content-Encoding: ${name}\0`, bytes));
  const cipher = createDecipheriv("aes-128-gcm", derive("aes128gcm", 16), derive("nonce", 12));
  const text = cipher.update(body.subarray(86, -16));
  return text.subarray(0, text.lastIndexOf(2)).toString();
}

/** Calls `receive` with the text of each push message. */
export async function pushService(receive) {
  const cwd = mkdtempSync(join(tmpdir(), "push-"));
  execFileSync("openssl", NEW_CERTIFICATE.split(" "), { cwd, stdio: "ignore" });
  const [key, cert] = ["key", "cert"].map((name) => readFileSync(join(cwd, name)));
  const [pair, auth] = [createECDH("prime256v1"), randomBytes(16)];
  const keys = { p256dh: pair.generateKeys("base64url"), auth: auth.toString("base64url") };
  const server = createServer({ key, cert }, async (request, response) => {
    await receive(decrypt(await buffer(request), pair, auth));
    response.writeHead(201, { connection: "close" }).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    subscription: { endpoint: `https://127.0.0.1:${server.address().port}/device`, keys },
    certificate: join(cwd, "cert"),
    stop() {
      server.close();
      rmSync(cwd, { recursive: true });
    },
  };
}
