/**
 * Refuses options that an older engine would silently drop. `lowering.ts` translates calls whose
 * meaning can be kept.
 */
import { type ApiVersion, formatApiVersion, isBefore } from "../../shared/domain/api/docker-api.ts";
import { booleanOf } from "../../shared/node/docker-query.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { isObject } from "../../shared/util/json.ts";

interface NewerOption {
  readonly since: string;
  readonly call: RegExp;
  /** Path in the body: `[]` means any item, `{}` any value. */
  readonly field?: string;
  readonly parameter?: string;
  /** Only this value needs the newer API; by default any non-empty one. */
  readonly value?: boolean;
  /** Only a parameter that is given more than once needs the newer API. */
  readonly repeated?: boolean;
  /** Older versions have the option and ignore it, and their clients keep that behaviour. */
  readonly wasIgnored?: boolean;
  /** Engines of these versions apply the option, although the API does not promise it. */
  readonly alsoIn?: readonly string[];
  /** What to call a route that is new as a whole. */
  readonly route?: string;
}

const CREATE = /^POST \/containers\/create$/;
const CONNECT = /^POST \/networks\/[^/]+\/connect$/;
const UPDATE = /^POST \/containers\/[^/]+\/update$/;
const PRUNE_BUILDS = /^POST \/build\/prune$/;

const OPTIONS: readonly NewerOption[] = [
  { since: "1.42", call: /^POST \/containers\/[^/]+\/(?:stop|restart)$/, parameter: "signal" },
  { since: "1.43", call: CREATE, field: "HostConfig.Annotations" },
  { since: "1.44", call: CREATE, field: "Healthcheck.StartInterval" },
  { since: "1.44", call: CREATE, field: "HostConfig.Mounts[].BindOptions.ReadOnlyNonRecursive" },
  { since: "1.44", call: CREATE, field: "HostConfig.Mounts[].BindOptions.ReadOnlyForceRecursive" },
  { since: "1.45", call: CREATE, field: "HostConfig.Mounts[].VolumeOptions.Subpath" },
  { since: "1.46", call: CREATE, field: "HostConfig.Mounts[].TmpfsOptions.Options" },
  { since: "1.46", call: /^POST \/images\/.+\/push$/, parameter: "platform" },
  { since: "1.48", call: CREATE, field: "NetworkingConfig.EndpointsConfig{}.GwPriority" },
  { since: "1.48", call: CONNECT, field: "EndpointConfig.GwPriority" },
  { since: "1.48", call: /^POST \/networks\/create$/, field: "EnableIPv4", value: false },
  { since: "1.48", call: /^GET \/images\/(?:.+\/)?(?:get|history)$/, parameter: "platform" },
  { since: "1.48", call: /^POST \/images\/load$/, parameter: "platform" },
  // Without them the engine deletes the whole cache.
  { since: "1.48", call: PRUNE_BUILDS, parameter: "max-used-space" },
  { since: "1.48", call: PRUNE_BUILDS, parameter: "min-free-space" },
  { since: "1.49", call: /^GET \/images\/.+\/json$/, parameter: "platform" },
  { since: "1.50", call: /^DELETE \/images\/.+$/, parameter: "platforms" },
  { since: "1.52", call: /^GET \/images\/(?:.+\/)?get$/, parameter: "platform", repeated: true },
  { since: "1.52", call: /^POST \/images\/load$/, parameter: "platform", repeated: true },
  { since: "1.54", call: /^GET \/images\/json$/, parameter: "identity", value: true },
  {
    since: "1.54",
    call: CONNECT,
    field: "EndpointConfig.MacAddress",
    wasIgnored: true,
    alsoIn: ["1.44", "1.45", "1.46", "1.47"],
  },
  { since: "1.55", call: /^GET \/images\/.+\/attestations$/, route: "attestations" },
  ...["WeightDevice", "DeviceReadBps", "DeviceWriteBps", "DeviceReadIOps", "DeviceWriteIOps"].map(
    (name) => ({ since: "1.55", call: UPDATE, field: `Blkio${name}`, wasIgnored: true }),
  ),
];

export type Unknown = readonly NewerOption[];

/** @param client undefined if the request names no version */
export function optionsUnknownTo(
  engine: ApiVersion,
  method: string,
  path: string,
  client?: ApiVersion,
): Unknown {
  const call = `${method} ${path.replace(/\/$/, "")}`;
  const isExpected = ({ since, wasIgnored }: NewerOption): boolean =>
    wasIgnored !== true || (client !== undefined && !isBefore(client, since));
  const isLacking = ({ since, alsoIn = [] }: NewerOption): boolean =>
    isBefore(engine, since) && !alsoIn.includes(formatApiVersion(engine));
  return OPTIONS.filter(
    (option) => option.call.test(call) && isLacking(option) && isExpected(option),
  );
}

export function needBody(unknown: Unknown): boolean {
  return unknown.some(({ field }) => field !== undefined);
}

interface Asked {
  readonly query: URLSearchParams;
  readonly document: unknown;
}

/** @throws INVALID_ARGUMENT naming the first that is set */
export function refuseUnknown(unknown: Unknown, engine: ApiVersion, asked: Asked): void {
  const option = unknown.find((one) => isUsed(one, asked));
  if (option === undefined) return;
  const { since, field, parameter, route, repeated } = option;
  throw new ClusterError(
    "INVALID_ARGUMENT",
    `${repeated ? "more than one " : ""}${field ?? parameter ?? route} requires API version ` +
      `${since}, but the container engine's API version is ${formatApiVersion(engine)}`,
  );
}

function isUsed({ field, parameter, value, repeated }: NewerOption, asked: Asked): boolean {
  if (parameter !== undefined) {
    const given = asked.query.getAll(parameter).filter(isSet);
    if (repeated === true) return given.length > 1;
    return value === undefined ? given.length > 0 : booleanOf(asked.query, parameter) === value;
  }
  if (field === undefined) return true;
  const given = valuesAt(asked.document, field);
  return given.some((one) => (value === undefined ? isSet(one) : one === value));
}

function valuesAt(document: unknown, path: string): readonly unknown[] {
  let found: readonly unknown[] = [document];
  for (const step of path.split(".")) {
    const name = step.replace(/(?:\[\]|\{\})$/, "");
    found = found.flatMap((value) => {
      const next = isObject(value) ? value[name] : undefined;
      if (name === step) return [next];
      return typeof next === "object" && next !== null ? Object.values(next) : [];
    });
  }
  return found;
}

/** Clients send many empty fields. */
function isSet(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.keys(value).length > 0;
  return value !== undefined && value !== null && value !== "" && value !== 0 && value !== false;
}
