/** Reads the `prometheus.*` labels of a service, and says why they give Prometheus no target. */

import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { parsePort } from "../../shared/domain/network/values.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { show } from "../../shared/util/document.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { nearestTo } from "../../shared/util/spelling.ts";
import type { ReadTx } from "../store/types.ts";

export interface Scrape {
  readonly port: number;
  readonly path: string;
  readonly scheme: string;
  readonly job: string;
  /** Undefined: the discovery chooses. */
  readonly networkId: string | undefined;
}

const PREFIX = "prometheus.";
/** Only prometheus-dockerswarm.yml reads `probe`. */
const NAMES = ["scrape", "port", "path", "scheme", "job", "network", "probe"] as const;
const MAX_UNKNOWN = 3;

const fieldOf = (label: string): string => `Labels[${show(label)}]`;

function networksOf(tx: ReadTx, spec: ServiceSpec): readonly { id: string; name: string }[] {
  return (spec.TaskTemplate?.Networks ?? spec.Networks ?? []).map(({ Target: id = "" }) => ({
    id,
    name: tx.get("network", id as NetworkId)?.spec.Name ?? id,
  }));
}

/** Returns undefined for a service that does not ask to be scraped, and text for a wrong label. */
export function readScrape(tx: ReadTx, spec: ServiceSpec): Scrape | string | undefined {
  const labels = spec.Labels ?? {};
  const read = (name: (typeof NAMES)[number]): string | undefined => labels[PREFIX + name];
  const wrong = (name: (typeof NAMES)[number], expected: string): string => {
    const value = read(name);
    const given = value === undefined ? "missing" : show(value);
    return `${fieldOf(PREFIX + name)}: ${given}: expected ${expected}`;
  };
  if ((read("scrape") ?? "false") === "false") return undefined;
  if (read("scrape") !== "true") return wrong("scrape", "true or false");
  const port = /^[1-9]\d*$/.test(read("port") ?? "") ? parsePort(Number(read("port"))) : undefined;
  if (port === undefined) return wrong("port", "the port of the metrics inside the container");
  const scheme = read("scheme") ?? "http";
  if (!/^https?$/i.test(scheme)) return wrong("scheme", "http or https");

  const wanted = read("network") || undefined;
  const networks = networksOf(tx, spec);
  // A stack's file knows its networks by their short names.
  const network =
    networks.find(({ id, name }) => wanted === name || wanted === id) ??
    networks.find(({ name }) => wanted && name === `${labels[STACK_LABEL]}_${wanted}`);
  if (wanted !== undefined && network === undefined) {
    const names = networks.map(({ name }) => name).join(", ");
    return wrong("network", `one of the service's networks: ${names || "it has none"}`);
  }
  const job = read("job") ?? spec.Name ?? "";
  return { port, scheme, job, path: read("path") ?? "/metrics", networkId: network?.id };
}

/**
 * These are no refusals, because a Prometheus with its own relabelling may read the labels in
 * another way. For the same reason, a label that Skep does not read is named only when it is new.
 */
export function scrapeWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: ServiceSpec = {},
): readonly string[] {
  const problem = problemOf(tx, spec, stored);
  const candidates = NAMES.map((name) => ({ name }));
  const unknown = newLabels(spec.Labels, stored.Labels)
    .filter((label) => !NAMES.some((name) => label === PREFIX + name))
    .slice(0, MAX_UNKNOWN)
    .map((label) => {
      const meant = nearestTo(label.toLowerCase().split(/[./]/).at(-1) ?? "", candidates);
      const hint = meant === undefined ? "" : `. Did you mean ${PREFIX}${meant.name}?`;
      return `${fieldOf(label)}: Skep's discovery for Prometheus does not read this label${hint}`;
    });
  return problem === undefined
    ? unknown
    : [...unknown, `${problem}. Prometheus won't scrape the service`];
}

function problemOf(tx: ReadTx, spec: ServiceSpec, stored: ServiceSpec): string | undefined {
  const scrape = readScrape(tx, spec);
  if (typeof scrape === "string") return scrape;
  const label = `${PREFIX}scrape`;
  if (scrape !== undefined) {
    if (scrape.job === "skep")
      return `${fieldOf(`${PREFIX}job`)}: "skep": expected another name than that of the nodes' job`;
    const isPublished = spec.EndpointSpec?.Ports?.some((port) => port.TargetPort === scrape.port);
    if (isPublished || networksOf(tx, spec).length > 0) return undefined;
    return `${fieldOf(`${PREFIX}port`)}: ${scrape.port}: expected a published port, or a service with a network`;
  }
  if (spec.Labels?.[label] !== undefined || spec.Labels?.[`${PREFIX}probe`]) return undefined;
  const [own, before] = [spec, stored].map((one) => one.TaskTemplate?.ContainerSpec?.Labels);
  if (newLabels(own, before).includes(label))
    return `${label} is among the container's labels: use --label, or deploy.labels in a stack file`;
  if (newLabels(spec.Labels, stored.Labels).includes(`${PREFIX}port`))
    return `${fieldOf(label)}: missing: expected true beside ${PREFIX}port`;
  return undefined;
}

function newLabels(
  labels: ServiceSpec["Labels"],
  before: ServiceSpec["Labels"],
): readonly string[] {
  return Object.keys(labels ?? {}).filter(
    (label) => label.toLowerCase().startsWith(PREFIX) && before?.[label] === undefined,
  );
}
