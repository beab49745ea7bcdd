/** Loads the certificate that skepd has renewed, for all of this manager's connections. */

import { readCertificates } from "../../shared/node/certificate-files.ts";
import { SerialQueue } from "../../shared/node/slots.ts";
import type { Clock, Timer } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { RunningConsensus } from "../raft/options.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { Store } from "../store/types.ts";
import type { ManagerIdentity } from "./identity-driver.ts";

const RETRY_MS = 1_000;

export interface CertificateOptions {
  readonly stateDir: string;
  readonly identity: ManagerIdentity;
  readonly store: Pick<Store, "view">;
  readonly consensus: Pick<RunningConsensus, "updateTls">;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class CertificateReloads {
  readonly #options: CertificateOptions;
  readonly #queue = new SerialQueue();
  #retry: Timer | undefined;

  constructor(options: CertificateOptions) {
    this.#options = options;
  }

  /** Reloads run one at a time, so that the newest certificate ends up in use. */
  reload(): Promise<void> {
    this.#retry?.cancel();
    return this.#queue.run(() => this.#load());
  }

  close(): void {
    this.#retry?.cancel();
  }

  async #load(): Promise<void> {
    const { stateDir, identity, store, consensus, clock, logger } = this.#options;
    try {
      const { unlockKey } = store.view(theCluster) ?? identity;
      const stored = await readCertificates(stateDir, unlockKey);
      if (stored.kind !== "present") throw new Error(`the certificate on disk is ${stored.kind}`);
      const { pair, rootPem } = stored.certificates;
      identity.tls.setCa(rootPem);
      identity.tls.setIdentity(pair);
      await consensus.updateTls({ ...pair, caPem: rootPem });
      logger.info({}, "loaded the certificate and the trusted roots from disk");
    } catch (error) {
      // Peers may soon refuse the current certificate.
      logger.error(
        { err: messageOf(error) },
        "could not load the renewed certificate, trying again",
      );
      this.#retry = clock.after(RETRY_MS, () => void this.reload());
    }
  }
}
