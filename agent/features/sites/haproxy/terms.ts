/** Holds the names and expressions that several parts of the configuration use. */

/** This socket lies in the jail. Through it, an old process passes requests to the new one. */
export const HANDOVER_SOCKET = "handover.sock";

/** The keys of the map `settings`. */
export const SETTING = { thumbprint: "thumbprint", accessLog: "access-log" } as const;

export const SET_HOST = "http-request set-var(txn.host) req.fhdr(host),field(1,:/),rtrim(.),lower";
export const HOST = "var(txn.host)";
export const WILDCARD: string = `${HOST},regsub(^[^.]+,*)`;
export const NOT_FOUND =
  'http-request return status 404 content-type text/plain string "404 Not Found\\nNo site has this address.\\n"';

export const setting = (key: string): string => `str(${key}),map_str(settings.map)`;

/** Quotes a path of the operator's choice. Nothing is special between single quotes. */
export function quoted(path: string): string {
  return `'${path.replaceAll("'", "'\\''")}'`;
}
