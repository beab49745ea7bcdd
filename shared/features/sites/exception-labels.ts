/** The labels that let a request without a password into a site that has `skep.http.auth`. */
import { type Label, lacks, SWITCH } from "../../domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../domain/spec.ts";
import { show } from "../../util/document.ts";
import type { Branded } from "../../util/ids.ts";
import type { Unclear } from "../../util/typed-text.ts";
import { isWildcard, parseHostName } from "./host-name.ts";
import { itemsOf, NETWORKS, type Network } from "./network-list.ts";

const misplaced = (spec: ServiceSpec): string | undefined => lacks(spec, "skep.http.auth");

export const EXCEPT_LABEL: Label<readonly Network[]> = {
  name: "skep.http.auth.except",
  ...NETWORKS,
  expected: `${NETWORKS.expected}, but no /0, which would let everybody in`,
  parse: (text) => (/\/0+(?:,|$)/.test(text) ? undefined : NETWORKS.parse(text)),
  misplaced,
  otherWords: ["httpauthskip", "httpauthbypass", "httpauthallow", "httpsatisfy"],
  about:
    "Visitors from these networks [need no password](../guides/https.md#exceptions-to-the-password).",
};

export const COOKIE_LABEL: Label<"on" | "off"> = {
  name: "skep.http.auth.cookie",
  ...SWITCH,
  misplaced,
  otherWords: ["httpauthbearer", "httpauthsession", "httpbearer"],
  about:
    "With `on`, a cookie proves the password, so that a page can send [its own `Authorization` header](../guides/https.md#exceptions-to-the-password).",
};

/** INVARIANT: what a browser sends in the header `Origin`, like `https://app.example.com`. */
export type Origin = Branded<string, "Origin">;

const MAX_ORIGINS = 100;

export function parseOrigin(text: string): Origin | undefined {
  const [, scheme, name = "", port] = /^(https?):\/\/([^:]+)(?::([1-9]\d*))?$/.exec(text) ?? [];
  const host = parseHostName(name);
  if (host === undefined || isWildcard(host) || Number(port) > 65_535) return undefined;
  return (port === (scheme === "https" ? "443" : "80") ? `${scheme}://${host}` : text) as Origin;
}

/** Takes a bare host, and an address as a browser shows it. */
function respellOrigins(text: string): string | Unclear {
  const origins = new Set<Origin>();
  for (const item of itemsOf(text)) {
    const address = item.includes("://") ? item : `https://${item}`;
    const origin = parseOrigin(address.toLowerCase().replace(/\/$/, ""));
    if (origin === undefined) return { problem: `${show(item)} is no origin` };
    origins.add(origin);
  }
  return [...origins].join(",");
}

export const ORIGINS_LABEL: Label<readonly Origin[]> = {
  name: "skep.http.auth.origins",
  expected: `up to ${MAX_ORIGINS} origins like https://app.example.com, without a wildcard or a path`,
  examples: ["https://app.example.com,http://localhost:5173"],
  parse: (text) => {
    const origins = text.split(",").map(parseOrigin);
    const isValid = origins.every((one) => one !== undefined);
    return isValid && origins.length <= MAX_ORIGINS ? origins : undefined;
  },
  respell: respellOrigins,
  misplaced,
  otherWords: ["cors", "httpcors", "httpauthcors", "httpauthpreflight"],
  about:
    "The edges answer [the preflights of these origins](../guides/https.md#exceptions-to-the-password), which have no password.",
};

export const EXCEPTION_LABELS: readonly Label[] = [EXCEPT_LABEL, COOKIE_LABEL, ORIGINS_LABEL];
