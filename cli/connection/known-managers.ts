/** Remembers each context's managers. A file that is missing or damaged is learned again. */
import { readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { PortStatus } from "../../shared/features/access/api.ts";
import { loginHosts, MANAGERS_HEADER, MANAGERS_PATH } from "../../shared/features/access/api.ts";
import { writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { isRefusal, readText } from "../../shared/node/docker-client/answers.ts";
import { boolean, conform, list, object, string } from "../../shared/util/document.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { type ApiTarget, clientOf } from "./api-client.ts";
import { contextHosts, writeContext } from "./docker-context.ts";
import { atSkepd } from "./endpoint.ts";
import { knownLogins, settingsFolder } from "./known-clusters.ts";

export type ContextAddress = Readonly<Record<"name" | "host", string>>;

interface KnownManagers {
  /** The value of `MANAGERS_HEADER` that this list belongs to. */
  readonly version?: string;
  readonly nodes?: readonly Readonly<Partial<Record<"ID" | "Node" | "Address", string>>>[];
  readonly logins?: readonly string[];
  /** True if the context's own node is known, and this list lacks it. */
  readonly hasLeft?: boolean;
}

const NODE = object({ ID: string, Node: string, Address: string });
const KNOWN = object({
  host: string,
  version: string,
  nodes: list(NODE),
  logins: list(string),
  hasLeft: boolean,
});
const MAX_CANDIDATES = 32;
/** A command that has ended waits this long at most for the list. */
const LEARN_TIMEOUT_MS = 2_000;

function fileOf({ name }: ContextAddress): string {
  return join(settingsFolder(process.env), "managers", `${encodeURIComponent(name)}.json`);
}

/** A context that has got another address may lead to another cluster, and has no list. */
export function readManagers(context: ContextAddress): KnownManagers {
  try {
    const { host, ...known } = conform(
      JSON.parse(readFileSync(fileOf(context), "utf8")),
      KNOWN,
      "",
    );
    return host === context.host ? known : {};
  } catch {
    return {};
  }
}

export async function writeManagers(context: ContextAddress, known: KnownManagers): Promise<void> {
  await mkdir(dirname(fileOf(context)), { recursive: true });
  await writeFileAtomic(fileOf(context), JSON.stringify({ host: context.host, ...known }), 0o600);
}

/** Stores the list and returns it. It is empty if the manager refuses. */
export async function learnManagers(
  context: ContextAddress,
  from: ApiTarget,
): Promise<KnownManagers> {
  const request = { method: "GET", path: MANAGERS_PATH, headers: { [MANAGERS_HEADER]: "ask" } };
  const answer = await clientOf(from).send({ ...request, timeoutMs: LEARN_TIMEOUT_MS });
  const text = await readText(answer);
  if (isRefusal(answer)) return {};
  const port: PortStatus = JSON.parse(text);
  // A new manager reports the addresses of its port a moment later.
  const isEarly = port.Port !== undefined && port.Managers.some(({ State }) => State === "unknown");
  const version = isEarly ? "" : String(answer.headers[MANAGERS_HEADER]);
  const nodes = port.Managers.map(({ ID, Node, Address }) => ({ ID, Node, Address }));
  const before = readManagers(context);
  const setUp = [...knownLogins(process.env).keys()].map((ID) => ({ ID }));
  const earlier = { nodes: [...(before.nodes ?? []), ...setUp] };
  const wasThere = before.hasLeft === true || hasOwnManager(context, earlier);
  const hasLeft = wasThere && !hasOwnManager(context, { nodes });
  const known = { version, nodes, logins: loginHosts(port), ...(hasLeft && { hasLeft }) };
  if (!isSame(known, before) && !hasMoved(context)) await writeManagers(context, known);
  return known;
}

/** False also for an address that tells nothing of its node, such as an alias of ssh. */
function hasOwnManager({ host }: ContextAddress, { nodes = [] }: KnownManagers): boolean {
  const [, login, name = ""] =
    /^\w+:\/\/((?:[^/]*@)?\[?([^/]+?)\]?(?::\d+)?)(?:\/|$)/.exec(host) ?? [];
  const machines = knownLogins(process.env);
  return nodes.some(
    ({ ID = "", Node, Address }) =>
      machines.get(ID) === login || name === Address || `${name}.`.startsWith(`${Node}.`),
  );
}

/** Points the context at another manager of its cluster, and keeps its list. */
export async function repoint(context: ContextAddress, host: string): Promise<void> {
  const { hasLeft: _, ...known } = readManagers(context);
  // If the context can't be written, its list must stay that of its present address.
  await writeContext(context.name, host, process.env);
  await writeManagers({ name: context.name, host }, known);
}

/** True if the context has got another address since a long command, such as `skep ui`, has read it. */
export function hasMoved({ name, host }: ContextAddress): boolean {
  const stored = contextHosts(process.env).get(name);
  return stored !== undefined && atSkepd({ host: stored }).host !== host;
}

/** Returns the addresses that may lead to the context's cluster, and its managers' node ids. */
export function candidatesOf(context: ContextAddress): Record<"hosts" | "ids", readonly string[]> {
  const { nodes = [], logins = [] } = readManagers(context);
  const machines = knownLogins(process.env);
  const [, login, user = "", port = "", path] =
    /^ssh:\/\/(([^/]*@)?[^/]+?(:\d+)?)(\/.*)$/.exec(context.host) ?? [];
  const guess = (name = ""): string => user + (name.includes(":") ? `[${name}]` : name) + port;
  const learned = nodes.flatMap(({ ID }) => ID || []);
  // Before a list is learned, any machine that this computer has set up may be a manager.
  const own = [...machines.keys()].filter((id) => machines.get(id) === login).slice(-1);
  const [ids, others] =
    learned.length === 0 && own.length > 0
      ? [own, [...machines.values()]]
      : [
          learned,
          nodes.flatMap((one) => machines.get(`${one.ID}`) ?? [one.Node, one.Address].map(guess)),
        ];
  const hosts = login
    ? others.map((one) => `ssh://${one}${path}`)
    : logins.filter((one) => one.startsWith("tcp://"));
  return { hosts: [...new Set([context.host, ...hosts])].slice(0, MAX_CANDIDATES), ids };
}
