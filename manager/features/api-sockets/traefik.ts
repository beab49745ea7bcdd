/** Warns of a service whose updates would fail requests behind Traefik's provider `swarm`. */
import type { ServiceSpec } from "../../../shared/domain/spec.ts";

const ROUTER = /^traefik\.(?:http|tcp|udp)\.routers\./;
/** Each of these is a decision on how Traefik reaches the tasks. Sticky sessions need their addresses. */
const DECIDED = /^traefik\.(?:\w+\.lbswarm$|.+\.loadbalancer\.(?:sticky\b|server\.url$))/;
const PORT = /^traefik\..+\.loadbalancer\.server\.port$/;

/** Traefik asks for the tasks only every 15 s, and meanwhile sends requests to those that have stopped. */
export function traefikWarnings({ Labels = {}, EndpointSpec }: ServiceSpec): readonly string[] {
  const labels = new Map(
    Object.entries(Labels).map(([name, value]) => [name.toLowerCase(), value]),
  );
  const has = (pattern: RegExp): boolean => [...labels.keys()].some((name) => pattern.test(name));
  const isRouted = labels.get("traefik.enable") !== "false" && (has(ROUTER) || has(PORT));
  if (!isRouted || has(DECIDED) || EndpointSpec?.Mode === "dnsrr") return [];
  // Traefik skips a service that has labels of both spellings.
  const label = `traefik.${has(/^traefik\.docker\./) ? "docker" : "swarm"}.lbswarm`;
  return [
    "During each update, Traefik's provider swarm sends some requests to tasks that have stopped. " +
      `Add ${label}=true beside the service's other Traefik labels, so that it uses the service's address`,
  ];
}
