/** The labels that say who may enter a site. */
import { isHostImage } from "../../domain/images/host-image.ts";
import { labelOf } from "../../domain/labels/label-values.ts";
import { type Label, lacks } from "../../domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../domain/spec.ts";
import { portOf } from "../../domain/specs/published-ports.ts";
import { imageOf } from "../../domain/specs/spec-parts.ts";
import { parseDuration, respellDuration } from "../../util/duration.ts";
import type { Unclear } from "../../util/typed-text.ts";
import { EXCEPTION_LABELS } from "./exception-labels.ts";
import { HTTP_LABEL, hasRoutes, TLS_LABEL, taskPortsOf } from "./labels.ts";
import { NETWORKS, type Network } from "./network-list.ts";

/** A misplaced label has no effect, so nothing but the lack of routes may count as that. */
const misplaced = (spec: ServiceSpec): string | undefined => lacks(spec, HTTP_LABEL.name);

export const ALLOW_LABEL: Label<readonly Network[]> = {
  name: "skep.http.allow",
  ...NETWORKS,
  misplaced,
  isProtection: true,
  otherWords: [
    "httpallowlist",
    "httpwhitelist",
    "httpipallowlist",
    "httpips",
    "allow",
    "allowlist",
    "whitelist",
  ],
  about: "Only visitors from [these networks](../guides/https.md#who-may-enter) may enter.",
};

/** The value is the secret's name as the label has it, which may lack its stack's prefix. */
export const AUTH_LABEL: Label<string> = {
  name: "skep.http.auth",
  expected: "secret:NAME, of a secret with a line from `skep http password` for each user",
  examples: ["secret:staging-users"],
  parse: TLS_LABEL.parse,
  respell: (text) => TLS_LABEL.respell?.(text) ?? text,
  misplaced,
  isProtection: true,
  otherWords: [
    "auth",
    "basicauth",
    "password",
    "htpasswd",
    "httpbasicauth",
    "httppassword",
    "httpusers",
  ],
  about: "Visitors need [a password](../guides/https.md#a-password) from that secret.",
};

export interface Rate {
  readonly requests: number;
  readonly periodMs: number;
}

export const MAX_REQUESTS = 1_000_000;
export const MAX_PERIOD_MS = 3_600_000;

export const RATE_LABEL: Label<Rate> = {
  name: "skep.http.rate",
  expected: "REQUESTS/PERIOD, like 100/10s, with up to a million requests in 1s to 1h",
  examples: ["100/10s"],
  parse: parseRate,
  respell: respellRate,
  misplaced,
  isProtection: true,
  otherWords: ["ratelimit", "httpratelimit", "httplimit", "httpthrottle"],
  about: "Each visitor may send [that many requests](../guides/https.md#who-may-enter).",
};

function parseRate(text: string): Rate | undefined {
  const [, count, period = ""] = /^([1-9]\d*)\/(.+)$/.exec(text) ?? [];
  const [requests, periodMs] = [Number(count), Math.round(parseDuration(period) ?? 0)];
  const isValid = requests <= MAX_REQUESTS && periodMs >= 1_000 && periodMs <= MAX_PERIOD_MS;
  return isValid ? { requests, periodMs } : undefined;
}

/** Takes `100 per minute`, and nginx's `10r/s`. */
function respellRate(text: string): string | Unclear {
  const [, count, typed] = /^(\d+) *(?:r|req|requests?)? *(?:\/|per ) *(.+)$/i.exec(text) ?? [];
  if (typed === undefined) return text;
  const period = respellDuration(/^\d/.test(typed) ? typed : `1${typed}`);
  return typeof period === "string" ? `${Number(count)}/${period}` : period;
}

export const RULE_LABELS: readonly Label[] = [ALLOW_LABEL, AUTH_LABEL, RATE_LABEL];

export function hasRules(spec: ServiceSpec): boolean {
  return RULE_LABELS.some((label) => labelOf(spec, label) !== undefined);
}

/** A rate limit alone lets everybody in. */
export function isPrivateSite(spec: ServiceSpec): boolean {
  return (labelOf(spec, ALLOW_LABEL) ?? labelOf(spec, AUTH_LABEL)) !== undefined;
}

/** Gives an earlier spec the present rules. A password has only its present exceptions. */
export function withPresentRules(earlier: ServiceSpec, present: ServiceSpec): ServiceSpec {
  const kept = RULE_LABELS.filter((label) => labelOf(present, label) !== undefined);
  if (kept.length === 0 || !hasRoutes(earlier)) return earlier;
  const names = [...kept, ...(kept.includes(AUTH_LABEL) ? EXCEPTION_LABELS : [])].map(
    ({ name }) => name,
  );
  const labels = [
    ...Object.entries(earlier.Labels ?? {}).filter(([name]) => !names.includes(name)),
    ...Object.entries(present.Labels ?? {}).filter(([name]) => names.includes(name)),
  ];
  return { ...earlier, Labels: Object.fromEntries(labels) };
}

/**
 * Says which way around a site's rules a failed update would open by going back. A request for that
 * spec would be refused.
 * @param since the specs that came after `earlier`, and that the service or a task has
 */
export function wayOpenedBy(
  earlier: ServiceSpec,
  present: ServiceSpec,
  since: readonly ServiceSpec[],
): string | undefined {
  if (!since.some(hasRules)) return undefined;
  const routed = [earlier, ...since].flatMap(taskPortsOf);
  const waysOf = (spec: ServiceSpec): readonly string[] => [
    ...(spec.EndpointSpec?.Ports ?? [])
      .map(portOf)
      .filter(({ protocol, targetPort }) => protocol === "tcp" && routed.includes(targetPort))
      .map(({ targetPort }) => `publishes the routed port ${targetPort}`),
    ...(isHostImage(imageOf(spec)) ? ["runs processes, whose ports are open"] : []),
  ];
  const known = waysOf(present);
  return waysOf(earlier).find((way) => !known.includes(way));
}
