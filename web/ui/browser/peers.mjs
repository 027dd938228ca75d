// What a node talks to: a remote mail server, a milter, and providers that send reports.
import { once } from "node:events";
import { createServer } from "node:net";
import { createInterface } from "node:readline";
import { gzipSync } from "node:zlib";

async function listen(serve) {
  const server = createServer((socket) => serve(socket.on("error", () => {}).unref()));
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `127.0.0.1:${server.address().port}`;
}

/** Returns the address of a mail server that answers each RCPT command with `replyTo(line)`. */
export const mailServer = (replyTo) =>
  listen((socket) => {
    let isData = false;
    socket.write("220 mx.example.net\r\n");
    createInterface({ input: socket })
      .on("error", () => {})
      .on("line", (line) => {
        if (isData && line !== ".") return;
        isData = line === "DATA";
        if (line === "QUIT") socket.end("221 Bye\r\n");
        else
          socket.write(`${isData ? "354 Go ahead" : line.startsWith("RCPT") ? replyTo(line) : "250 OK"}\r\n`);
      });
  });

/** Returns the address of a milter that quarantines the mail of one sender. */
export const milter = (sender, reason) =>
  listen((socket) => {
    const send = (text) =>
      socket.write(Buffer.concat([Buffer.from([0, 0, 0, text.length]), Buffer.from(text)]));
    let [input, isSuspect] = [Buffer.alloc(0), false];
    socket.on("data", (data) => {
      input = Buffer.concat([input, data]);
      while (input.length > 4 && input.length >= 4 + input.readUInt32BE()) {
        const packet = input.toString("latin1", 4, 4 + input.readUInt32BE());
        input = input.subarray(4 + packet.length);
        if (packet[0] === "M") isSuspect = packet.includes(sender);
        if (packet[0] === "E" && isSuspect) send(`q${reason}\0`);
        // Version 6, may quarantine, wants every step.
        if (packet[0] === "O") send("O\0\0\0\x06\0\0\0\x20\0\0\0\0");
        else if (!"ADKQ".includes(packet[0])) send("c");
      }
    });
  });

const dayStart = (daysAgo) => (Math.floor(Date.now() / 86_400_000) - daysAgo) * 86_400;
const reportMail = (type, name, content) => ({
  from: "reports@example.net",
  subject: "Report Domain: example.org",
  headers: `Content-Type: ${type}; name="${name}"\r\nContent-Transfer-Encoding: base64\r\n`,
  text: gzipSync(content).toString("base64").replace(/.{76}/g, "$&\r\n"),
});

/** After the sample in RFC 9990, appendix B. */
export function dmarcReport(organization, daysAgo, passed, failed) {
  const record = (
    address,
    count,
    result,
  ) => `<record><row><source_ip>${address}</source_ip><count>${count}</count>
    <policy_evaluated><disposition>none</disposition><dkim>${result}</dkim><spf>fail</spf></policy_evaluated></row>
    <identifiers><header_from>example.org</header_from></identifiers></record>`;
  const xml = `<feedback><report_metadata><org_name>${organization.replaceAll("<", "&lt;")}</org_name>
    <report_id>${daysAgo}</report_id>
    <date_range><begin>${dayStart(daysAgo)}</begin><end>${dayStart(daysAgo - 1)}</end></date_range></report_metadata>
    <policy_published><domain>example.org</domain><p>none</p></policy_published>
    ${record("192.0.2.10", passed, "pass")}${record("203.0.113.77", failed, "fail")}</feedback>`;
  return reportMail("application/gzip", "report.xml.gz", xml);
}

/** After the sample in RFC 8460, appendix B. */
export function tlsReport(organization, daysAgo, passed, failed) {
  const time = (daysAgo) => new Date(dayStart(daysAgo) * 1000).toISOString();
  const policy = {
    policy: { "policy-type": "sts", "policy-domain": "example.org" },
    summary: { "total-successful-session-count": passed, "total-failure-session-count": failed },
    "failure-details": [
      {
        "result-type": "certificate-expired",
        "sending-mta-ip": "2001:db8::1",
        "failed-session-count": failed,
      },
    ],
  };
  const report = {
    "organization-name": organization,
    "date-range": { "start-datetime": time(daysAgo), "end-datetime": time(daysAgo - 1) },
    "report-id": String(daysAgo),
    policies: [policy],
  };
  return reportMail("application/tlsrpt+gzip", "report.json.gz", JSON.stringify(report));
}
