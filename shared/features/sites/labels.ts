/** The labels that put a service behind the edges, and what they mean for one spec. */

import { labelOf } from "../../domain/labels/label-values.ts";
import { type Label, lacks } from "../../domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../domain/spec.ts";
import { portOf } from "../../domain/specs/published-ports.ts";
import { cached } from "../../util/cached.ts";
import { STRIP_LABEL, WAIT_LABEL } from "./application-labels.ts";
import { type HostName, isWildcard } from "./host-name.ts";
import { type HttpRedirect, type HttpRoute, ROOT_PATH } from "./route.ts";
import {
  parseRedirects,
  parseRoutes,
  placeOf,
  type RedirectEntry,
  type RouteEntry,
  respellRedirects,
  respellRoutes,
} from "./route-text.ts";

export const HTTP_LABEL: Label<readonly RouteEntry[]> = {
  name: "skep.http",
  expected: "HOST:PORT or HOST:PORT/PATH, several with commas between them",
  examples: ["shop.example.com:8000", "example.com:80,grpc://example.com:9000/shop.Orders"],
  parse: parseRoutes,
  respell: respellRoutes,
  misplaced: routesProblem,
  otherWords: ["https", "host", "hosts", "domain", "domains", "route", "routes", "ingress", "url"],
  about:
    "The edges [serve these hosts over HTTPS](../guides/https.md), from that port of the tasks.",
};

export const REDIRECT_LABEL: Label<readonly RedirectEntry[]> = {
  name: "skep.http.redirect",
  expected: "HOST or HOST=TARGET, several with commas between them",
  examples: ["www.example.com", "old.example.com=example.com"],
  parse: parseRedirects,
  respell: respellRedirects,
  misplaced: (spec) => lacks(spec, HTTP_LABEL.name) ?? redirectsProblem(spec),
  otherWords: ["www", "httpwww"],
  about: "The edges [redirect these hosts](../guides/https.md#redirects) to the service's own.",
};

const SECRET_NAME = /^[a-zA-Z0-9](?:[\w.-]*[a-zA-Z0-9])?$/;

/** The value is the secret's name as the label has it, which may lack its stack's prefix. */
export const TLS_LABEL: Label<string> = {
  name: "skep.http.tls",
  expected: "secret:NAME, of a secret with a certificate and its key",
  examples: ["secret:wildcard"],
  parse: (text) => {
    const name = text.slice("secret:".length);
    return text.startsWith("secret:") && SECRET_NAME.test(name) ? name : undefined;
  },
  respell: (text) => text.replace(/^secret *[:=] */i, "secret:"),
  misplaced: (spec) => lacks(spec, HTTP_LABEL.name),
  otherWords: ["cert", "certificate", "ssl", "httpcert", "httpcertificate", "httpssl"],
  about: "The service's hosts use [your own certificate](../guides/https.md#your-own-certificate).",
};

/** The value is a percentage. */
export const CANARY_SHARE_LABEL: Label<number> = {
  name: "skep.http.canary",
  expected: "a whole percentage from 0% to 100%",
  examples: ["5%"],
  parse: (text) => (/^(?:[1-9]?\d|100)%$/.test(text) ? Number.parseInt(text, 10) : undefined),
  respell: (text) => text.replace(/^0*(\d+)(?:[.,]0+)? *(?:%|percent)$/i, "$1%"),
  misplaced: (spec) => lacks(spec, HTTP_LABEL.name),
  about: "An update's canary gets [that share of the visitors](../guides/https.md#canaries).",
};

export const HTTP_LABELS: readonly Label[] = [
  HTTP_LABEL,
  REDIRECT_LABEL,
  TLS_LABEL,
  CANARY_SHARE_LABEL,
  STRIP_LABEL,
  WAIT_LABEL,
];

const NONE: readonly never[] = [];
const placesBySpec: WeakMap<ServiceSpec, readonly string[]> = new WeakMap();
const routesBySpec: WeakMap<ServiceSpec, readonly HttpRoute[]> = new WeakMap();

/** Empty unless the service has a valid label `skep.http`. */
export function routesOf(spec: ServiceSpec): readonly HttpRoute[] {
  const entries = labelOf(spec, HTTP_LABEL);
  return entries === undefined ? NONE : cached(routesBySpec, spec, () => withPorts(entries, spec));
}

