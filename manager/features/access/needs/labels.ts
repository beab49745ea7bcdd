/** What labels need: each `skep.*` label of services, and those that other programs act on. */

import { LABELS } from "../../../../shared/domain/gen/labels.ts";
import { isHostImage } from "../../../../shared/domain/images/host-image.ts";
import { dependenciesOf } from "../../../../shared/domain/labels/after-labels.ts";
import { apiAccessOf } from "../../../../shared/domain/labels/api-access.ts";
import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import {
  fullNamesOf,
  LABEL_PREFIX,
  type Label,
  STACK_LABEL,
} from "../../../../shared/domain/labels/service-labels.ts";
import { STEP_LABEL } from "../../../../shared/domain/labels/step-label.ts";
import { fixedAddressesOf } from "../../../../shared/domain/network/fixed-addresses.ts";
import type { Labels, ServiceSpec } from "../../../../shared/domain/spec.ts";
import { imageOf } from "../../../../shared/domain/specs/spec-parts.ts";
import type { ServerUrl } from "../../../../shared/features/autoscale/server-url.ts";
import { redirectsOf, routesOf, TLS_LABEL } from "../../../../shared/features/sites/labels.ts";
import { AUTH_LABEL } from "../../../../shared/features/sites/rule-labels.ts";
import {
  SECRET_LABELS,
  type SecretRole,
} from "../../../../shared/features/volume-backups/backup-secrets.ts";
import { show } from "../../../../shared/util/document.ts";
import { findNetwork } from "../../../control/service-references.ts";
import type { Tables } from "../../../store/types.ts";
import {
  PROMQL_SECRET_LABEL,
  PROMQL_URL_LABEL,
  REDIS_SECRET_LABEL,
  REDIS_URL_LABEL,
} from "../../autoscale/labels.ts";
import { impliedServerOf } from "../../autoscale/policy.ts";
import { ifForeign, isOwnService, secretOfLabel } from "./names.ts";
import { ADMIN, allow, type Finding, FREE, Rule, type Scene } from "./rules.ts";

type LabelRule = Rule<ServiceSpec>;

export function labelField(name: string): string {
  return `Labels[${show(name)}]`;
}

/** The labels whose values name secrets, which managers and nodes read for the service. */
export const SECRET_NAMING_LABELS: readonly Label<string>[] = [
  ...[TLS_LABEL, AUTH_LABEL, REDIS_SECRET_LABEL, PROMQL_SECRET_LABEL],
  ...Object.values(SECRET_LABELS),
];

function namesSecret(label: Label<string>, kind: string): LabelRule {
  return new Rule(`--${kind}`, (spec, scene) => {
    const name = labelOf(spec, label);
    return name === undefined ? [] : ifForeign(scene, kind, secretOfLabel(scene, name), name);
  });
}

/**
 * A node's root sends the backups where these secrets say, and a team can give its own secrets new
 * data at any time. The storage's keys may name a proxy or a server.
 */
const PLACING_ROLES: readonly SecretRole[] = ["repository", "credentials"];

export function ofBackupSecret(
  scene: Scene,
  role: SecretRole,
  secret: Tables["secret"] | undefined,
  typed: string,
): readonly Finding[] {
  const foreign = ifForeign(scene, "backup", secret, typed);
  const choosesPlace = foreign.length === 0 && PLACING_ROLES.includes(role);
  return choosesPlace ? [{ grant: "backup=own" }] : foreign;
}

function backupSecret(role: SecretRole): LabelRule {
  return new Rule("--backup", (spec, scene) => {
    const name = labelOf(spec, SECRET_LABELS[role]);
    return name === undefined ? [] : ofBackupSecret(scene, role, secretOfLabel(scene, name), name);
  });
}

/**
 * The leader or a node asks this server. Every service that the name may mean counts, because the
 * team can remove its own. A process is asked on its node's own address.
 */
