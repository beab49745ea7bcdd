import type { NetworkSpec, SwarmSpec } from "../spec.ts";

const OPTION = "encrypted";

/** `--opt encrypted` may have any value but `false`. */
export function isEncrypted({ Options }: Pick<NetworkSpec, "Options">): boolean {
  const value = Options?.[OPTION];
  return value !== undefined && value !== "false";
}

/** In a cluster that encrypts by default, an overlay must say `encrypted=false` to go without. */
export function withDefaultEncryption(network: NetworkSpec, cluster: SwarmSpec): NetworkSpec {
  if (cluster.NetworkDefaults?.Encrypted !== true || network.Driver !== "overlay") return network;
  return { ...network, Options: { [OPTION]: "", ...network.Options } };
}
