import type { NetworkSpec, SwarmSpec } from "../spec.ts";

export const ENCRYPTED_OPTION = "encrypted";

/** `--opt encrypted` may have any value but `false`. */
export function isEncrypted({ Options }: Pick<NetworkSpec, "Options">): boolean {
  const value = Options?.[ENCRYPTED_OPTION];
  return value !== undefined && value !== "false";
}

/** In a cluster that encrypts by default, an overlay must say `encrypted=false` to go without. */
export function withDefaultEncryption(network: NetworkSpec, cluster: SwarmSpec): NetworkSpec {
  if (cluster.NetworkDefaults?.Encrypted !== true || network.Driver !== "overlay") return network;
  return optsOutOfEncryption(network) ? network : withEncryption(network);
}

export function withEncryption(network: NetworkSpec): NetworkSpec {
  if (isEncrypted(network)) return network;
  return { ...network, Options: { ...network.Options, [ENCRYPTED_OPTION]: "" } };
}

export function optsOutOfEncryption({ Options }: Pick<NetworkSpec, "Options">): boolean {
  return Options?.[ENCRYPTED_OPTION] === "false";
}

/** True for an overlay that says nothing of encryption. The cluster's setting encrypts it. */
export function isPlainByDefault({
  Driver,
  Options,
}: Pick<NetworkSpec, "Driver" | "Options">): boolean {
  return Driver === "overlay" && Options?.[ENCRYPTED_OPTION] === undefined;
}
