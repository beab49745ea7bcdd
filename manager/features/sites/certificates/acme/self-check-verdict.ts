/** Judges what the addresses of a host have answered to a challenge of our own. */
import type { HostName } from "../../../../../shared/features/sites/host-name.ts";

export type Probe = { readonly address: string } & (
  | { readonly kind: "edge" }
  | { readonly kind: "other"; readonly status: number }
  | { readonly kind: "silent"; readonly error: string }
);

const WAY_ROUND = "If only the managers can't reach that address: `skep http acme --no-self-check`";

/**
 * The CA may choose any address, so one that answers wrongly is a problem. A silent one is not, if
 * another is an edge: a dead edge, or a manager without IPv6, must not stop all renewals.
 */
export function selfCheckProblem(host: HostName, probes: readonly Probe[]): string | undefined {
  const [first] = probes;
  if (first === undefined) return `${host} has no address in DNS: point it at the edges`;
  const other = probes.find((probe) => probe.kind === "other");
  if (other !== undefined) {
    const answer = `another server answers on port 80 (HTTP status ${other.status})`;
    return `${host} resolves to ${other.address}, where ${answer}: point it at the edges. ${WAY_ROUND}`;
  }
  if (first.kind !== "silent" || probes.some(({ kind }) => kind === "edge")) return undefined;
  const silence = `nothing answers on port 80 (${first.error})`;
  const remedy = "point it at the edges, and open that port";
  return `${host} resolves to ${first.address}, where ${silence}: ${remedy}. ${WAY_ROUND}`;
}
