/** Serves a cluster's web page on this machine, to those who know its address. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { join } from "node:path";
import type { AccessRole } from "../../shared/domain/objects.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { OneTimeLogins } from "../../shared/node/page-server/one-time-logins.ts";
import { PageFiles } from "../../shared/node/page-server/page-files.ts";
import { PAGE_LIMITS, servePage } from "../../shared/node/page-server/page-server.ts";
import { type PageClient, PageUpstream } from "../../shared/node/page-server/upstream.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { reasonOf } from "../base/system-errors.ts";
import type { ApiTarget } from "../connection/api-client.ts";
import { peerUser } from "./peer-user.ts";

const LOOPBACK = "127.0.0.1";

export interface LocalPage {
  /** Lets one browser in. */
  address(): string;
  close(): void;
}

export interface LocalPageOptions {
  readonly target: Pick<ApiTarget, "address"> | PageClient;
  /** 0: any free one. */
  readonly port: number;
  readonly folder?: string | undefined;
  /** The default is admin. */
  readonly role?: AccessRole | undefined;
  /** The address was used, and there is a new one. */
  readonly renewed: (address: string) => void;
}

/**
 * The browser is opened with the address on its command line, where all users of this machine can
 * read it. Root may use the page, as it may do everything else.
 */
function refuseOtherUsers(socket: Socket): void {
  const user = peerUser(socket);
  const { SUDO_UID: sudoer } = process.env;
  const allowed: readonly unknown[] = [0, process.getuid?.(), sudoer && Number(sudoer)];
  if (user === undefined || allowed.includes(user)) return;
  const why = `user ${user} of this machine: expected the one who started \`skep ui\``;
  throw new ClusterError("PERMISSION_DENIED", why);
}

/** Rejects when the port is taken. */
export async function openPage(options: LocalPageOptions): Promise<LocalPage> {
  const { target, port, folder } = options;
  const renewed = (): void => options.renewed(address());
  const logins = new OneTimeLogins({ clock: systemClock, renewed, role: options.role });
  const server = createServer(PAGE_LIMITS);
  servePage(server, {
    upstream: new PageUpstream("address" in target ? target.address : target),
    logins,
    clock: systemClock,
    logger: silentLogger,
    admit: refuseOtherUsers,
    // Read for each request, because a developer may change them.
    ...(folder !== undefined && {
      files: { send: (...call) => new PageFiles(join(folder, "/")).send(...call) },
    }),
  });
  try {
    server.listen(port, LOOPBACK);
    await once(server, "listening");
  } catch (error) {
    const next = "Choose another with --port, or leave it out for any free one.";
    const reason = error instanceof RangeError ? "the highest is 65535" : reasonOf(error);
    throw new CliError(EXIT.failed, `cannot listen on port ${port}: ${reason}. ${next}`);
  }
  const { port: taken } = server.address() as AddressInfo;
  const address = (): string => `http://${LOOPBACK}:${taken}/#login=${logins.token}`;
  return {
    address,
    close: () => {
      logins.close();
      server.close();
      server.closeAllConnections();
    },
  };
}
