/** The page's addresses: a path, `?at=` for a moment of the past, `?q=` for a filter. */
import type { Instant } from "../shared/util/clock.ts";
import { decodeUriPart } from "../shared/util/uri-part.ts";

export interface Address {
  readonly path: string;
  readonly params: Readonly<Record<string, string>>;
}

/** The first part of a path names the view. The rest names the object that the view shows. */
export interface ViewRoute {
  readonly view: string;
  readonly name: string;
}

/** `/` with one of these parameters is another address of the map, which users have bookmarked. */
const MAP_PARAMS = ["q", "task", "node"];

export function parseAddress(path: string, search: string): Address {
  const params = Object.fromEntries(new URLSearchParams(search));
  const isMap = path === "/" && MAP_PARAMS.some((name) => name in params);
  return { path: isMap ? "/nodes" : path, params };
}

export function formatAddress({ path, params }: Address): string {
  const search = new URLSearchParams(params).toString();
  return search === "" ? path : `${path}?${search}`;
}

export function routeOf({ path }: Address): ViewRoute {
  const [view = "", ...name] = path.replace(/^\//, "").split("/");
  const typed = name.join("/");
  return { view, name: decodeUriPart(typed) ?? typed };
}

/** Returns the moment in `?at=`, or undefined if the address asks for the live cluster. */
export function momentOf({ params }: Address): Instant | undefined {
  const moment = Number(params["at"]);
  return Number.isSafeInteger(moment) && moment > 0 ? moment : undefined;
}

/** Returns the address with these parameters set. An undefined or empty value removes one. */
export function withParams(
  address: Address,
  changes: Readonly<Record<string, string | undefined>>,
): Address {
  const params = Object.entries({ ...address.params, ...changes }).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && entry[1] !== "",
  );
  return { ...address, params: Object.fromEntries(params) };
}
