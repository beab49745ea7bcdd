/** Names a preview's stack, volumes and hosts. */
import { compareNames } from "../../util/compare-names.ts";
import { refuse, show } from "../../util/document.ts";
import { ROOT_PATH } from "../sites/route.ts";

/** The name is a part of host names, whose labels have at most 63 characters. */
const PREVIEW_NAME = /^[a-z0-9](?:[a-z0-9-]{0,28}[a-z0-9])?$/;
const MAX_LABEL_LENGTH = 63;

export interface PreviewPlace {
  readonly name: string;
  readonly domain: string;
}

export interface Site {
  /** Without its stack's prefix. */
  readonly service: string;
  readonly routes: readonly { readonly host: string; readonly path: string }[];
}

export function checkPreviewName(name: string, field: string): void {
  if (PREVIEW_NAME.test(name)) return;
  const expected = "expected up to 30 lower-case letters, digits and inner hyphens, like pr-42";
  refuse(field, `${show(name)}: ${expected}`);
}

export function previewStackName(parent: string, name: string): string {
  return `${parent}-${name}`;
}

export function withoutStack(stack: string, name: string): string {
  return name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
}

/** Returns the preview's name for one of the parent's objects, or for a name that a file fixes. */
export function nameInPreview(parent: string, stack: string, name: string): string {
  return name.startsWith(`${stack}_`) ? name : `${stack}_${withoutStack(parent, name)}`;
}

export function hostSuffix({ name, domain }: PreviewPlace): string {
  return `-${name}.${domain}`;
}

export function isHostOfPreview(place: PreviewPlace, host: string): boolean {
  const suffix = hostSuffix(place);
  return host.endsWith(suffix) && /^[a-z0-9-]+$/.test(host.slice(0, -suffix.length));
}

/**
 * Gives each host one of the preview, named after the service that has its path `/`. Services that
 * share a host share it in the preview too.
 * @param known these hosts keep theirs
 */
export function previewHosts(
  place: PreviewPlace,
  sites: readonly Site[],
  known: Readonly<Record<string, string>> = {},
): ReadonlyMap<string, string> {
  const hosts = new Map(Object.entries(known));
  const routes = sites
    .toSorted((a, b) => compareNames(a.service, b.service))
    .flatMap(({ service, routes: own }) => own.map((route) => ({ service, ...route })))
    .sort((a, b) => Number(b.path === ROOT_PATH) - Number(a.path === ROOT_PATH));
  for (const { host } of routes) if (isHostOfPreview(place, host)) hosts.set(host, host);
  for (const { service, host } of routes) {
    if (!hosts.has(host)) hosts.set(host, freeHost(place, service, [...hosts.values()]));
  }
  return hosts;
}

/** The variables that each preview's Compose file can use. */
export function previewVariables(
  name: string,
  [host = ""]: Iterable<string>,
): ReadonlyMap<string, string> {
  return new Map([
    ["SKEP_PREVIEW", name],
    ["SKEP_PREVIEW_HOST", host],
  ]);
}

function freeHost(place: PreviewPlace, service: string, taken: readonly string[]): string {
  const room = MAX_LABEL_LENGTH - place.name.length - "-99-".length;
  const label = service.toLowerCase().replace(/[^a-z0-9]/g, "-");
  for (let count = 1; ; count++) {
    const host = `${label.slice(0, room)}${count > 1 ? `-${count}` : ""}${hostSuffix(place)}`;
    if (!taken.includes(host)) return host;
  }
}

/** Replaces whole host names in a value, but not the domain of a mail address. */
export function withPreviewHosts(text: string, hosts: ReadonlyMap<string, string>): string {
  return text.replace(/(?<![\w.@-])[\w-]+(?:\.[\w-]+)+/g, (host) => {
    return hosts.get(host.toLowerCase()) ?? host;
  });
}
