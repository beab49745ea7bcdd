/**
 * The commands that change a running HAProxy. Its socket has no status codes, so each command comes
 * with the answer that means success.
 */
import { invariant } from "../../../../shared/util/errors.ts";
import type { CertificateFile } from "../wanted.ts";

export interface Command {
  readonly line: string;
  /** Lines that follow the command. They may hold a key, so they never appear in a message. */
  readonly payload?: string;
  readonly success: RegExp;
}

export const MAPS = [
  "backends",
  "routes",
  "redirects",
  "hosts",
  "settings",
  "trust",
  "allow",
  "users",
  "origins",
  "places",
] as const;
export type MapName = (typeof MAPS)[number];

export const CERTIFICATE_LIST = "certificates.list";

/** A command and its payload must fit HAProxy's buffer of 16 KiB. */
export const MAX_PAYLOAD_BYTES = 15_000;

const SILENCE = /^$/;

/**
 * Joins the words of a command or of a line of a file. The words are parsed values, so this is the
 * second guard: none can end the line, start another command or become several words.
 */
export function lineOf(...words: readonly (string | number)[]): string {
  for (const word of words) {
    invariant(/^[\w*./:=@~[\]-]+$/.test(String(word)), "HAProxy was about to get unparsed text");
  }
  return words.join(" ");
}

function command(success: RegExp, ...words: readonly (string | number)[]): Command {
  return { line: lineOf(...words), success };
}

export const addEntry = (map: MapName | "pins", key: string, value: string): Command =>
  command(SILENCE, "add", "map", `${map}.map`, key, value);

export const setEntry = (map: MapName | "pins", key: string, value: string): Command =>
  command(SILENCE, "set", "map", `${map}.map`, key, value);

export const removeEntry = (map: MapName | "pins", key: string): Command =>
  command(SILENCE, "del", "map", `${map}.map`, key);

/** `server` has the form `BACKEND/NAME`. The new server takes no request until it is enabled. */
export const addServer = (server: string, words: readonly string[]): Command =>
  command(/^New server registered/, "add", "server", server, ...words);

export const enableChecks = (server: string): Command =>
  command(SILENCE, "enable", "health", server);

export const enableServer = (server: string): Command =>
  command(SILENCE, "enable", "server", server);

export const disableServer = (server: string): Command =>
  command(SILENCE, "disable", "server", server);

export const setWeight = (server: string, weight: number): Command =>
  command(SILENCE, "set", "weight", server, weight);

export const endRequests = (server: string): Command =>
  command(SILENCE, "shutdown", "sessions", "server", server);

/** Unlike `endRequests`, this works in a stopping process. The request may just have ended. */
export const endRequest = (id: string): Command =>
  command(/^$|^No such session/, "shutdown", "session", id);

/** HAProxy keeps a server that still has idle connections. A later pass tries again. */
export const removeServer = (server: string): Command =>
  command(/^Server (?:deleted|still has connections)/, "del", "server", server);

export function addCertificate({ name, hosts, pem }: CertificateFile): readonly Command[] {
  return [
    command(/^New empty certificate store/, "new", "ssl", "cert", name),
    { ...command(/^Transaction (?:created|updated)/, "set", "ssl", "cert", name), payload: pem },
    command(/Success!$/, "commit", "ssl", "cert", name),
    {
      ...command(/Success!$/, "add", "ssl", "crt-list", CERTIFICATE_LIST),
      payload: `${lineOf(name, ...hosts)}\n`,
    },
  ];
}

export const unlistCertificate = (name: string): Command =>
  command(/deleted in crtlist/, "del", "ssl", "crt-list", CERTIFICATE_LIST, name);

/** An open transaction would make HAProxy refuse every other certificate. */
export function discardCertificate(name: string): readonly Command[] {
  return [
    command(
      /^(?:Transaction aborted|No ongoing transaction|The ongoing)/,
      "abort",
      "ssl",
      "cert",
      name,
    ),
    command(/deleted!$/, "del", "ssl", "cert", name),
  ];
}
