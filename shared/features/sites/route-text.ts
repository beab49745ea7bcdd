/** The text of the labels `skep.http` and `skep.http.redirect`: its stored form, and its spellings. */
import { show } from "../../util/document.ts";
import { bareText, type Unclear } from "../../util/typed-text.ts";
import { type HostName, isWildcard, parseHostName, respellHostName } from "./host-name.ts";
import { parseRoutePath, ROOT_PATH, type RoutePath, type TaskProtocol } from "./route.ts";

/** A route as the label has it, which may leave the port to the rest of the spec. */
export interface RouteEntry {
  readonly host: HostName;
  readonly path: RoutePath;
  readonly port: number | undefined;
  readonly protocol: TaskProtocol;
}

export interface RedirectEntry {
  readonly host: HostName;
  readonly to: HostName | undefined;
}

/** A service's routes and redirects travel in one row of a topic. */
const MAX_ENTRIES = 100;

const PROTOCOL_OF_SCHEME: ReadonlyMap<string | undefined, TaskProtocol> = new Map([
  [undefined, "http"],
  ["h2c", "h2c"],
  ["grpc", "h2c"],
]);

/** People paste the site's URL. These schemes say nothing about what the tasks speak. */
const SITE_SCHEME = /^(?:https?|wss?):\/\//i;

const isUnclear = (value: object | string): value is Unclear =>
  typeof value === "object" && "problem" in value;

function readHost(text: string): HostName | Unclear {
  const problem = `${show(text)} is no host name, like shop.example.com or *.example.com`;
  return parseHostName(text) ?? { problem };
}

function readRoute(text: string): RouteEntry | Unclear {
  const [, scheme, name = "", digits, rest = ROOT_PATH] =
    /^(?:([a-z0-9]+):\/\/)?([^:/]*)(?::([^/]*))?(\/.*)?$/s.exec(text) ?? [];
  const protocol = PROTOCOL_OF_SCHEME.get(scheme);
  if (protocol === undefined) {
    return { problem: `the edges can't speak ${show(scheme)}: write grpc://, h2c:// or nothing` };
  }
  const host = readHost(name);
  if (isUnclear(host)) return host;
  if (digits !== undefined && (!/^[1-9]\d{0,4}$/.test(digits) || Number(digits) > 65_535)) {
    return { problem: `${show(digits)} is no port from 1 to 65535` };
  }
  const path = parseRoutePath(rest);
  if (path === undefined) {
    return { problem: `${show(rest)} is no path of letters, digits and ._~-, like /api/v1` };
  }
  return { host, path, port: digits === undefined ? undefined : Number(digits), protocol };
}

function readRedirect(text: string): RedirectEntry | Unclear {
  const [, from = "", target] = /^([^=]*)(?:=(.*))?$/s.exec(text) ?? [];
  const host = readHost(from);
  if (isUnclear(host)) return host;
  const to = target === undefined ? undefined : readHost(target);
  if (to === undefined) return { host, to };
  if (isUnclear(to)) return to;
  return isWildcard(to)
    ? { problem: `a redirect can't point to the wildcard ${to}` }
    : { host, to };
}

function readList<Entry extends { readonly host: HostName; readonly path?: RoutePath }>(
  text: string,
  read: (item: string) => Entry | Unclear,
): readonly Entry[] | Unclear {
  const items = text.split(",");
  if (items.length > MAX_ENTRIES) return { problem: `it has more than ${MAX_ENTRIES} entries` };
  const entries = new Map<string, Entry>();
  for (const item of items) {
    const entry = read(item);
    if (isUnclear(entry)) return entry;
    const place = placeOf(entry);
    if (entries.has(place)) return { problem: `it names ${place} twice` };
    entries.set(place, entry);
  }
  return [...entries.values()];
}

/** Returns `shop.example.com` or `shop.example.com/api`. Each place has one owner in a cluster. */
export function placeOf(at: { readonly host: HostName; readonly path?: RoutePath }): string {
  return at.path === undefined || at.path === ROOT_PATH ? at.host : `${at.host}${at.path}`;
}

export const withWildcard = (place: string): string => place.replace(/^[^./]*/, "*");

/** Lists the places that may get the requests of this one, in the order in which an edge tries them. */
export function waysTo(place: string): readonly string[] {
  const exact = place.split("/").map((_, at, parts) => parts.slice(0, parts.length - at).join("/"));
  return [...exact, ...exact.map(withWildcard)];
}

export function parseRoutes(text: string): readonly RouteEntry[] | undefined {
  const entries = readList(text, readRoute);
  return isUnclear(entries) ? undefined : entries;
}

export function parseRedirects(text: string): readonly RedirectEntry[] | undefined {
  const entries = readList(text, readRedirect);
  return isUnclear(entries) ? undefined : entries;
}

/** Only commas separate entries. A semicolon or a line break is more likely a mistake. */
function respellEntries(
  typed: string,
  respell: (item: string) => string,
  read: (item: string) => RouteEntry | RedirectEntry | Unclear,
): string | Unclear {
  const items = typed.replace(/^\[([^[\]]*)\]$/, "$1").split(",");
  const bare = items
    .map((item) => bareText(item).replace(/ *: */g, ":"))
    .filter((item) => item !== "");
  if (bare.length === 0) return typed;
  const respelled = [...new Set(bare.map(respell))];
  if (/\p{Cc}/u.test(typed) || respelled.some((item) => /[\s;]/.test(item))) {
    return { problem: "write the entries on one line, with only commas between them" };
  }
  const text = respelled.join(",");
  const entries = readList(text, read);
  return isUnclear(entries) ? entries : text;
}

function respellRoute(typed: string): string {
  const [, scheme = "", host = "", rest = ""] =
    /^([a-z0-9]+:\/\/)?([^:/]*)(.*)$/is.exec(typed.replace(SITE_SCHEME, "")) ?? [];
  // The port may follow the path, as in `example.com/api:8000`.
  const portFirst = rest.replace(/^(\/[^:]*)(:\d+)$/, "$2$1");
  return `${scheme.toLowerCase()}${respellHostName(host)}${portFirst.replace(/\/\*?$/, "")}`;
}

function respellRedirect(typed: string): string {
  return typed
    .split(/ *(?:->|=>|→|=) */)
    .map((name) => respellHostName(name.replace(SITE_SCHEME, "").replace(/\/$/, "")))
    .join("=");
}

export function respellRoutes(typed: string): string | Unclear {
  return respellEntries(typed, respellRoute, readRoute);
}

export function respellRedirects(typed: string): string | Unclear {
  return respellEntries(typed, respellRedirect, readRedirect);
}
