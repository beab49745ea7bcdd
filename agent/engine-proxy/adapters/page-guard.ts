/** Refuses requests from web pages, and logs which page sent them. */
import type { IncomingMessage } from "node:http";
import { hostname } from "node:os";
import type { TLSSocket } from "node:tls";
import { refuseForeignPages } from "../../../shared/node/foreign-pages.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { RepeatedWarning } from "../../../shared/util/repeated-warning.ts";

export interface PageGuardOptions {
  readonly logger: Logger;
  readonly now: () => Instant;
  readonly readOnly: boolean;
}

/** Throws PERMISSION_DENIED. */
export type PageGuard = (incoming: IncomingMessage) => void;

export function createPageGuard({ logger, now, readOnly }: PageGuardOptions): PageGuard {
  const refused = new RepeatedWarning(logger, now, "refused a web page's request");
  return ({ headersDistinct, socket }) => {
    const arrival = {
      address: socket.localAddress,
      encrypted: (socket as Partial<TLSSocket>).encrypted === true,
      hostname: hostname(),
      readOnly,
    };
    try {
      refuseForeignPages(headersDistinct, arrival);
    } catch (error) {
      const from = socket.remoteAddress ?? "a unix socket";
      refused.warn(`${from} ${messageOf(error)}`, { from, reason: messageOf(error) });
      throw error;
    }
  };
}
