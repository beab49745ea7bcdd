/**
 * Converts `labels` and `deploy.labels`. Under Compose, programs read a container's labels. In a
 * cluster they read the service's, so the service gets the container's labels too.
 */

import { LABELS } from "../../../shared/domain/gen/labels.ts";
import { nearMissOf } from "../../../shared/domain/labels/unknown-labels.ts";
import type { Labels } from "../../../shared/domain/spec.ts";
import type { Service } from "../read/model.ts";
import type { ServiceScope } from "./scope.ts";

export interface ConvertedLabels {
  readonly service: Labels;
  readonly container: Labels;
}

const KNOWN = Object.values(LABELS);
const NOT_COPIED = /^(?:skep\.|(?:com|io|org)\.docker(?:project)?\.)/;
const TRAEFIK_PORT = /^traefik\.\w+\.services\..+\.loadbalancer\.server\.(?:port|url)$/i;

export function labelsOf(scope: ServiceScope): ConvertedLabels {
  const { labels = {}, deploy: { labels: own = {} } = {} } = scope.service;
  const entries = Object.entries(labels);
  // A file with one program's labels in both places means each of them for its place.
  const programs = new Set(Object.keys(own).map(programOf));
  const copied = entries.filter(
    ([name]) => !NOT_COPIED.test(name) && !programs.has(programOf(name)),
  );
  checkDockerProvider(scope);
  return {
    service: {
      ...Object.fromEntries([...copied, ...entries.filter(isSkeps)]),
      ...traefikPort(
        scope,
        copied.map(([name]) => name),
      ),
      ...own,
    },
    container: Object.fromEntries(entries.filter((entry) => !isSkeps(entry))),
  };
}

function programOf(label: string): string {
  return /^(?:(?:com|io|org|net|dev)\.)?[^._/]*/.exec(label)?.[0] ?? label;
}

/** A misspelt label moves too, so that the manager names the mistake. */
function isSkeps([name, value]: readonly [string, string]): boolean {
  return KNOWN.some((label) => label.name === name) || nearMissOf(name, KNOWN, value) !== undefined;
}

/** Traefik takes a container's exposed port by itself, but must be told a service's. */
function traefikPort(
  { project, name, service, say }: ServiceScope,
  labels: readonly string[],
): Labels {
  const isRouted = labels.some((label) => /^traefik\.http\.routers\./i.test(label));
  if (!isRouted || labels.some((label) => TRAEFIK_PORT.test(label))) return {};
  const label = `traefik.http.services.${project.name}-${name}.loadbalancer.server.port`;
  const exposed = (service.expose ?? []).map((port) => Number.parseInt(port, 10));
  const ports = [...exposed, ...(service.ports ?? []).map(({ target }) => target)];
  if (ports.length > 0) return { [label]: String(Math.min(...ports)) };
  say(
    "notice",
    ["labels"],
    `in a cluster, Traefik routes only to a port that it is told. Add expose, or ${label}`,
  );
  return {};
}

/** Traefik's provider `docker` asks one engine, which has only its own node's containers. */
function checkDockerProvider({ service, cluster, say }: ServiceScope): void {
  const field = providerField(service, "docker");
  if (field === undefined || providerField(service, "swarm") || cluster.nodes?.length === 1) return;
  const instead =
    "Write providers.swarm for providers.docker, and give the service the label skep.api=read";
  say(
    "lost",
    [field],
    `Traefik's provider docker sees the containers of one node only. ${instead}`,
  );
}

function providerField(service: Service, provider: string): "command" | "environment" | undefined {
  const words = provider === "swarm" ? "(?:swarm|docker[._]swarmmode)" : provider;
  const flag = new RegExp(`^--providers\\.${words}\\b(?!=false)`, "i");
  if (service.command?.some((word) => flag.test(word))) return "command";
  const variable = new RegExp(`^TRAEFIK_PROVIDERS_${words}`, "i");
  return Object.keys(service.environment ?? {}).some((name) => variable.test(name))
    ? "environment"
    : undefined;
}
