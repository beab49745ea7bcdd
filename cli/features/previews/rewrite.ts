/** Rewrites a Compose project so that it runs beside its parent, and says what it has changed. */
import type { EntryUses, VariableUses } from "../../../shared/domain/api/stack-variables.ts";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import { taggedImage } from "../../../shared/domain/images/image-name.ts";
import type { OpenedPreview } from "../../../shared/features/previews/api.ts";
import { whyBarred } from "../../../shared/features/previews/labels.ts";
import {
  nameInPreview,
  previewHosts,
  withPreviewHosts,
} from "../../../shared/features/previews/names.ts";
import { ROOT_PATH } from "../../../shared/features/sites/route.ts";
import {
  parseRoutes,
  type RouteEntry,
  respellRoutes,
} from "../../../shared/features/sites/route-text.ts";
import type { Network, Project, Service, Step } from "../../project/read/model.ts";

export interface Rewritten {
  readonly project: Project;
  /** The preview's host for each one of the parent and of the file. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly changes: readonly string[];
}

interface Scope {
  readonly preview: OpenedPreview;
  readonly hosts: ReadonlyMap<string, string>;
  /** The preview's name for each image that the file builds under a name of its own. */
  readonly images: ReadonlyMap<string, string>;
  readonly scheduled: readonly string[];
  readonly say: (change: string) => void;
}

type Labels = Readonly<Record<string, string>>;
type Named<Of> = Readonly<Record<string, Of>>;

/** These need several replicas, a published port or a fixed subnet, or are the admin's to set. */
const DROPPED =
  /^skep\.(?:scale|update\.canary|http\.(?:canary|tls)|publish|ingress|address|volume\.replicated)\b/;
/** Another program would give the preview the parent's hosts, or run its schedules. */
const OF_PROGRAMS = /^(traefik|caddy|ofelia)(?:_\d+)?(?:\.|$)/i;

export function rewriteProject(project: Project, preview: OpenedPreview): Rewritten {
  const changes: string[] = [];
  const all = Object.entries(project.services ?? {});
  const scheduled = all.flatMap(([key, one]) => (LABELS.cron.name in labelsIn(one) ? key : []));
  for (const key of scheduled) changes.push(`${key}: left out, because it has a schedule`);
  const kept = all.filter(([key]) => !scheduled.includes(key));
  const sites = kept.map(([service, one]) => ({ service, routes: routesIn(one) }));
  const hosts = previewHosts(
    { name: preview.Name, domain: preview.Settings.Domain },
    sites,
    preview.Hosts,
  );
  const built = kept.flatMap(([key, { build, image }]) =>
    build && image ? [[taggedImage(image), `${project.name}-${key}`] as const] : [],
  );
  const images = new Map(built.toReversed());
  const services = kept.map(([key, service]) => {
    const own: string[] = [];
    const next = rewriteService(service, {
      preview,
      hosts,
      images,
      scheduled,
      say: (one) => own.push(one),
    });
    if (own.length > 0) changes.push(`${key}: ${own.join("; ")}`);
    return [key, next] as const;
  });
  const renamed = <Of extends Network>(kind: string, objects: Named<Of> | undefined) =>
    mapValues(objects ?? {}, (object, key): Of => {
      if (object.external || object.name === undefined) return object;
      const name = nameInPreview(preview.Parent, preview.Stack, object.name);
      if (name !== object.name) changes.push(`${kind} ${key}: ${name} in place of ${object.name}`);
      return { ...object, name };
    });
  const networks = mapValues(renamed("network", project.networks), ({ ipam, ...network }, key) => {
    if (ipam?.config?.length) changes.push(`network ${key}: no fixed subnet`);
    return network;
  });
  const rewritten = {
    ...project,
    services: Object.fromEntries(services),
    networks,
    ...(project.volumes && { volumes: renamed("volume", project.volumes) }),
    secrets: renamed("secret", project.secrets),
    configs: renamed("config", project.configs),
  };
  return { project: rewritten, hosts, changes };
}

/** `skep env set` in the preview expands these again, and must find the preview's names in them. */
export function rewriteUses(
  { Services, Files }: VariableUses,
  { Parent, Stack }: OpenedPreview,
  { hosts }: Rewritten,
): VariableUses {
  const withHosts = ({ Name, Template }: EntryUses): EntryUses =>
    Template === undefined ? { Name } : { Name, Template: withPreviewHosts(Template, hosts) };
  return {
    Services: Services.map((one) => ({ ...one, Environment: one.Environment.map(withHosts) })),
    Files: Files.map((one) => ({ ...one, Name: nameInPreview(Parent, Stack, one.Name) })),
  };
}

