/** Refuses the requests that would leave a host without the certificate of its secret. */

import type { Secret, Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import {
  type HostName,
  isLocalName,
  isWildcard,
} from "../../../../shared/features/sites/host-name.ts";
import { hostsOf, TLS_LABEL } from "../../../../shared/features/sites/labels.ts";
import type { Harm } from "../../../../shared/node/judge.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { refuse } from "../../../../shared/util/document.ts";
import type { SecretWrite, ServiceCheck } from "../../../api/feature.ts";
import { timestamp } from "../../../api/json.ts";
import { listOfServices, refuseInUse } from "../../../control/in-use.ts";
import {
  ALL_SPECS,
  type ChangeRule,
  type ClientChange,
  eachService,
  renewedSecrets,
} from "../../../judge/change.ts";
import { shown } from "../../../store/shown.ts";
import { sitesIn } from "../../../store/sites.ts";
import type { ReadTx } from "../../../store/types.ts";
import { bundleFor, bundleOf } from "./own-certificate.ts";
import { accountOf } from "./records.ts";
import { NO_ACCOUNT, NO_WILDCARDS } from "./status.ts";
import { secretNameOf, specsOf, wantedOf } from "./wanted.ts";

const FIELD = `Labels.${TLS_LABEL.name}`;
/** The machine that made a certificate may have a clock that is ahead. */
const CLOCK_SLACK_MS = 300_000;

export const EXPIRED_CERTIFICATE: ChangeRule = {
  id: "expired-certificate",
  verdict: "refuses",
  protects: "a site's visitors",
  finds: "replace the site's certificate by one that has expired, or is not valid yet",
  instead: "use a valid certificate",
  code: "INVALID_ARGUMENT",
  check: (change) => [
    ...renewedSecrets(change).flatMap((secret) => outdatedVersion(change, secret)),
    ...outdatedSecrets(change),
  ],
};

const outdatedSecrets: ChangeRule["check"] = eachService(
  ALL_SPECS,
  ({ stored, service }, { before, after, now }) => {
    const name = service && secretNameOf(after, service.spec);
    const [secret] = name === undefined ? [] : after.by("secret", "name", name);
    if (service === undefined || name === undefined || secret === undefined) return [];
    return addedHosts(after, service.spec, stored).flatMap((host) => {
      const problem = timeProblemOf(secret, now);
      // A new site has no visitors to lose, and the deploy of its whole stack need not wait for it.
      if (problem === undefined || !hasOtherCertificate(before, host, name)) return [];
      const text = `the secret ${name} ${problem}, so browsers would refuse ${host}`;
      return { field: FIELD, text, ahead: "Name a secret with a valid certificate" };
    });
  },
);

function outdatedVersion({ before, after, now }: ClientChange, secret: Secret): readonly Harm[] {
  const { Name: name = "" } = secret.spec;
  const users = namesOf(usersOf(before, name)).filter((one) => after.by("service", "name", one)[0]);
  const problem = users.length === 0 ? undefined : timeProblemOf(secret, now);
  if (problem === undefined) return [];
  const text = `the new version ${problem}. ${useOf(before, name, users)}`;
  return [{ kind: "secret", name, field: "Data", text, ahead: "Give it a valid certificate" }];
}

/** Lists the hosts that the request adds, or gives another secret. */
function addedHosts(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
): readonly HostName[] {
  const isKept = stored && secretNameOf(tx, stored.spec) === secretNameOf(tx, spec);
  const kept = isKept ? hostsOf(stored.spec) : [];
  return hostsOf(spec).filter((host) => !kept.includes(host));
}

export const checkService: ServiceCheck = (tx, spec, stored, now) => {
  const name = secretNameOf(tx, spec);
  const hosts = addedHosts(tx, spec, stored);
  if (hosts.length === 0) return [];
  if (name === undefined) return acmeWarnings(tx, hosts, stored);
  const [secret] = tx.by("secret", "name", name);
  if (secret === undefined) {
    const make = `cat fullchain.pem privkey.pem | ${sh`docker secret create ${name} -`}`;
    return refuse(FIELD, `the secret ${name} does not exist: create it with \`${make}\``);
  }
  checkOneSecret(tx, hosts, name, stored);
  for (const bundle of hosts.map((host) => bundleFor(secret.data, host)))
    if ("problem" in bundle) refuse(FIELD, `the secret ${name} ${bundle.problem}`);
  const problem = timeProblemOf(secret, now);
  return problem === undefined ? [] : [`the secret ${name} ${problem}`];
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

function usersOf(tx: ReadTx, secret: string): readonly ServiceSpec[] {
  return sitesIn(tx)
    .flatMap(specsOf)
    .filter((spec) => secretNameOf(tx, spec) === secret);
}

function namesOf(specs: readonly ServiceSpec[]): readonly string[] {
  return [...new Set(specs.map(({ Name = "" }) => Name))].sort();
}

function useOf(tx: ReadTx, secret: string, users: readonly string[]): string {
  return `The secret ${secret} is the certificate of the ${listOfServices(tx, users)}`;
}

export function checkSecret(tx: ReadTx, write: SecretWrite): void {
  const name = write.stored.spec.Name ?? "";
  const users = usersOf(tx, name);
  if (users.length === 0) return;
  if (write.kind === "remove") refuseInUse(tx, "secret", name, namesOf(users));
  const hosts = write.kind === "set" ? users.flatMap(hostsOf) : [];
  for (const bundle of [bundleOf(write.data), ...hosts.map((one) => bundleFor(write.data, one))]) {
    if ("problem" in bundle)
      refuse("Data", `the new version ${bundle.problem}. ${useOf(tx, name, namesOf(users))}`);
  }
}

/** True if this version of a secret is a site's certificate that browsers would refuse. */
export function isOutdatedCertificate(tx: ReadTx, secret: Secret, now: Instant): boolean {
  return usersOf(tx, secret.spec.Name ?? "").length > 0 && timeProblemOf(secret, now) !== undefined;
}

function timeProblemOf({ data }: Secret, now: Instant): string | undefined {
  const certificate = bundleOf(data);
  if ("problem" in certificate) return undefined;
  const { notBeforeMs, notAfterMs } = certificate;
  if (notAfterMs <= now) return `has a certificate that expired at ${timestamp(notAfterMs)}`;
  if (notBeforeMs <= now + CLOCK_SLACK_MS) return undefined;
  return `has a certificate that is not valid before ${timestamp(notBeforeMs)}`;
}
