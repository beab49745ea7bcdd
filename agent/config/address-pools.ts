/** Checks the address pools that `swarm init` and skepd's flags name. */
import { type IpNetwork, overlap, parseCidr } from "../../shared/util/ip.ts";

const DEFAULT_SUBNET_SIZE = 24;
/** A network with a longer prefix has no room for tasks. */
const MAX_SUBNET_SIZE = 29;

export interface PoolProblem {
  /** The index of the wrong pool. It is absent if the size itself is wrong. */
  readonly at?: number;
  readonly expected: string;
}

/** @param size the prefix length of each network, or 0 for the default */
export function findPoolProblem(pools: readonly string[], size: number): PoolProblem | undefined {
  const bits = size === 0 ? DEFAULT_SUBNET_SIZE : size;
  if (bits > MAX_SUBNET_SIZE) return { expected: `at most ${MAX_SUBNET_SIZE}` };
  const before: IpNetwork[] = [];
  for (const [at, pool] of pools.entries()) {
    const network = parseCidr(pool);
    if (network === undefined) return { at, expected: "a network, such as 10.0.0.0/8" };
    if (network.width !== 32) return { at, expected: "an IPv4 network, such as 10.0.0.0/8" };
    if (network.prefix > bits) {
      return { at, expected: `a pool that holds networks of size ${bits}, as /${bits} or larger` };
    }
    const same = before.findIndex((other) => overlap(other, network));
    if (same >= 0) return { at, expected: `a pool that does not overlap with ${pools[same]}` };
    before.push(network);
  }
  return undefined;
}
