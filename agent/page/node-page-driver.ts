/** This node's web page at `--ui-addr`, in a thread of its own. */

import { rmSync } from "node:fs";
import type { Server } from "node:http";
import { join } from "node:path";
import type { NodePage } from "../../shared/contract/node.ts";
import type { KeyPair } from "../../shared/node/tls.ts";
import { listenOnSocket } from "../../shared/node/unix-socket.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { SkepdConfig } from "../config/config-schema.ts";
import type { NodeLife } from "../membership/lifecycle.ts";
import { type CertificateSource, fingerprintOf, loadCertificate } from "./certificate-driver.ts";
import { pageAddress } from "./page-address.ts";
import type { PageThreadOptions } from "./page-messages.ts";
import { PageThread } from "./page-thread-driver.ts";

export interface NodePageOptions {
  readonly config: Pick<SkepdConfig, "uiAddr" | "uiTlsCert" | "uiTlsKey" | "dataRoot" | "execRoot">;
  /** The thread's program. */
  readonly module: string;
  /** The folder of the page's files, with a slash at the end. */
  readonly assets: string;
  readonly hostname: string;
  /** Of this machine. */
  readonly addresses: () => readonly string[];
  readonly life: Pick<NodeLife, "status" | "onChange">;
  /** Answers the page's calls. Does not listen yet. */
  readonly api: Server;
  readonly logger: Logger;
}

/** Other programs renew certificates. */
const CERTIFICATE_CHECK_MS = 60_000;

/**
 * Rejects when the port is taken or the certificate can't be read.
 * @returns describes the page
 */
export async function serveNodePage(
  options: NodePageOptions,
  signal: AbortSignal,
): Promise<() => NodePage> {
  const { config, hostname, life, api, logger } = options;
  const { uiAddr } = config;
  const apiSocket = join(config.execRoot, "page.sock");
  rmSync(apiSocket, { force: true });
  await listenOnSocket(api, apiSocket);
  const source = certificateSource(options);
  let certificate = await loadCertificate(source, Date.now());
  const start = (): PageThreadOptions => ({
    uiAddr,
    apiSocket,
    assets: options.assets,
    certificate,
    status: life.status(),
  });
  const thread = new PageThread(options.module, start, logger);
  signal.addEventListener("abort", () => thread.close(), { once: true });
  await thread.listening;
  const fingerprint = fingerprintOf(certificate);
  logger.info({ address: uiAddr, fingerprint }, "the web page listens");
  life.onChange((status) => thread.post({ kind: "status", status }));
  thread.post({ kind: "status", status: life.status() });
  followCertificate(source, signal, logger, (next) => {
    if (next.certPem === certificate.certPem) return;
    certificate = next;
    thread.post({ kind: "certificate", certificate });
    logger.info({ fingerprint: fingerprintOf(next) }, "the web page has a new certificate");
  });
  return () => ({
    Address: pageAddress(uiAddr, life.status(), hostname),
    Fingerprint: fingerprintOf(certificate),
  });
}

function certificateSource({ config, hostname, addresses }: NodePageOptions): CertificateSource {
  return {
    certFile: config.uiTlsCert,
    keyFile: config.uiTlsKey,
    folder: join(config.dataRoot, "ui"),
    names: () => [...new Set([hostname, "localhost", ...addresses()])],
  };
}

function followCertificate(
  source: CertificateSource,
  signal: AbortSignal,
  logger: Logger,
  onLoaded: (certificate: KeyPair) => void,
): void {
  const timer = setInterval(() => {
    loadCertificate(source, Date.now())
      .then(onLoaded)
      .catch((error: unknown) => {
        logger.warn({ error: messageOf(error) }, "the web page keeps its old certificate");
      });
  }, CERTIFICATE_CHECK_MS);
  signal.addEventListener("abort", () => clearInterval(timer), { once: true });
}
