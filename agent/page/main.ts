/** Entry point of the web page's thread, so that no visitor delays the node's own work. */

import { getPriority, setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { AS_SKEPD } from "../../shared/domain/api/api-caller.ts";
import type { UiTokens } from "../../shared/features/access/ui-tokens.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { createServer } from "../../shared/node/owned/https.ts";
import { PageFiles } from "../../shared/node/page-server/page-files.ts";
import { PAGE_LIMITS, servePage } from "../../shared/node/page-server/page-server.ts";
import { PageUpstream } from "../../shared/node/page-server/upstream.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { listen, parseAddr } from "../http/listen-driver.ts";
import { ClusterLogins } from "./cluster-logins-loop.ts";
import { refusalOfPage } from "./page-address.ts";
import type { FromPage, PageThreadOptions, ToPage } from "./page-messages.ts";

const HANDSHAKE_TIMEOUT_MS = 10_000;
const LIST_TIMEOUT_MS = 5_000;

const port = parentPort;
if (port === null) throw new Error("this file is the entry of a worker thread");
const post = (message: FromPage): void => port.postMessage(message);

type Level = Extract<FromPage, { kind: "log" }>["level"];
const log =
  (level: Level) =>
  (fields: object, message: string): void =>
    post({ kind: "log", level, fields, message });
const logger: Logger = {
  debug: log("debug"),
  info: log("info"),
  warn: log("warn"),
  error: log("error"),
  child: () => logger,
};

const { uiAddr, apiSocket, assets, certificate, ...options } = workerData as PageThreadOptions;
let { status } = options;
const upstream = new PageUpstream({ kind: "unix", path: apiSocket });
const logins = new ClusterLogins({
  list: () =>
    upstream.json<UiTokens>({
      method: "GET",
      path: "/skep/v1/ui/tokens",
      headers: AS_SKEPD,
      signal: new AbortController().signal,
      timeoutMs: LIST_TIMEOUT_MS,
    }),
  clock: systemClock,
  logger,
});
const server = createServer({
  ...PAGE_LIMITS,
  handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
  cert: certificate.certPem,
  key: certificate.keyPem,
});

port.on("message", (message: ToPage) => {
  if (message.kind === "status") {
    status = message.status;
    if (!status.isManager) logins.endAll();
    return;
  }
  const { certPem: cert, keyPem: key } = message.certificate;
  server.setSecureContext({ cert, key });
});

servePage(server, {
  upstream,
  logins,
  clock: systemClock,
  logger,
  // Strangers may ask for them as often as they like: that must not reach the node's main thread.
  files: new PageFiles(assets),
  requireReady: () => {
    const refusal = refusalOfPage(status, uiAddr);
    if (refusal !== undefined) throw refusal;
  },
});
await listen(server, parseAddr(uiAddr), `ui-addr ${uiAddr}`);
// skepd's other threads go first. People need the page on a busy machine too.
setPriority(0, Math.max(getPriority(), 0));
post({ kind: "listening" });
