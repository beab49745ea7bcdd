/**
 * Keeps a member's certificate, its root and its unlock key, in memory and on disk. node-plan.ts
 * decides when the certificate is renewed.
 */

import { formatUnlockKey, parseUnlockKey } from "../../shared/domain/nodes/join-token.ts";
import type { NodeRole } from "../../shared/domain/objects.ts";
import { type NodeCertificates, writeCertificates } from "../../shared/node/certificate-files.ts";
import {
  checkKeyPair,
  createSigningRequest,
  isIssuedBy,
  lifeOf,
  readCertificate,
} from "../../shared/node/pki.ts";
import { splitPem } from "../../shared/node/split-pem.ts";
import { TlsIdentity } from "../../shared/node/tls.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { type Clock, formatMinute, type Instant } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { ClusterUpdate } from "../membership/lifecycle.ts";
import { fetchUnlockKey, issueCertificate } from "./adapters/ca-client.ts";
import type { StateWrites } from "./adapters/state-writes.ts";
import type { LocalManager } from "./local-manager-driver.ts";
import { type CertificateFacts, chooseRenewal, isExpired, type RenewalCause } from "./node-plan.ts";

export interface MemberCertificateOptions {
  readonly stateDir: string;
  readonly certificates: NodeCertificates;
  readonly unlockKey: Uint8Array;
  readonly writes: StateWrites;
  readonly manager: Pick<LocalManager, "send" | "state" | "certify">;
  /** Returns the addresses of the managers to ask, in order. */
  readonly managers: () => readonly string[];
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
  readonly signal: AbortSignal;
  /** Called after a renewal, which may have changed the node's role. */
  readonly onChange: () => void;
  /** False while this node must keep a manager's certificate, whatever the managers say. */
  readonly mayStepDown: () => boolean;
  /** Called when the managers refuse to renew the certificate of this node. */
  readonly onRefused: (reason: string) => void;
}

const RENEWAL_RETRY_MS = 2_000;
const RENEWAL_TIMEOUT_MS = 30_000;
const AFTER_REMOVAL_MS = 500;

export class MemberCertificate {
  readonly identity: TlsIdentity;
  readonly #options: MemberCertificateOptions;
  #certified: NodeRole;
  #desired: NodeRole;
  #roleInDoubt = false;
  #renewalAsked = false;
  #renewalRuns = false;
  /** Counts the root certificates that the managers have sent. */
  #rootNews = 0;
  #renewNotBefore: Instant = 0;
  #renewAt: Instant = 0;
  #validFrom: Instant = 0;
  #expiresAt: Instant = 0;
  #unlockKey: Uint8Array;

  constructor(options: MemberCertificateOptions) {
    this.#options = options;
    this.#unlockKey = options.unlockKey;
    this.identity = new TlsIdentity(options.certificates.rootPem, options.certificates.pair);
    this.#certified = this.#adopt(options.certificates);
    this.#desired = this.#certified;
  }

  get certified(): NodeRole {
    return this.#certified;
  }

  get unlockKey(): Uint8Array {
    return this.#unlockKey;
  }

  get expiresAt(): Instant {
    return this.#expiresAt;
  }

  facts(): CertificateFacts {
    return {
      certified: this.#certified,
      desired: this.#desired,
      roleInDoubt: this.#roleInDoubt,
      renewalAsked: this.#mustRenew(),
      renewalRuns: this.#renewalRuns,
      renewAt: this.#renewAt,
      renewNotBefore: this.#renewNotBefore,
      validFrom: this.#validFrom,
      expiresAt: this.#expiresAt,
    };
  }

  learn({ desiredRole, renewCertificate, rootCaPem }: Partial<ClusterUpdate>): void {
    if (desiredRole !== undefined && desiredRole !== this.#desired) {
      this.#options.log.info({ role: desiredRole }, "the cluster assigned this node a role");
      this.#desired = desiredRole;
      this.#renewNotBefore = 0;
    }
    if (renewCertificate !== undefined) this.#renewalAsked = renewCertificate;
    // During a rotation, the text has both roots.
    if (rootCaPem !== undefined && rootCaPem !== "") this.#learnRoot(rootCaPem);
  }

  /** Stores the private key again, sealed with `key`. An empty key means that autolock is off. */
  sealWith(key: string): void {
    this.#unlockKey = key === "" ? new Uint8Array() : parseUnlockKey(key);
    this.#store("certificate");
  }

  /** Asks for a renewal after the manager's removal from Raft, to learn the node's new role. */
  doubtRole(): void {
    this.#roleInDoubt = true;
    // The leader changes the role just after the removal. Until then the CA returns the old one.
    this.#renewNotBefore = this.#options.clock.now() + AFTER_REMOVAL_MS;
  }

  /** The pause between renewals would otherwise last until the clock is where it was. */
  noteClockWentBack(): void {
    this.#renewNotBefore = 0;
  }

