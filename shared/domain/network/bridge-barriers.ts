/** Knows the options of a bridge that keep packets from going somewhere. An overlay has none of them. */

export const BRIDGE_OPTION_PREFIX = "com.docker.network.bridge.";

/** Says why an overlay can't take the option, and what to do instead. Undefined if nothing is lost. */
export function lostBarrierText(
  name: string,
  value: string,
  isInternal: boolean | undefined,
): string | undefined {
  if (!/^(?:0|f|false)$/i.test(value)) return undefined;
  const why = "the network is an overlay, and this option is a bridge's";
  if (name === `${BRIDGE_OPTION_PREFIX}enable_icc`)
    return `${why}. Remove it, and put the services on different networks`;
  const isLost = name === `${BRIDGE_OPTION_PREFIX}enable_ip_masquerade` && !isInternal;
  return isLost ? `${why}. Use internal: true` : undefined;
}
