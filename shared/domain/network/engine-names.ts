/** Names of the engine's networks that carry overlays. */

/** By segment id; the first segment has the network's id. */
export const engineNetworkName = (id: string): string => `skep-${id}`;

export const isOverlayId = (text: string): boolean => /^[0-9a-z]{25}(?:\.\d+)?$/.test(text);

/** Undefined: not ours. */
export function overlayOfEngineNetwork(name: string): string | undefined {
  const [prefix, id = ""] = [name.slice(0, 5), name.slice(5)];
  return prefix === "skep-" && isOverlayId(id) ? id.split(".")[0] : undefined;
}

/** Matches any segment. */
export function isEngineNetworkOf(name: string, networkId: string): boolean {
  const first = engineNetworkName(networkId);
  return name === first || name.startsWith(`${first}.`);
}
