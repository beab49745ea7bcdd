/**
 * Judges a path that has lost packets. It fails after two bad measurements, and recovers only at a
 * much lower loss, so that a loss near the limit does not flap.
 */
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import type { PathCause } from "../../../../shared/features/problems/network-causes.ts";

export interface Measurement {
  /** The shares of small and of full-size packets that got no answer, from 0 to 1. */
  readonly smallLoss: number;
  readonly fullLoss: number;
  /** The peer's kernel answers even if its name server, which answers those packets, does not. */
  readonly kernelAnswers: boolean;
  readonly mtu: number;
  /** The ids of the networks that have lost packets in this round. */
  readonly networks: readonly string[];
}

export interface PathTrouble {
  /** The latest measurements' losses, oldest first. */
  readonly losses: readonly number[];
  readonly networks: readonly string[];
  /** Undefined until the trouble is confirmed. */
  readonly failure: { readonly cause: PathCause; readonly detail: string } | undefined;
}

/** At this loss of round trips, TCP stalls for seconds at a time. */
const HEAVY_LOSS = 0.15;
const SLIGHT_LOSS = 0.05;
const KEPT_MEASUREMENTS = 6;

const meanOf = (losses: readonly number[]): number =>
  losses.reduce((sum, loss) => sum + loss, 0) / losses.length;

/** True if the path works, but nothing at its end answers the datagrams. */
export function lacksNameServer({ smallLoss, fullLoss, kernelAnswers }: Measurement): boolean {
  return kernelAnswers && smallLoss === 1 && fullLoss === 1;
}

/** Returns undefined if the path is healthy. */
export function nextTrouble(
  before: PathTrouble | undefined,
  measured: Measurement,
): PathTrouble | undefined {
  const loss = lacksNameServer(measured) ? 0 : meanOf([measured.smallLoss, measured.fullLoss]);
  const losses = [...(before?.losses ?? []), loss].slice(-KEPT_MEASUREMENTS);
  if (meanOf(losses.slice(-2)) === 0 || meanOf(losses.slice(-4)) < SLIGHT_LOSS) return undefined;
  const heavy = losses.filter((earlier) => earlier >= HEAVY_LOSS);
  const fails = loss >= HEAVY_LOSS && heavy.length >= 2 && meanOf(losses) >= HEAVY_LOSS;
  // With a partial loss, a network may get through one round by luck.
  const earlier = measured.fullLoss === 1 ? [] : (before?.networks ?? []);
  return {
    losses,
    networks: [...new Set([...earlier, ...measured.networks])].sort(),
    failure: fails ? failureOf(measured, meanOf(losses)) : before?.failure,
  };
}

function failureOf(
  { smallLoss, fullLoss, mtu }: Measurement,
  meanLoss: number,
): PathTrouble["failure"] {
  if (fullLoss === 1 && smallLoss === 1) return { cause: "dead", detail: "no packet is answered" };
  if (fullLoss === 1 && smallLoss < HEAVY_LOSS) {
    return { cause: "large-packets", detail: `small packets arrive, those of ${mtu} bytes do not` };
  }
  return {
    cause: "loss",
    detail: `about ${Math.round(meanLoss * 10) * 10} % of the packets get no answer`,
  };
}

/** True if one more measurement may confirm or end the trouble, and so should come soon. */
export function isUndecided({ losses, failure }: PathTrouble): boolean {
  const last = losses.at(-1) ?? 0;
  return failure === undefined ? last >= HEAVY_LOSS : last === 0;
}

export function resultOf(trouble: PathTrouble | undefined): ProbeResult {
  if (trouble === undefined) return { state: "ok" };
  const { failure, networks } = trouble;
  if (failure !== undefined) return { state: "failing", ...failure, about: networks };
  return isUndecided(trouble)
    ? { state: "not-checked", detail: "packets were lost, and the path is measured again" }
    : { state: "ok", detail: "a few packets are lost" };
}
