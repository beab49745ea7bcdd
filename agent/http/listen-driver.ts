/** Opens TCP ports. */
import type { Server } from "node:http";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";

/** Splits `host:port`. A result without a host means all addresses. */
export function parseAddr(addr: string): { readonly host?: string; readonly port: number } {
  const colon = addr.lastIndexOf(":");
  const host = addr.slice(0, Math.max(0, colon)).replace(/^\[(.*)\]$/, "$1");
  const port = Number(addr.slice(colon + 1));
  return host === "" ? { port } : { host, port };
}

export function listen(
  server: Pick<Server, "listen" | "once" | "off">,
  where: { readonly host?: string; readonly port: number },
  name: string,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void =>
      reject(new ClusterError("UNAVAILABLE", `cannot listen on ${name}: ${messageOf(error)}`));
    server.once("error", fail);
    server.listen(where, () => {
      server.off("error", fail);
      resolve();
    });
  });
}
