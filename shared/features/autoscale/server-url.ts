/** Parses the address of the Redis or Prometheus server that a signal asks. */
import type { LabelValues } from "../../domain/labels/service-labels.ts";

export interface ServerUrl {
  readonly isTls: boolean;
  /** Empty if the address has none. */
  readonly user: string;
  /** A service's name, a DNS name, or an IP address without brackets. */
  readonly host: string;
  readonly port: number;
  /** Empty, or with a slash at its start and none at its end. */
  readonly path: string;
}

interface Scheme {
  readonly plain: string;
  readonly ports: readonly [plain: number, tls: number];
  readonly path: RegExp;
  readonly example: string;
  readonly secretLabel: string;
}

const URL_FORM =
  /^([a-z]+):\/\/(?:([\w.~-]{1,100})@)?(\w[\w.-]{0,252}|\[[\da-f:.]{2,45}\])(?::([1-9]\d{0,4}))?(\/.*)?$/i;

/** The scheme for TLS is the plain one with an `s` after it. */
export function serverUrls(scheme: Scheme): LabelValues<ServerUrl> {
  const { plain, example, secretLabel } = scheme;
  return {
    expected: `an address like ${example}`,
    examples: [example],
    parse: (text) => parseUrl(text, scheme),
    respell: (text) => {
      if (/^(?:\w+:\/\/)?[^/@]*:[^/@]*@/.test(text)) {
        return { problem: `labels are no place for a password: use the label ${secretLabel}` };
      }
      return text.includes("://") ? text : `${plain}://${text}`;
    },
  };
}

function parseUrl(text: string, scheme: Scheme): ServerUrl | undefined {
  const [, given = "", user = "", host = "", port, rest = ""] = URL_FORM.exec(text) ?? [];
  const isTls = given.toLowerCase() === `${scheme.plain}s`;
  const path = rest.replace(/\/$/, "");
  if (!isTls && given.toLowerCase() !== scheme.plain) return undefined;
  if (Number(port) > 65_535 || !scheme.path.test(path)) return undefined;
  return {
    isTls,
    user,
    host: host.replace(/^\[(.*)\]$/, "$1"),
    port: port === undefined ? scheme.ports[isTls ? 1 : 0] : Number(port),
    path,
  };
}
