/** Refuses the requests that would leave a host without the certificate of its secret. */

import type { Secret, Service } from "../../../../shared/domain/objects.ts";
import {
  type HostName,
  isLocalName,
  isWildcard,
} from "../../../../shared/features/sites/host-name.ts";
import { hostsOf, TLS_LABEL } from "../../../../shared/features/sites/labels.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { refuse } from "../../../../shared/util/document.ts";
import type { SecretWrite, ServiceCheck } from "../../../api/feature.ts";
import { timestamp } from "../../../api/json.ts";
import { listOfServices, refuseInUse } from "../../../control/in-use.ts";
import { shown } from "../../../store/shown.ts";
import { sitesIn } from "../../../store/sites.ts";
import type { ReadTx } from "../../../store/types.ts";
import { bundleFor, bundleOf } from "./own-certificate.ts";
import type { ServedCertificate } from "./pem-bundle.ts";
import { accountOf } from "./records.ts";
import { NO_ACCOUNT, NO_WILDCARDS } from "./status.ts";
import { secretNameOf, specsOf, wantedOf } from "./wanted.ts";

const FIELD = `Labels.${TLS_LABEL.name}`;
/** The machine that made a certificate may have a clock that is ahead. */
const CLOCK_SLACK_MS = 300_000;

/** Checks only the hosts that the request adds, or gives another secret. */
export const checkService: ServiceCheck = (tx, spec, stored, now) => {
  const name = secretNameOf(tx, spec);
  const kept = stored && secretNameOf(tx, stored.spec) === name ? hostsOf(stored.spec) : [];
  const hosts = hostsOf(spec).filter((host) => !kept.includes(host));
  if (hosts.length === 0) return [];
  if (name === undefined) return acmeWarnings(tx, hosts, stored);
  const [secret] = tx.by("secret", "name", name);
  if (secret === undefined) {
    const make = `cat fullchain.pem privkey.pem | ${sh`docker secret create ${name} -`}`;
    return refuse(FIELD, `the secret ${name} does not exist: create it with \`${make}\``);
  }
  checkOneSecret(tx, hosts, name, stored);
  const warnings = hosts.flatMap((host) => {
    const bundle = bundleFor(secret.data, host);
    if ("problem" in bundle) return refuse(FIELD, `the secret ${name} ${bundle.problem}`);
    const problem = timeProblem(bundle, now);
    // A new site has no visitors to lose, and the deploy of its whole stack need not wait for it.
    if (problem === undefined || !hasOtherCertificate(tx, host, name)) return problem ?? [];
    const harm = `so browsers would refuse ${host}. Name a secret with a valid certificate`;
    return refuse(FIELD, `the secret ${name} ${problem}, ${harm}`);
  });
  return [...new Set(warnings)].map((problem) => `the secret ${name} ${problem}`);
};

function hasOtherCertificate(tx: ReadTx, host: HostName, secret: string): boolean {
  const want = wantedOf(tx).get(host);
  return want !== undefined && !(want.source === "secret" && want.secret === secret);
}

/** TLS ends before the path is known, so all services of a host have one certificate. */
function checkOneSecret(
  tx: ReadTx,
  hosts: readonly HostName[],
  name: string,
  stored: Service | undefined,
): void {
  for (const { id, spec } of sitesIn(tx)) {
    const other = id === stored?.id ? undefined : secretNameOf(tx, spec);
    if (other === undefined || other === name) continue;
    const shared = hostsOf(spec).find((host) => hosts.includes(host));
    if (shared === undefined) continue;
    const [secret, service] = [shown(tx, "secret", other), shown(tx, "service", spec.Name)];
    const problem = `${shared} has its certificate from the secret ${secret}, for ${service}`;
    refuse(FIELD, `${problem}: expected that secret, or no label on one of the two services`);
  }
}

function acmeWarnings(
  tx: ReadTx,
  hosts: readonly HostName[],
  stored: Service | undefined,
): readonly string[] {
  const hasAccount = accountOf(tx) !== undefined;
  const lacking = hosts.filter((host) => !isLocalName(host) && (isWildcard(host) || !hasAccount));
  if (lacking.length === 0) return [];
  const wanted = wantedOf(tx, stored?.id);
  const open = lacking.filter((host) => wanted.get(host)?.source !== "secret");
  const warn = (some: readonly HostName[], why: string): readonly string[] =>
    some.length === 0 ? [] : [`no certificate can be ordered for ${some.join(", ")}: ${why}`];
  const plain = open.filter((host) => !isWildcard(host));
  return [...warn(plain, NO_ACCOUNT), ...warn(open.filter(isWildcard), NO_WILDCARDS)];
}

export function checkSecret(tx: ReadTx, write: SecretWrite): void {
  const name = write.stored.spec.Name ?? "";
  const users = sitesIn(tx)
    .flatMap(specsOf)
    .filter((spec) => secretNameOf(tx, spec) === name);
  if (users.length === 0) return;
  const names = [...new Set(users.map(({ Name = "" }) => Name))].sort();
  if (write.kind === "remove") refuseInUse(tx, "secret", name, names);
  const hosts = write.kind === "set" ? users.flatMap(hostsOf) : [];
  for (const bundle of [bundleOf(write.data), ...hosts.map((one) => bundleFor(write.data, one))]) {
    const problem = "problem" in bundle ? bundle.problem : timeProblem(bundle, write.now);
    if (problem === undefined) continue;
    const use = `The secret ${name} is the certificate of the ${listOfServices(tx, names)}`;
    refuse("Data", `the new version ${problem}. ${use}`);
  }
}

/** True if this version of a secret is a site's certificate that browsers would refuse. */
export function isOutdatedCertificate(tx: ReadTx, { spec, data }: Secret, now: Instant): boolean {
  const isUsed = sitesIn(tx)
    .flatMap(specsOf)
    .some((site) => secretNameOf(tx, site) === spec.Name);
  if (!isUsed) return false;
  const bundle = bundleOf(data);
  return !("problem" in bundle) && timeProblem(bundle, now) !== undefined;
}

function timeProblem(certificate: ServedCertificate, now: Instant): string | undefined {
  const { notBeforeMs, notAfterMs } = certificate;
  if (notAfterMs <= now) return `has a certificate that expired at ${timestamp(notAfterMs)}`;
  if (notBeforeMs <= now + CLOCK_SLACK_MS) return undefined;
  return `has a certificate that is not valid before ${timestamp(notBeforeMs)}`;
}
