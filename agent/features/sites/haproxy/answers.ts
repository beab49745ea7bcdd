/** Reads what HAProxy answers to the commands that begin with `show`. */
import { ClusterError } from "../../../../shared/util/errors.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";

export interface ProcessFacts {
  readonly pid: number;
  readonly version: string;
  readonly description: string;
  /** The clients' open connections. */
  readonly connections: number;
  /** True once the process has stopped listening. */
  readonly isStopping: boolean;
}

/** How the requests of a backend or a server have fared since the process has started. */
export interface RequestCounts {
  readonly sent: number;
  /** A server counts its task's responses as they begin. A backend counts all finished requests. */
  readonly answered: number;
  /** The answers with a status from 500 on. Only a backend's include those that HAProxy has made. */
  readonly errors: number;
  /** The requests that had no server, or no connection after the last retry. */
  readonly unconnected: number;
  /** The task has closed the connection, sent no HTTP, or timed out. */
  readonly broken: number;
  /** The visitor has left before the end of the response. */
  readonly abandoned: number;
}

export interface ObservedServer {
  readonly name: string;
  /** False if the server is disabled, which also ends its checks. */
  readonly isEnabled: boolean;
  /** True if the server is enabled and has not failed its checks. A new server starts so. */
  readonly isUp: boolean;
  /** True if the last check's connect got no answer, not even a refusal. */
  readonly isSilent: boolean;
  readonly weight: number;
  readonly open: number;
  /** The time since the server last went up or down, or was disabled. */
  readonly unchangedSeconds: number;
  readonly requests: RequestCounts;
}

export const STATUS_CLASSES = ["1xx", "2xx", "3xx", "4xx", "5xx", "other"] as const;

/** The counts of a frontend or a backend since the process has started. */
export interface ProxyCounts {
  readonly name: string;
  readonly open: number;
  readonly started: number;
  /** The finished requests, in the order of STATUS_CLASSES. */
  readonly finished: readonly number[];
  readonly usableServers: number;
  readonly requests: RequestCounts;
}

/** HAProxy reports an error as text, which must not pass for an empty table. */
function unexpected(answer: string): never {
  throw new ClusterError("INTERNAL", `HAProxy answered: ${plainLine(answer, 200)}`);
}

function linesOf(answer: string): readonly string[] {
  return answer.split("\n").filter((line) => line !== "");
}

export function readInfo(answer: string): ProcessFacts {
  const field = (name: string): string =>
    new RegExp(`^${name}: (.*)$`, "m").exec(answer)?.[1] ?? "";
  if (!/^[1-9]\d*$/.test(field("Pid"))) unexpected(answer);
  return {
    pid: Number(field("Pid")),
    version: /^[\d.]*/.exec(field("Version"))?.[0] ?? "",
    description: field("description").replaceAll(/^"|"$/g, ""),
    connections: Number(field("CurrConns")),
    isStopping: field("Stopping") === "1",
  };
}

export function readMap(answer: string): Map<string, string> {
  return new Map(
    linesOf(answer).map((line) => {
      const [, key, value = ""] = /^0x[0-9a-f]+ (\S+) (\S+)$/.exec(line) ?? [];
      return [key ?? unexpected(line), value];
    }),
  );
}

/** Reads the names from `show ssl cert` or `show ssl crt-list`. */
export function readCertificateNames(answer: string): Set<string> {
  if (!answer.startsWith("#")) unexpected(answer);
  // A star marks an open transaction.
  return new Set(linesOf(answer).flatMap((line) => /^[^#*]\S*/.exec(line)?.[0] ?? []));
}

/** HAProxy's versions have different numbers of columns, and all that matter come early. */
function readTable<Row>(answer: string, toRow: (cell: (column: string) => string) => Row): Row[] {
  const [header = "", ...lines] = linesOf(answer);
  if (!header.startsWith("# pxname,")) unexpected(answer);
  const names = header.slice("# ".length).split(",");
  const columns = new Map(names.map((name, at) => [name, at]));
  const needed = names.indexOf("cli_abrt") + 1;
  return lines.map((line) => {
    const cells = line.split(",", needed);
    return toRow((column) => cells[columns.get(column) ?? needed] ?? "");
  });
}

const STATUS_COLUMNS = STATUS_CLASSES.map((status) => `hrsp_${status}`);

function requestsIn(cell: (column: string) => string): RequestCounts {
  return {
    sent: Number(cell("stot")),
    answered: STATUS_COLUMNS.reduce((sum, column) => sum + Number(cell(column)), 0),
    errors: Number(cell("hrsp_5xx")),
    unconnected: Number(cell("econ")),
    broken: Number(cell("eresp")),
    abandoned: Number(cell("cli_abrt")),
  };
}

export function readServers(answer: string): readonly ObservedServer[] {
  return readTable(answer, (cell) => ({
    name: cell("svname"),
    isEnabled: !cell("status").startsWith("MAINT"),
    isUp: !/^(?:MAINT|DOWN)/.test(cell("status")),
    isSilent: cell("check_status").endsWith("L4TOUT"),
    weight: Number(cell("weight")),
    open: Number(cell("scur")),
    unchangedSeconds: Number(cell("lastchg")),
    requests: requestsIn(cell),
  }));
}

export function readCounts(answer: string): readonly ProxyCounts[] {
  return readTable(answer, (cell) => ({
    name: cell("pxname"),
    open: Number(cell("scur")),
    started: Number(cell(cell("svname") === "FRONTEND" ? "req_tot" : "stot")),
    finished: STATUS_COLUMNS.map((column) => Number(cell(column))),
    usableServers: Number(cell("act")),
    requests: requestsIn(cell),
  }));
}

/** Reads the counts of a stick table whose keys are integers. */
export function readStickTable(answer: string): ReadonlyMap<number, number> {
  if (!answer.startsWith("# table:")) unexpected(answer);
  const rows = [...answer.matchAll(/ key=(\d+) .* conn_cnt=(\d+)/g)];
  return new Map(rows.map(([, key, count]) => [Number(key), Number(count)]));
}

/** Reads the open requests from `show sess`, each with HAProxy's id of it. */
export function readRequests(answer: string): readonly { id: string; server: string }[] {
  const rows = [...answer.matchAll(/^(0x[0-9a-f]+): .* srv=(\S+) /gm)];
  return rows.map(([, id = "", server = ""]) => ({ id, server }));
}
