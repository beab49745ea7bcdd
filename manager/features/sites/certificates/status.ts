/** Says which certificate each host has, or why it has none. */

import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { AcmeAccount, HostCertificate } from "../../../../shared/domain/objects.ts";
import type { CertificateStatus } from "../../../../shared/features/sites/certificate-report.ts";
import { type HostName, isWildcard } from "../../../../shared/features/sites/host-name.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { timestamp } from "../../../api/json.ts";
import type { ReadTx } from "../../../store/types.ts";
import { NO_VIEWS, type ViewReader } from "../../../topics/duty-views.ts";
import { currentOf, failureOf, limitEndMs, orderDueMs } from "./acme/schedule.ts";
import { DELIVERY, type Delivery } from "./delivery.ts";
import { ownCertificateOf } from "./own-certificate.ts";
import { accountOf, recordOf } from "./records.ts";
import { servedOf } from "./served.ts";
import { type Want, wantedOf } from "./wanted.ts";

const NAME_ONE = "Name one with `skep http acme`";
export const NO_ACCOUNT: string = `the cluster has no ACME account. ${NAME_ONE}`;
export const NO_WILDCARDS =
  "a wildcard needs a certificate of your own, in the label skep.http.tls";

interface Outlook {
  /** True if the leader can't get the certificate by just going on. */
  readonly hasFailed?: boolean;
  readonly problem?: string | undefined;
  readonly nextMs?: Instant | undefined;
}

/**
 * Returns the status of every routed host. One call costs a pass over the sites.
 * @param views on the leader, adds what the edges report
 * @param ignored the edges whose reports are left out
 */
export function certificatesOf(
  tx: ReadTx,
  now: Instant,
  views: ViewReader = NO_VIEWS,
  ignored: ReadonlySet<NodeId> = new Set(),
): ReadonlyMap<HostName, CertificateStatus> {
  const delivery = views.read(DELIVERY);
  return new Map(
    [...wantedOf(tx)].map(([host, want]) => [
      host,
      statusOf(tx, host, want, now, delivery, ignored),
    ]),
  );
}

function statusOf(
  tx: ReadTx,
  host: HostName,
  want: Want,
  now: Instant,
  delivery: Delivery | undefined,
  ignored: ReadonlySet<NodeId>,
): CertificateStatus {
  const served = servedOf(tx, host, want);
  const { hasFailed, problem: own, nextMs } = outlookOf(tx, host, want, now, delivery);
  const isExpired = served !== undefined && served.certificate.notAfterMs <= now;
  const renew = want.source === "secret" && isExpired ? renewAdvice(want.secret) : undefined;
  const problem =
    own ?? (served && edgeProblem(tx, delivery?.errorOf(served.key, ignored))) ?? renew;
  const lacking = hasFailed ? "failed" : "waiting";
  return {
    Source: want.source,
    State: served === undefined ? lacking : isExpired ? "expired" : "valid",
    ...(want.source === "secret" && { Secret: want.secret }),
    ...(served && {
      Issuer: served.certificate.issuer,
      NotAfter: timestamp(served.certificate.notAfterMs),
    }),
    ...(nextMs !== undefined && nextMs > now && { NextTry: timestamp(nextMs) }),
    ...(problem !== undefined && { Problem: problem }),
  };
}

export function renewAdvice(secret: string): string {
  const command = sh`skep secret set ${secret}`;
  return `the certificate has expired: replace it with \`${command}\``;
}

function edgeProblem(tx: ReadTx, found: ReturnType<Delivery["errorOf"]>): string | undefined {
  const node = found && tx.get("node", found.nodeId);
  return node && `the edge ${hostnameOf(node)} does not serve the certificate: ${found.error}`;
}

function outlookOf(
  tx: ReadTx,
  host: HostName,
  want: Want,
  now: Instant,
  delivery: Delivery | undefined,
): Outlook {
  if (want.source === "secret") {
    return { hasFailed: true, problem: ownCertificateOf(tx, want.secret, host).problem };
  }
  const record = recordOf(tx, host);
  if (want.source === "local") return { nextMs: record.issued?.renewAtMs };
  if (isWildcard(host)) return { hasFailed: true, problem: NO_WILDCARDS };
  const account = accountOf(tx);
  if (account === undefined) return { hasFailed: true, problem: NO_ACCOUNT };
  return acmeOutlook(record, account, now, delivery);
}

function acmeOutlook(
  record: HostCertificate,
  account: AcmeAccount,
  now: Instant,
  delivery: Delivery | undefined,
): Outlook {
  const nextMs = orderDueMs(record, account, now);
  const failed = (problem: string): Outlook => ({ hasFailed: true, problem, nextMs });
  const ofAccount = failureOf(account, account, now);
  if (account.url === undefined && ofAccount !== undefined) {
    return failed(`the ACME account is not registered: ${ofAccount.message}`);
  }
  const failure = failureOf(record, account, now);
  if (failure !== undefined) return failed(failure.message);
  if ((currentOf(record, account)?.renewAtMs ?? 0) > now) return { nextMs };
  if (ofAccount !== undefined && ofAccount.nextMs > now) {
    return failed(`all orders pause, because ${ofAccount.message}`);
  }
  if (nextMs > now) {
    const isValidation = limitEndMs(record, "validation", account, now) === nextMs;
    const used = isValidation ? "failed validations of this hour" : "certificates of this week";
    return failed(`the host has used up its ${used}`);
  }
  const isUnanswered = account.url !== undefined && delivery?.isAnswering() === false;
  return { problem: isUnanswered ? "the order waits for an edge that runs its proxy" : undefined };
}