  /** Tries one renewal. Never rejects: after a failure, the facts ask for the next attempt. */
  async renew(why: RenewalCause): Promise<void> {
    const { clock, log, signal, onRefused } = this.#options;
    this.#renewalRuns = true;
    try {
      await this.#renew(why);
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof ClusterError && error.code === "PERMISSION_DENIED") {
        onRefused(error.message);
      }
      log.warn({ why, error: messageOf(error) }, "the certificate could not be renewed yet");
    } finally {
      this.#renewalRuns = false;
      // A success needs the pause too, since the new certificate may have the old role.
      this.#renewNotBefore = clock.now() + RENEWAL_RETRY_MS;
    }
  }

  async #renew(why: RenewalCause): Promise<void> {
    const { manager, writes, clock, log, onChange } = this.#options;
    const signal = withTimeout(this.#options.signal, RENEWAL_TIMEOUT_MS);
    const addresses = this.#options.managers();
    const newsBefore = this.#rootNews;
    const credentials = this.identity.channelCredentials();
    const knownRoot = this.identity.rootPem ?? "";
    const issued =
      why === "expired"
        ? await this.#certifyHere(knownRoot, signal)
        : await issueCertificate(addresses, credentials, knownRoot, undefined, signal);
    const { notBeforeMs: validFrom, notAfterMs: expiresAt } = readCertificate(issued.pair.certPem);
    if (isExpired({ validFrom, expiresAt }, clock.now())) {
      const life = `from ${formatMinute(validFrom)} to ${formatMinute(expiresAt)}`;
      const message = `the new one is valid ${life}: this clock or the leader's is wrong`;
      throw new ClusterError("FAILED_PRECONDITION", message);
    }
    if (issued.role === "manager") {
      // The unlock key is fetched first, because with autolock the private key must never be on
      // disk unsealed. A running manager has already sent the newest unlock key.
      if (manager.state.phase !== "up") {
        this.#unlockKey = await fetchUnlockKey(addresses, issued, signal);
      }
    } else {
      if (!this.#options.mayStepDown()) return;
      this.#unlockKey = new Uint8Array();
    }
    const before = this.#certified;
    await writes.run(async () => {
      // A root that arrived during the renewal is newer than the answer's.
      const newer = this.#rootNews === newsBefore ? undefined : this.identity.rootPem;
      const rootPem = newer ?? issued.rootPem;
      await this.#write({ rootPem, pair: issued.pair });
      if (this.#rootNews === newsBefore) this.identity.setCa(rootPem);
      this.identity.setIdentity(issued.pair);
    });
    this.#certified = this.#adopt(issued);
    this.#roleInDoubt = false;
    manager.send({ kind: "certificate-renewed" });
    log.info({ why, before, role: this.#certified, until: this.#expiresAt }, "certificate renewed");
    onChange();
  }

  /** No other manager would accept this node's certificate, so its own manager signs. */
  async #certifyHere(
    rootPem: string,
    signal: AbortSignal,
  ): Promise<NodeCertificates & { role: NodeRole }> {
    const { csrPem, keyPem } = await createSigningRequest();
    const pair = { certPem: await this.#options.manager.certify(csrPem, signal), keyPem };
    const why = checkKeyPair(pair, rootPem);
    if (why !== undefined) throw new ClusterError("INTERNAL", `the issued certificate is ${why}`);
    return { role: "manager", rootPem, pair };
  }

  #learnRoot(rootPem: string): void {
    this.#rootNews++;
    if (rootPem === this.identity.rootPem || this.identity.pair === undefined) return;
    this.identity.setCa(rootPem);
    this.#store("root certificate", () =>
      this.#options.manager.send({ kind: "certificate-renewed" }),
    );
  }

  /**
   * True if the managers ask for a renewal and the newest root has not issued the certificate. They
   * may repeat their request after the renewal.
   */
  #mustRenew(): boolean {
    const { pair, rootPem = "" } = this.identity;
    const newest = splitPem(rootPem).at(-1);
    if (!this.#renewalAsked || pair === undefined || newest === undefined) return false;
    return !isIssuedBy(pair.certPem, newest);
  }

  /** Queues a write. It reads the certificates when its turn comes, since they may change first. */
  #store(what: string, afterwards: () => void = () => {}): void {
    this.#options.writes.inBackground(what, async () => {
      const { rootPem, pair } = this.identity;
      if (rootPem === undefined || pair === undefined) return;
      await this.#write({ rootPem, pair });
      afterwards();
    });
  }

  async #write(certificates: NodeCertificates): Promise<void> {
    const { stateDir, manager } = this.#options;
    const key = this.#unlockKey;
    await writeCertificates(stateDir, certificates, key);
    manager.send({ kind: "sealed", unlockKey: formatUnlockKey(key) });
  }

  /** Plans the certificate's renewal, and returns the role that it states. */
  #adopt(certificates: NodeCertificates): NodeRole {
    const { notBeforeMs, notAfterMs, subject } = readCertificate(certificates.pair.certPem);
    const issuedAt = lifeOf(certificates.pair.certPem)?.issuedMs ?? notBeforeMs;
    this.#renewAt = chooseRenewal(issuedAt, notAfterMs, this.#options.rng);
    this.#validFrom = notBeforeMs;
    this.#expiresAt = notAfterMs;
    return subject.kind === "node" ? subject.role : "worker";
  }
}