function rewriteService(given: Service, scope: Scope): Service {
  const {
    ports,
    labels = {},
    networks,
    depends_on,
    pre_start,
    ...service
  } = withOneReplica(given, scope);
  if (ports?.length) scope.say("no published ports");
  const site = siteLabels(given, scope);
  const dropped = Object.entries(labelsIn(given)).flatMap(([name, value]) =>
    isDropped(name, value, scope) && !(name in site) ? name : [],
  );
  if (dropped.length > 0) scope.say(`without ${dropped.join(", ")}`);
  const without = (some: Labels = {}): Labels =>
    Object.fromEntries(
      Object.entries(some).filter(([name]) => !dropped.includes(name) && !(name in site)),
    );
  const needed = Object.entries(depends_on ?? {}).filter(([key]) => !scope.scheduled.includes(key));
  return {
    ...withOwnNames(service, scope),
    labels: without(labels),
    deploy: { ...service.deploy, labels: { ...without(service.deploy?.labels), ...site } },
    ...(depends_on && { depends_on: Object.fromEntries(needed) }),
    ...(pre_start && { pre_start: pre_start.map((step) => withOwnNames(step, scope)) }),
    ...(networks && {
      networks: mapValues(networks, (attachment) => {
        const { ipv4_address, ipv6_address, ...rest } = attachment ?? {};
        return attachment && rest;
      }),
    }),
  };
}

function isDropped(name: string, value: string, { preview }: Scope): boolean {
  const program = OF_PROGRAMS.exec(name)?.[1]?.toLowerCase();
  if (program !== undefined) return !preview.Settings.Grants.includes(`label=${program}`);
  return DROPPED.test(name) || whyBarred(name, value) !== undefined;
}

function withOneReplica(given: Service, { say }: Scope): Service {
  const { scale, deploy: { mode = "replicated", ...deploy } = {}, ...service } = given;
  if (!mode.startsWith("global") && (deploy.replicas ?? scale ?? 1) <= 1) return given;
  say("one replica");
  return {
    ...service,
    deploy: { ...deploy, mode: mode.replace("global", "replicated"), replicas: 1 },
  };
}

/** A build under the file's name would be what the next deploy of another stack runs. */
function withOwnNames(service: Step, { hosts, images }: Scope): Step {
  const { image, environment } = service;
  return {
    ...service,
    ...(image && { image: images.get(taggedImage(image)) ?? image }),
    ...(environment && {
      environment: mapValues(environment, (value) => value && withPreviewHosts(value, hosts)),
    }),
  };
}

function siteLabels(service: Service, { preview, hosts, say }: Scope): Labels {
  const routes = routesIn(service);
  if (routes.length === 0) return {};
  const { AuthSecret, TLSSecret } = preview.Settings;
  // A route may leave its port to the published ports, which the preview lacks.
  const targets = new Set(
    service.ports?.flatMap((one) => (one.protocol === "udp" ? [] : one.target)),
  );
  const [usualPort] = routes.some(({ port }) => port) || targets.size !== 1 ? [] : targets;
  const texts = routes.map(({ protocol, host, port = usualPort, path }) => {
    const [scheme, end] = [protocol === "h2c" ? "h2c://" : "", path === ROOT_PATH ? "" : path];
    return `${scheme}${hosts.get(host)}${port === undefined ? "" : `:${port}`}${end}`;
  });
  say(`serves ${[...new Set(routes.map(({ host }) => hosts.get(host)))].join(", ")}`);
  return {
    [LABELS.http.name]: texts.join(","),
    [LABELS.httpAuth.name]: `secret:${AuthSecret}`,
    ...(TLSSecret !== undefined && { [LABELS.httpTls.name]: `secret:${TLSSecret}` }),
  };
}

function labelsIn({ labels, deploy }: Service): Labels {
  return { ...labels, ...deploy?.labels };
}

/** A faulty label stays as it is, and the manager refuses it. */
function routesIn(service: Service): readonly RouteEntry[] {
  const typed = labelsIn(service)[LABELS.http.name];
  const text = typed && respellRoutes(typed);
  return (typeof text === "string" && parseRoutes(text)) || [];
}

function mapValues<From, To>(all: Named<From>, next: (value: From, key: string) => To): Named<To> {
  return Object.fromEntries(Object.entries(all).map(([key, value]) => [key, next(value, key)]));
}
