import type { Labels } from "../spec.ts";

export const MTU_OPTION = "com.docker.network.driver.mtu";

/** Returns the MTU that a network's options ask for. Without one, each node derives it from its link. */
export function mtuOptionOf(options: Labels = {}): number | undefined {
  const mtu = Number(options[MTU_OPTION] ?? "");
  return Number.isInteger(mtu) && mtu > 0 ? mtu : undefined;
}