function signal(urlOf: (spec: ServiceSpec) => ServerUrl | undefined): LabelRule {
  return new Rule("--signal", (spec, { tx, isOwn }) => {
    const host = urlOf(spec)?.host.toLowerCase();
    if (host === undefined) return [];
    const name = host.replace(/^tasks\./, "");
    const servers = fullNamesOf(spec, name).flatMap((one) => tx.by("service", "name", one));
    const isInside =
      !/[.:]|^localhost$/.test(name) &&
      servers.every((one) => isOwn(one.owner) && !isHostImage(imageOf(one.spec)));
    return isInside ? [] : [{ grant: `signal=${host}` }];
  });
}

function hosts(of: (spec: ServiceSpec) => readonly { readonly host: string }[]): LabelRule {
  return new Rule("--host", (spec) =>
    of(spec).map(({ host }) => ({ grant: `host=${host}`, value: show(host) })),
  );
}

/** Only `FromLabels` has an effect, so container.ts judges that. */
const throughFromLabels = (needs: string): LabelRule => new Rule(needs);

/** `npm run generate` adds each new label to `LABELS`, and then this table needs its row. */
const LABEL_RULES: Readonly<Record<keyof typeof LABELS, LabelRule>> = {
  address: new Rule("--allow shared-names", (spec, { tx, isOwn }) =>
    fixedAddressesOf(spec).flatMap(({ network }) => {
      const meant = fullNamesOf(spec, network).flatMap((one) => findNetwork(tx, one) ?? []);
      return meant.every(({ owner }) => isOwn(owner)) ? [] : allow("shared-names");
    }),
  ),
  after: new Rule("--service", (spec, scene) =>
    dependenciesOf(spec).flatMap(({ service }) =>
      isOwnService(scene, service) ? [] : { grant: `service=${service}`, value: show(service) },
    ),
  ),
  afterUpdates: FREE,
  api: new Rule("--socket", (spec) => [
    { grant: apiAccessOf(spec) === "read" ? "socket=read" : "socket=full" },
  ]),
  backup: FREE,
  backupCa: backupSecret("ca"),
  backupCommand: FREE,
  backupCredentials: backupSecret("credentials"),
  backupDumpOnly: FREE,
  backupKeep: FREE,
  backupKnownHosts: backupSecret("knownHosts"),
  backupPassword: backupSecret("password"),
  backupPause: FREE,
  backupRepository: backupSecret("repository"),
  backupRestore: FREE,
  backupSshKey: backupSecret("sshKey"),
  backupTimezone: FREE,
  copiedFolders: FREE,
  cron: FREE,
  cronOverlap: FREE,
  cronTimeout: FREE,
  cronTimezone: FREE,
  cronWindow: FREE,
  device: throughFromLabels("--device"),
  engineOptions: throughFromLabels("--allow, by the option"),
  failover: FREE,
  gpus: throughFromLabels("--device gpu"),
  http: hosts(routesOf),
  httpAllow: FREE,
  httpAuth: namesSecret(AUTH_LABEL, "secret"),
  // Who may set these may also remove the password.
  httpAuthCookie: FREE,
  httpAuthExcept: FREE,
  httpAuthOrigins: FREE,
  httpCanary: FREE,
  httpRate: FREE,
  httpRedirect: hosts(redirectsOf),
  httpStrip: FREE,
  httpTls: namesSecret(TLS_LABEL, "certificate"),
  httpWait: FREE,
  imageVolumes: FREE,
  ingressClientIp: FREE,
  // It reaches only the task itself. A sealed service counts it as code: see ../writes/services.ts.
  lbCheck: FREE,
  lbCheckInterval: FREE,
  lbCheckStandby: FREE,
  lbServe: FREE,
  lbSticky: FREE,
  // It only places the tasks of a bind mount, which needs its own grant.
  paths: FREE,
  postStart: throughFromLabels("--allow privileged"),
  preStop: throughFromLabels("--allow privileged"),
  privileged: throughFromLabels("--allow privileged"),
  publishAddress: FREE,
  publishBind: FREE,
  rebalance: FREE,
  // The leader refuses it in every request, and sets it itself.
  run: FREE,
  scale: FREE,
  scaleCpu: FREE,
  scaleMemory: FREE,
  scalePromql: FREE,
  scalePromqlSecret: namesSecret(PROMQL_SECRET_LABEL, "secret"),
  scalePromqlTarget: FREE,
  scalePromqlUrl: signal((spec) => labelOf(spec, PROMQL_URL_LABEL)),
  scaleQueue: signal((spec) => impliedServerOf(spec)?.url),
  scaleQueuePrefix: FREE,
  scaleRedis: FREE,
  scaleRedisGroup: FREE,
  scaleRedisSecret: namesSecret(REDIS_SECRET_LABEL, "secret"),
  scaleRedisTarget: FREE,
  scaleRedisUrl: signal((spec) => labelOf(spec, REDIS_URL_LABEL)),
  scaleRequests: FREE,
  scaleWarmup: FREE,
  scaleWindow: FREE,
  shmSize: FREE,
  startTimeout: FREE,
  updateCanary: FREE,
  updateCanaryWait: FREE,
  updateTimeout: FREE,
  volume: FREE,
  volumeReplicated: FREE,
};

