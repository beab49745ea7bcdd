/** The page's addresses: a path, `?at=` for a moment of the past, `?q=` for a filter. */
import type { Instant } from "../shared/clock.ts";

export interface Address {
  readonly path: string;
  readonly params: Readonly<Record<string, string>>;
}

/** The first part of a path names the view, the second what it shows. */
export interface ViewRoute {
  readonly view: string;
  readonly name: string;
}

export function parseAddress(path: string, search: string): Address {
  return { path, params: Object.fromEntries(new URLSearchParams(search)) };
}

export function formatAddress({ path, params }: Address): string {
  const search = new URLSearchParams(params).toString();
  return search === "" ? path : `${path}?${search}`;
}

export function routeOf({ path }: Address): ViewRoute {
  const [view = "", ...name] = path.replace(/^\//, "").split("/");
  return { view, name: decode(name.join("/")) };
}

/** Undefined while the page shows the cluster as it is. */
export function momentOf({ params }: Address): Instant | undefined {
  const moment = Number(params["at"]);
  return Number.isSafeInteger(moment) && moment > 0 ? moment : undefined;
}

/** An undefined value removes the parameter. */
export function withParams(
  address: Address,
  changes: Readonly<Record<string, string | undefined>>,
): Address {
  const params = Object.entries({ ...address.params, ...changes }).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && entry[1] !== "",
  );
  return { ...address, params: Object.fromEntries(params) };
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // a "%" typed by hand
  }
}
