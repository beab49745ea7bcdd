/** Judges what the addresses of a host have answered to a challenge of our own. */
import type { HostName } from "../../../../../shared/features/sites/host-name.ts";

export type Probe = {
  readonly address: string;
  /** True if a redirect has led to port 443, as a CDN's does. */
  readonly isHttps?: boolean;
} & (
  | { readonly kind: "edge" }
  | { readonly kind: "other"; readonly status: number }
  | { readonly kind: "silent"; readonly error: string }
);

const WAY_ROUND = "If only the managers can't reach that address: `skep http acme --no-self-check`";
const CDN_REMEDY =
  "let the CDN or balancer there pass /.well-known/acme-challenge/ to the edges without a redirect";

/**
 * The CA may choose any address, so one that answers wrongly is a problem. A silent one is not, if
 * another is an edge: a dead edge, or a manager without IPv6, must not stop all renewals.
 */
export function selfCheckProblem(host: HostName, probes: readonly Probe[]): string | undefined {
  const wrong = probes.find(({ kind }) => kind === "other") ?? probes[0];
  if (wrong === undefined) return `${host} has no address in DNS: point it at the edges`;
  if (wrong.kind === "edge") return undefined;
  if (wrong.kind === "silent" && probes.some(({ kind }) => kind === "edge")) return undefined;
  const port = wrong.isHttps ? "port 443, to which port 80 redirects" : "port 80";
  const [seen, direct] =
    wrong.kind === "other"
      ? [`another server answers on ${port} (HTTP status ${wrong.status})`, ""]
      : [`nothing answers on ${port} (${wrong.error})`, ", and open that port"];
  const remedy = wrong.isHttps ? CDN_REMEDY : `point it at the edges${direct}`;
  return `${host} resolves to ${wrong.address}, where ${seen}: ${remedy}. ${WAY_ROUND}`;
}

/** Let's Encrypt tries only one address of each family, so a silent one fails many validations. */
export function selfCheckDoubt(host: HostName, probes: readonly Probe[]): string | undefined {
  const silent = probes.flatMap(({ kind, address }) => (kind === "silent" ? [address] : []));
  if (silent.length === 0) return undefined;
  const remedy = "the CA may choose any address, so take a dead edge out of DNS";
  return `${host} also resolves to ${silent.join(" and ")}, where the leader got no answer: ${remedy}`;
}