export const RULES_BY_LABEL: ReadonlyMap<string, LabelRule> = new Map(
  Object.entries(LABEL_RULES).map(([key, rule]) => [LABELS[key as keyof typeof LABELS].name, rule]),
);

/** Proxies take hosts from labels, Ofelia runs commands, and engines sort containers by theirs. */
const PROGRAMS: Readonly<Record<string, RegExp>> = {
  traefik: /^traefik\./i,
  caddy: /^caddy(?:_\d+)?(?:\.|$)/i,
  ofelia: /^ofelia\./i,
  docker: /^(?:com\.docker|io\.podman|io\.containers)\./i,
};

/**
 * Judges any labels but Skep's own of a service. A value may hold a password, so none is shown.
 * @param harmless the names that need nothing in this place
 */
export function otherLabels(
  labels: Labels | undefined,
  { stack }: Scene,
  harmless: readonly string[] = [],
): readonly Finding[] {
  return Object.entries(labels ?? {}).flatMap(([name, text]) => {
    const isUsual =
      name === "com.docker.stack.image" ||
      (name === STACK_LABEL && text === stack) ||
      (name === "traefik.enable" && text === "false");
    if (isUsual || harmless.includes(name)) return [];
    const value = show(name);
    if (name.startsWith(LABEL_PREFIX)) return { ...ADMIN, value };
    const [program] = Object.entries(PROGRAMS).find(([, form]) => form.test(name)) ?? [];
    return program === undefined ? [] : { grant: `label=${program}`, value };
  });
}

export function serviceLabels(spec: ServiceSpec, scene: Scene): readonly Finding[] {
  const own = Object.entries(spec.Labels ?? {}).flatMap(([name, text]) =>
    (RULES_BY_LABEL.get(name)?.find(spec, scene, text) ?? []).map((finding) => ({
      field: labelField(name),
      value: show(text),
      ...finding,
    })),
  );
  return [...own, ...otherLabels(spec.Labels, scene, [STACK_LABEL, ...RULES_BY_LABEL.keys()])];
}

/** `skep up` sets these, so that a new build or a changed step is an update. */
const CONTAINER_MARKS = ["skep.image-id", "skep.steps-digest"];

export function containerLabels(labels: Labels | undefined, scene: Scene): readonly Finding[] {
  const { [STEP_LABEL]: stepOf, ...others } = labels ?? {};
  const ofService = scene.spec.Labels ?? {};
  const repeated = [...RULES_BY_LABEL.keys()].filter((name) => ofService[name] !== undefined);
  // A step stops its service, and shares its folders.
  const isForeign = stepOf !== undefined && !isOwnService(scene, stepOf);
  return [
    ...(isForeign ? [{ ...ADMIN, value: show(`${STEP_LABEL}=${stepOf}`) }] : []),
    ...otherLabels(others, scene, [...CONTAINER_MARKS, ...repeated]),
  ];
}
