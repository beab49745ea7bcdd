/** The three proxies of the benchmark. They run on one host, and lead to the same task. */
import { spawn } from "node:child_process";
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { condaProgram } from "../../lib/hosts/conda.ts";
import type { Host } from "../../lib/hosts.ts";
import { selfSigned } from "../../lib/self-signed.ts";

export interface Site {
  readonly host: string;
  /** ADDRESS:PORT */
  readonly server: string;
}

export interface Proxy {
  readonly name: string;
  readonly port: number;
  /** What a request needs to pass the site's rules. */
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Writes the configuration and has it loaded. Skep's edge follows labels instead. */
  readonly configure?: (sites: readonly Site[]) => Promise<void>;
}

export const SKEP: Proxy = { name: "Skep", port: 443 };
const HAPROXY_PORT = 8443;
const TRAEFIK_PORT = 9443;

/** Returns the path of a file with a certificate and its key, of the kind that Skep orders. */
export async function writeSelfSigned(host: Host): Promise<string> {
  const { certificatePem, keyPem } = await selfSigned("bench");
  const file = join(host.folder, "bench.pem");
  writeFileSync(file, certificatePem + keyPem);
  return file;
}

export function haproxy(host: Host, certificate: string): Proxy {
  const [config, map] = [join(host.folder, "bare.cfg"), join(host.folder, "bare.map")];
  const configure = async (sites: readonly Site[]): Promise<void> => {
    const lines = [
      ...["global", "maxconn 4000"],
      ...["defaults", "mode http", "option forwardfor"],
      ...["timeout connect 5s", "timeout client 1m", "timeout server 1m"],
      ...["frontend https", `bind :${HAPROXY_PORT} ssl crt ${certificate} alpn h2,http/1.1`],
      `use_backend %[req.hdr(host),field(1,:),lower,map(${map})]`,
      ...sites.flatMap(({ host, server }) => [`backend ${host}`, `server task ${server}`]),
    ];
    writeFileSync(config, `${lines.join("\n")}\n`);
    writeFileSync(map, sites.map((site) => `${site.host} ${site.host}\n`).join(""));
    const before = await listenersOf(host, HAPROXY_PORT);
    await host.runOk("haproxy", "-D", "-f", config, "-sf", ...before.map(String));
  };
  return { name: "HAProxy", port: HAPROXY_PORT, configure };
}

/** The process ends with the host. */
export function traefik(host: Host, certificate: string): Proxy {
  const config = join(host.folder, "traefik.yml");
  const configure = async (sites: readonly Site[]): Promise<void> => {
    const each = (value: (site: Site, name: string) => object): object =>
      Object.fromEntries(sites.map((site, at) => [`s${at}`, value(site, `s${at}`)]));
    const http = {
      routers: each(({ host }, service) => ({ rule: `Host(\`${host}\`)`, service, tls: {} })),
      services: each(({ server }) => ({
        loadBalancer: { servers: [{ url: `http://${server}` }] },
      })),
    };
    const defaultCertificate = { certFile: certificate, keyFile: certificate };
    const tls = { stores: { default: { defaultCertificate } } };
    writeFileSync(`${config}.new`, JSON.stringify({ http, tls }));
    renameSync(`${config}.new`, config);
  };
  writeFileSync(config, "{}");
  // The host's own Debian lacks Traefik, so only the network is the host's.
  const [command = "", ...words] = [
    ...[...host.station.enter, condaProgram("traefik")],
    ...["--global.checknewversion=false", "--global.sendanonymoususage=false"],
    ...[`--entrypoints.https.address=:${TRAEFIK_PORT}`, `--providers.file.filename=${config}`],
    "--providers.providersthrottleduration=10ms",
  ];
  spawn(command, words, { stdio: "ignore" }).unref();
  return { name: "Traefik", port: TRAEFIK_PORT, configure };
}

/** Returns the ids, inside the host, of the processes that listen on the port. */
async function listenersOf(host: Pick<Host, "runOk">, port: number): Promise<readonly number[]> {
  const sockets = await host.runOk("ss", "-Hltnp", `sport = ${port}`);
  return [...new Set([...sockets.matchAll(/pid=(\d+)/g)].map(([, pid]) => Number(pid)))];
}

/** Returns the ids, on this machine, of the proxy's processes. */
export function processesOf(host: Host, { port }: Proxy): Promise<readonly number[]> {
  return listenersOf(host.station, port);
}
