/**
 * Writes and reads the values of the map `routes`: `BACKEND`, or `BACKEND:SETTING:SETTING…`. A
 * route's backend and its settings change in one command, so no request sees one without the other.
 */
import { HOST, WILDCARD } from "./terms.ts";

/** The order is that of the fields. A running process reads them by position: add new ones last. */
const FIELDS = ["allow", "auth", "rate", "sticky", "strip", "except", "origins", "salt"] as const;
type Field = (typeof FIELDS)[number];

/** Each value is a word without a colon. */
export type RouteSettings = { readonly [Name in Field]?: string | undefined };

export function routeEntry(backend: string, settings: RouteSettings): string {
  return [backend, ...FIELDS.map((name) => settings[name] ?? "")].join(":").replace(/:+$/, "");
}

/** True if the entry has a rule about who may enter. */
export function isProtected(entry: string): boolean {
  return entry
    .split(":")
    .slice(1, FIELDS.indexOf("rate") + 2)
    .some((value) => value !== "");
}

const LOOKUP = "concat(,txn.path,/),map_beg(routes.map)";

/** The expressions below work after these rules, in the frontend and in a backend. */
export const FIND_ROUTE: string = `http-request set-var(txn.route) ${HOST},${LOOKUP}
  http-request set-var(txn.route) ${WILDCARD},${LOOKUP} unless { var(txn.route) -m found }`;

/** True if the host has a route without the help of a wildcard. This condition also sets the route. */
export const HAS_OWN_ROUTE: string = `{ ${HOST},${LOOKUP},set-var(txn.route) -m found }`;

export const ROUTE_BACKEND = "var(txn.route),field(1,:)";

export const HAS_SETTINGS = "{ var(txn.route) -m sub : }";

/** True if the route has `except`, `origins` or `salt`: an entry ends with its last setting. */
export const HAS_EXCEPTIONS: string = `{ var(txn.route),field(${FIELDS.indexOf("except") + 2},:) -m found }`;

/** Returns the rule that puts a setting into a variable, if the request's route has that setting. */
export const readSetting = (name: Field, variable: string): string =>
  `http-request set-var(txn.${variable},ifnotempty) var(txn.route),field(${FIELDS.indexOf(name) + 2},:)`;
