/** Limits the ports of a service, and warns of what long ranges do. */

import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { DEFAULTS, type EndpointSpec, type ServiceSpec } from "../../shared/domain/spec.ts";
import { MAX_PORTS, type PortConfig } from "../../shared/domain/specs/published-ports.ts";
import { refuse } from "../../shared/util/document.ts";
import { portsOf } from "../allocator/allocation.ts";
import { FIRST_DYNAMIC_PORT, LAST_DYNAMIC_PORT } from "../allocator/port-book.ts";

/** By default Docker starts two processes for each. */
const MANY_HOST_PORTS = 256;

/**
 * Refuses a document above the usual size, unless ports that the kernel's mesh serves make it so.
 * Returns it without the ports' default values, so that a Raft entry can hold it three times.
 *
 * @param most the usual size in bytes
 */
export function parseLargeService(document: unknown, bytes: number, most: number): unknown {
  const { EndpointSpec: endpoint, ...rest }: ServiceSpec = Object(document);
  const { Ports: listed, ...mode }: EndpointSpec = Object(endpoint);
  const tooLarge = `${bytes} bytes: expected at most ${most}`;
  if (!Array.isArray(listed)) refuse("body", tooLarge);
  const ports: readonly PortConfig[] = listed.map(Object);
  const names = ports.map(({ Name }) => Name ?? "").join("");
  if (Buffer.byteLength(JSON.stringify([rest, mode, names])) > most / 4) refuse("body", tooLarge);
  const problem = problemOf(ports, String(rest.TaskTemplate?.ContainerSpec?.Image));
  if (problem !== undefined) refuse("EndpointSpec.Ports", problem);
  return { ...rest, EndpointSpec: { ...mode, Ports: ports.map(withoutDefaults) } };
}

function problemOf(ports: readonly PortConfig[], image: string): string | undefined {
  if (ports.length > MAX_PORTS) return `${ports.length} ports: expected at most ${MAX_PORTS}`;
  const inHostMode = ports.filter(({ PublishMode }) => PublishMode === "host").length;
  if (inHostMode > MANY_HOST_PORTS) {
    const instead = "Publish them in ingress mode, or use --network host";
    return `${inHostMode} ports in host mode: expected at most ${MANY_HOST_PORTS}. ${instead}`;
  }
  if (!isHostImage(image)) return undefined;
  const instead = "A process listens on its machine's ports without publishing them";
  return `${ports.length} ports: too many for the image host. ${instead}`;
}

function withoutDefaults(port: PortConfig): object {
  const { Protocol, PublishMode, ...numbers } = { ...DEFAULTS.port, ...port };
  return {
    ...numbers,
    ...(Protocol !== DEFAULTS.port.Protocol && { Protocol }),
    ...(PublishMode !== DEFAULTS.port.PublishMode && { PublishMode }),
  };
}

/** Only of ports that the request changes. */
export function portWarnings(spec: ServiceSpec, stored: ServiceSpec = {}): readonly string[] {
  const before = new Set(warningsOf(stored));
  return warningsOf(spec).flatMap((text) => (before.has(text) ? [] : `${spec.Name}: ${text}`));
}

function warningsOf({ EndpointSpec }: ServiceSpec): readonly string[] {
  const ports = portsOf(EndpointSpec);
  const warnings: string[] = [];
  const inHostMode = ports.filter(({ publishMode }) => publishMode === "host").length;
  if (inHostMode > MANY_HOST_PORTS) {
    warnings.push(
      `the engine may start a proxy for each of its ${inHostMode} ports in host mode, which ` +
        "takes time and memory. Ingress mode and --network host need none",
    );
  }
  const dynamic = ports.filter(
    ({ publishedPort }) =>
      publishedPort >= FIRST_DYNAMIC_PORT && publishedPort <= LAST_DYNAMIC_PORT,
  );
  for (const protocol of new Set(dynamic.map((port) => port.protocol))) {
    const taken = dynamic.filter((port) => port.protocol === protocol).length;
    if (taken <= LAST_DYNAMIC_PORT - FIRST_DYNAMIC_PORT) continue;
    warnings.push(
      `it takes all of ${FIRST_DYNAMIC_PORT}-${LAST_DYNAMIC_PORT}/${protocol}, so other ` +
        `services must name the ${protocol} ports that they publish`,
    );
  }
  return warnings;
}
