/** The leader's work for one state of the ACME account: its connection to the CA, and its writes. */

import type { AcmeAccount } from "../../../../../shared/domain/objects.ts";
import type { Instant } from "../../../../../shared/util/clock.ts";
import { ClusterError, invariant } from "../../../../../shared/util/errors.ts";
import type { DutyPorts } from "../../../../api/feature.ts";
import type { WriteTx } from "../../../../store/types.ts";
import { accountOf, changeCluster } from "../records.ts";
import type { AcmePorts, Authority } from "./acme-ports.ts";

type SessionPorts = DutyPorts & { readonly outside: AcmePorts };

export class AcmeSession {
  readonly ports: SessionPorts;
  /** Only its `failure` may differ from the stored account's. */
  readonly account: AcmeAccount;
  readonly #closed = new AbortController();
  #authority: Authority | undefined;

  constructor(ports: SessionPorts, account: AcmeAccount) {
    this.ports = ports;
    this.account = account;
  }

  get signal(): AbortSignal {
    return this.#closed.signal;
  }

  get authority(): Authority {
    const { keyPem } = this.account;
    invariant(keyPem !== undefined, "the account's key is stored before its first request");
    this.#authority ??= this.ports.outside.connect({ ...this.account, keyPem }, this.signal);
    return this.#authority;
  }

  isFor(account: AcmeAccount | undefined): account is AcmeAccount {
    const { namedMs, keyPem, url, directory } = this.account;
    return (
      account?.namedMs === namedMs &&
      account.directory === directory &&
      account.keyPem === keyPem &&
      account.url === url
    );
  }

  isCurrent(): boolean {
    return !this.signal.aborted && this.isFor(this.ports.store.view(accountOf));
  }

  /** Rejects if the account has changed, so that no outcome is stored for the wrong one. */
  write(change: (tx: WriteTx, account: AcmeAccount, now: Instant) => void): Promise<void> {
    const now = this.ports.clock.now();
    return this.ports.store.update((tx) => {
      const account = accountOf(tx);
      if (!this.isFor(account)) throw new ClusterError("ABORTED", "the ACME account has changed");
      change(tx, account, now);
    }, this.signal);
  }

  writeAccount(change: (account: AcmeAccount, now: Instant) => AcmeAccount): Promise<void> {
    return this.write((tx, account, now) => putAccount(tx, change(account, now)));
  }

  close(): void {
    this.#closed.abort();
  }
}

export function putAccount(tx: WriteTx, acme: AcmeAccount): void {
  changeCluster(tx, (cluster) => ({ ...cluster, acme }));
}
