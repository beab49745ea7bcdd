/** Measures what one agent's connection costs a manager, beside what Node.js alone needs for it. */

import { fork } from "node:child_process";
import { once } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { createSecureContext } from "node:tls";
import { table } from "../../../cli/base/output.ts";
import { SERVER_NAMES } from "../../../shared/domain/api/caller.ts";
import { createRoot } from "../../../shared/node/pki.ts";
import type { KeyPair } from "../../../shared/node/tls.ts";
import { bundle } from "../../lib/bundle.ts";
import { issued } from "../../lib/certificates.ts";
import { whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { usageOf } from "../cluster/process-usage.ts";
import type { ServerStart } from "./server.ts";

const METHOD = `
This process opens idle connections with mutual TLS, ten at a time and each with a certificate of
its own: first to Node's own HTTP/2 server, and then to Skep's gRPC server. The figures are the
server's CPU time and the growth of its RSS. The CPU time depends on the curve that the system's
OpenSSL configuration prefers; OPENSSL_CONF=/dev/null gives OpenSSL's defaults.
`;

const AT_ONCE = 10;

async function open(
  port: number,
  ca: string,
  { certPem, keyPem }: KeyPair,
): Promise<ClientHttp2Session> {
  const session = connect(`https://127.0.0.1:${port}`, {
    secureContext: createSecureContext({ ca, cert: certPem, key: keyPem }),
    servername: SERVER_NAMES.manager,
  });
  await once(session, "remoteSettings");
  return session;
}

async function measure(kind: ServerStart["kind"], root, pairs: readonly KeyPair[]) {
  const count = pairs.length;
  const server = fork(bundle(new URL("./server.ts", import.meta.url)), { execArgv: [] });
  server.send({ kind, rootPem: root.certPem, pair: await issued(root, "s") } satisfies ServerStart);
  const [port] = (await once(server, "message")) as [number];
  const before = usageOf(server.pid ?? 0);
  const sessions: ClientHttp2Session[] = [];
  for (let at = 0; at < count; at += AT_ONCE) {
    const some = pairs.slice(at, at + AT_ONCE);
    sessions.push(...(await Promise.all(some.map((pair) => open(port, root.certPem, pair)))));
  }
  const { cpuMs, rssMiB } = usageOf(server.pid ?? 0);
  for (const session of sessions) session.destroy();
  server.kill();
  return {
    kind,
    cpu: `${((cpuMs - before.cpuMs) / count).toFixed(1)} ms`,
    memory: `${((1024 * (rssMiB - before.rssMiB)) / count).toFixed(0)} KiB`,
  };
}

export const program = declare({
  method: METHOD,
  options: {
    connections: whole("how many are opened", 2_000),
  },
  async run({ connections: length }) {
    const root = await createRoot(Date.now());
    const pairs = await Promise.all(Array.from({ length }, (_, at) => issued(root, `n${at}`)));
    console.log(`${length} idle connections with mutual TLS; each costs the server:`);
    const rows = [await measure("node:http2", root, pairs), await measure("skep", root, pairs)];
    console.log(table(rows, { kind: "", cpu: "CPU TO OPEN", memory: "MEMORY" }));
  },
});
