/** Lists the labels that keep strangers out, and decides what a rollback does to them. */
import { EXCEPTION_LABELS } from "../../features/sites/exception-labels.ts";
import {
  ALLOW_LABEL,
  AUTH_LABEL,
  RATE_LABEL,
  RULE_LABELS,
  withPresentRules,
} from "../../features/sites/rule-labels.ts";
import { contains, parseCidr } from "../../util/ip.ts";
import { labelOf } from "../labels/label-values.ts";
import { type Label, OFF } from "../labels/service-labels.ts";
import { ADDRESS_LABEL } from "../network/labels.ts";
import { inheritedPorts, widenedPorts, withLimitedPorts } from "../network/limited-ports.ts";
import { BIND_LABEL } from "../network/port-bindings.ts";
import type { ServiceSpec } from "../spec.ts";
import { withLabels } from "./spec-labels.ts";

/** Each of these has `isProtection`. */
export const PROTECTION_LABELS: readonly Label[] = [...RULE_LABELS, BIND_LABEL, ADDRESS_LABEL];

export function turnsOff({ Labels }: ServiceSpec, { name }: Label): boolean {
  return Labels?.[name] === OFF;
}

/** `off` speaks for one request, so no spec is stored with it. A password takes its exceptions along. */
export function withoutEnded(spec: ServiceSpec): ServiceSpec {
  const ended = PROTECTION_LABELS.filter((label) => turnsOff(spec, label));
  const labels = ended.includes(AUTH_LABEL) ? [...ended, ...EXCEPTION_LABELS] : ended;
  return withLabels(spec, Object.fromEntries(labels.map(({ name }) => [name, undefined])));
}

/**
 * Returns the spec to which a service goes back, whoever has asked for that. It lets nobody in whom
 * the present spec keeps out. A narrower allow list and another rate limit do go back.
 */
export function withPresentProtections(earlier: ServiceSpec, present: ServiceSpec): ServiceSpec {
  const ports = widenedPorts(earlier, inheritedPorts(earlier, present));
  const kept = withPresentRules(withLimitedPorts(earlier, present, ports), present);
  const returning = [
    ...(labelOf(earlier, RATE_LABEL) === undefined ? [] : [RATE_LABEL]),
    ...(allowsNoMore(earlier, present) ? [ALLOW_LABEL] : []),
  ];
  return withLabels(
    kept,
    Object.fromEntries(returning.map(({ name }) => [name, earlier.Labels?.[name]])),
  );
}

function allowsNoMore(spec: ServiceSpec, than: ServiceSpec): boolean {
  const [networks, others = []] = [spec, than].map((one) =>
    labelOf(one, ALLOW_LABEL)?.flatMap((text) => parseCidr(text) ?? []),
  );
  const isAllowed = networks?.every((one) =>
    others.some((other) => other.prefix <= one.prefix && contains(other, one)),
  );
  return isAllowed === true;
}
