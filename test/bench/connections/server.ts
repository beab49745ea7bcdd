/** A server without any calls, in its own process. It answers its start with its port. */
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { GrpcServer } from "../../../shared/node/grpc/server.ts";
import { type KeyPair, TlsIdentity } from "../../../shared/node/tls.ts";
import { silentLogger } from "../../../shared/util/logger.ts";

export interface ServerStart {
  readonly kind: "node:http2" | "skep";
  readonly rootPem: string;
  readonly pair: KeyPair;
}

async function listen({ kind, rootPem, pair }: ServerStart): Promise<number> {
  if (kind === "skep") {
    const identity = new TlsIdentity(rootPem, pair);
    const server = new GrpcServer({ identity, authorize: () => undefined, log: silentLogger });
    return server.listen("127.0.0.1:0");
  }
  const tls = { ca: rootPem, cert: pair.certPem, key: pair.keyPem, requestCert: true };
  const server = createSecureServer(tls).listen(0, "127.0.0.1");
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

process.on("disconnect", () => process.exit(0));
const [start] = (await once(process, "message")) as [ServerStart];
process.send?.(await listen(start));