export function hasRoutes(spec: ServiceSpec): boolean {
  return labelOf(spec, HTTP_LABEL) !== undefined;
}

/** Returns the ports on which the tasks must listen, in ascending order. */
export function taskPortsOf(spec: ServiceSpec): readonly number[] {
  return [...new Set(routesOf(spec).map(({ port }) => port))].sort((a, b) => a - b);
}

export function redirectsOf(spec: ServiceSpec): readonly HttpRedirect[] {
  const entries = labelOf(spec, REDIRECT_LABEL);
  return entries === undefined ? NONE : withTargets(entries, routesOf(spec));
}

/** Returns each host and path that the spec claims, those of redirects too. */
export function placesOf(spec: ServiceSpec): readonly string[] {
  if (!hasRoutes(spec)) return NONE;
  return cached(placesBySpec, spec, () => [...routesOf(spec), ...redirectsOf(spec)].map(placeOf));
}

/** Returns each host that needs a certificate, those of redirects too. */
export function hostsOf(spec: ServiceSpec): readonly HostName[] {
  if (!hasRoutes(spec)) return NONE;
  return [...new Set([...routesOf(spec), ...redirectsOf(spec)].map(({ host }) => host))];
}

/**
 * An entry without a port has the only port that the label names, or else the only TCP port of the
 * tasks that the service publishes. The result lacks an entry whose port can't be known.
 */
function withPorts(entries: readonly RouteEntry[], spec: ServiceSpec): readonly HttpRoute[] {
  const named = entries.flatMap(({ port }) => port ?? []);
  const published = (spec.EndpointSpec?.Ports ?? [])
    .map(portOf)
    .flatMap(({ protocol, targetPort }) => (protocol === "tcp" ? [targetPort] : []));
  const [only, ...others] = new Set(named.length > 0 ? named : published);
  return entries.flatMap((entry) => {
    const port = entry.port ?? (others.length === 0 ? only : undefined);
    return port === undefined || port === 0 ? [] : [{ ...entry, port }];
  });
}

/** An entry without a target leads to its twin with or without `www.`, or else to the first host. */
function withTargets(
  entries: readonly RedirectEntry[],
  routes: readonly HttpRoute[],
): readonly HttpRedirect[] {
  const hosts = routes.map(({ host }) => host).filter((host) => !isWildcard(host));
  return entries.flatMap(({ host, to: named }) => {
    const twin = hosts.find((own) => host === `www.${own}` || own === `www.${host}`);
    const to = named ?? twin ?? hosts[0];
    return to === undefined ? [] : [{ host, to }];
  });
}

function routesProblem(spec: ServiceSpec): string | undefined {
  if (spec.Mode?.ReplicatedJob !== undefined || spec.Mode?.GlobalJob !== undefined) {
    return "expected no job, because a job's tasks end";
  }
  const networks = spec.TaskTemplate?.Networks ?? spec.Networks ?? [];
  const apart = networks.find(({ Target }) => Target === "host" || Target === "none");
  if (apart !== undefined) {
    return `expected no network ${apart.Target}, because the edges reach tasks on the ingress network`;
  }
  const entries = parseRoutes(spec.Labels?.[HTTP_LABEL.name] ?? "") ?? [];
  if (withPorts(entries, spec).length === entries.length) return undefined;
  const host = entries.find(({ port }) => port === undefined)?.host;
  return `expected the port on which the tasks listen, like ${host}:8000`;
}

function redirectsProblem(spec: ServiceSpec): string | undefined {
  const entries = parseRedirects(spec.Labels?.[REDIRECT_LABEL.name] ?? "") ?? [];
  const routes = routesOf(spec);
  const served = entries.find(({ host }) =>
    routes.some((route) => route.host === host && route.path === ROOT_PATH),
  );
  if (served !== undefined) return `expected ${served.host} here or in skep.http, but not in both`;
  const redirects = withTargets(entries, routes);
  if (redirects.length < entries.length) return "expected HOST=TARGET beside a wildcard host";
  const chained = redirects.find(({ to }) => redirects.some(({ host }) => host === to));
  return chained && `expected a target that is not redirected itself, as ${chained.to} is`;
}
