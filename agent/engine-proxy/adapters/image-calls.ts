/** Answers calls about images, and gives each service that is written its image. */

import type { LineOf } from "../../../shared/contract/lookup.ts";
import { type ApiCaller, SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { ONLY_ASKS_HEADER } from "../../../shared/domain/api/docker-api.ts";
import { parseDigest } from "../../../shared/domain/images/image-manifest.ts";
import { taggedImage } from "../../../shared/domain/images/image-name.ts";
import { IMAGE_PROGRESS_PATH } from "../../../shared/domain/images/image-progress.ts";
import { BUILDS_PATH, type BuildsReport } from "../../../shared/domain/images/shared-build.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { conform, object, refuse, show, string } from "../../../shared/util/document.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { encodeImageName } from "../../engine/image-reference.ts";
import { relayJson } from "../../http/forward-driver.ts";
import { readDocument, sendJson } from "../../http/messages-driver.ts";
import { askingOnce } from "../../images/lookups-driver.ts";
import type { DistributionAnswer } from "../../images/resolution.ts";
import { isResolvable, specIn } from "../../images/service-image.ts";
import type { RegistryAccess } from "../../images/service-images-driver.ts";
import { requireManager } from "../../membership/swarm-refusal.ts";
import { notingRefusal } from "./audit-notes.ts";
import {
  announce,
  askManager,
  type Exchange,
  type ExchangeOf,
  engineOf,
  type NodeRoute,
  type ProxyParts,
  toManager,
} from "./exchange.ts";
import { UPLOAD_ROUTES } from "./upload-calls.ts";
import { volumeWarnings } from "./volume-warnings.ts";

/** The engine has no limit for a registry that accepts connections and is silent. */
const REGISTRY_TIMEOUT_MS = 30_000;
const BUILD = object({ Name: string, ID: string, YieldsTo: string });
const AUTH_HEADER = "x-registry-auth";
/** Podman's words for the route that it lacks. */
const NO_ROUTE = /^Not Found$|^Path .* is not supported$/;

export const IMAGE_ROUTES: readonly NodeRoute[] = [
  {
    method: "GET",
    path: "/distribution/*/json",
    access: "deploy",
    handler: resolve,
    waitsForManager: true,
  },
  {
    method: "GET",
    path: "/skep/v1/images",
    access: "admin",
    handler: listImages,
    waitsForManager: true,
    about: "Lists the images of all nodes (`skep image ls`). Only a manager's skepd answers.",
  },
  {
    method: "GET",
    path: IMAGE_PROGRESS_PATH,
    access: "deploy",
    handler: listProgress,
    page: true,
    about: "Says how far the new images are for which creates and updates on this manager wait.",
  },
  {
    method: "GET",
    path: "/skep/v1/images/missing",
    access: "admin",
    handler: listMissing,
    waitsForManager: true,
    about: "Lists the used images that `node` keeps and this manager lacks (`skep node retire`).",
  },
  {
    method: "GET",
    path: BUILDS_PATH,
    access: "admin",
    handler: describeBuilds,
    about: "Says when this node last ran out of memory during a build (`skep up`).",
  },
  {
    method: "POST",
    path: BUILDS_PATH,
    access: "admin",
    handler: shareBuild,
    waitsForManager: true,
    about: "Has the managers keep the image `ID` of this engine as `Name`, and returns its digest.",
  },
  {
    method: "POST",
    path: "/skep/v1/images/prune",
    access: "admin",
    handler: pruneImages,
    waitsForManager: true,
    about: "Prunes the images of all nodes (`skep image prune`). Only a manager's skepd answers.",
  },
  ...UPLOAD_ROUTES,
];

/** Returns `SKEPD` for an admin: skepd looks things up for an admin in its own name. */
export function limitedCallerOf({ caller, isAdmin }: ProxyParts): ApiCaller {
  return caller.kind === "admin" || isAdmin ? SKEPD : caller;
}

async function describeBuilds(
  { builds, now }: ProxyParts,
  { response }: ExchangeOf<"GET /skep/v1/images/builds">,
): Promise<void> {
  await builds.countKills();
  const { lastKillMs } = builds;
  const report: BuildsReport =
    lastKillMs === undefined ? {} : { OutOfMemoryAgoMs: now() - lastKillMs };
  sendJson(response, report);
}

async function listImages(
  parts: ProxyParts,
  { response }: ExchangeOf<"GET /skep/v1/images">,
): Promise<void> {
  requireManager(parts);
  sendJson(response, (await parts.images?.()?.list()) ?? []);
}

async function listMissing(
  parts: ProxyParts,
  exchange: ExchangeOf<"GET /skep/v1/images/missing">,
): Promise<void> {
  requireManager(parts);
  const node = (exchange.query.get("node") || refuse("node", "expected a node's id")) as NodeId;
  sendJson(exchange.response, (await parts.images?.()?.keptOnlyBy(node, exchange.signal)) ?? []);
}

async function listProgress(
  parts: ProxyParts,
  exchange: ExchangeOf<"GET /skep/v1/images/progress">,
): Promise<void> {
  sendJson(exchange.response, (await parts.images?.()?.progress(limitedCallerOf(parts))) ?? []);
}

async function shareBuild(
  parts: ProxyParts,
  { incoming, response }: ExchangeOf<"POST /skep/v1/images/builds">,
): Promise<void> {
  requireManager(parts);
  const {
    Name = "",
    ID = "",
    ...rest
  } = conform((await readDocument(incoming)).document, BUILD, "");
  if (!isResolvable(Name)) refuse("Name", `${show(Name)}: expected a name without a digest`);
  if (parseDigest(ID) === undefined) refuse("ID", `${show(ID)}: expected an image's whole id`);
  const shared = await parts.images?.()?.shareBuild({ ...rest, Name: taggedImage(Name), ID });
  sendJson(response, shared ?? { Platforms: [], Warnings: [] });
}

async function pruneImages(
  parts: ProxyParts,
  { response, signal }: ExchangeOf<"POST /skep/v1/images/prune">,
): Promise<void> {
  requireManager(parts);
  // The first node's line sends the status, so that an earlier failure can send its own.
  response.setHeader("Content-Type", "application/json");
  for await (const node of parts.images?.()?.prune() ?? []) {
    signal.throwIfAborted();
    response.write(`${JSON.stringify(node satisfies LineOf<"POST /skep/v1/images/prune">)}\n`);
  }
  response.end();
}

/** The docker CLI asks this before it writes a service, and pins the digest of the answer. */
async function resolve(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { path } = exchange.target;
  const name = decodeURIComponent(path.slice("/distribution/".length, path.lastIndexOf("/json")));
  const images = parts.life.status().controlAvailable ? parts.images?.() : undefined;
  const registry = registryOf(parts, exchange);
  const caller = limitedCallerOf(parts);
  if (caller !== SKEPD && images === undefined) {
    throw new ClusterError("UNAVAILABLE", "this node's manager does not run");
  }
  const { status, value } = await (images?.names.answer(name, registry, caller) ??
    registry.ask(name, registry.credentials));
  announce(exchange.response, parts, undefined);
  sendJson(exchange.response, value, status);
}

export function registryOf(
  parts: ProxyParts,
  { incoming, target, signal }: Exchange,
): RegistryAccess {
  const ask = async (name: string, credentials: string): Promise<DistributionAnswer> => {
    const headers = { [AUTH_HEADER]: credentials };
    const inTime = withTimeout(signal, REGISTRY_TIMEOUT_MS);
    try {
      const target = `/distribution/${encodeImageName(name)}/json`;
      const { engine } = await engineOf(parts);
      const answer = await engine.json({ method: "GET", target, headers, signal: inTime });
      const { message } = Object(answer.value) as { readonly message?: string };
      return { ...answer, isUnsupported: answer.status === 404 && NO_ROUTE.test(message ?? "") };
    } catch (error) {
      signal.throwIfAborted();
      const late = `${name}: no answer from its registry within ${REGISTRY_TIMEOUT_MS / 1_000} s`;
      const value = { message: inTime.aborted ? late : messageOf(error) };
      return { status: 503, value, isUnsupported: parts.engineUpstream === undefined };
    }
  };
  const isPlan = target.path.startsWith("/skep/v1/plans/") || ONLY_ASKS_HEADER in incoming.headers;
  return { credentials: String(incoming.headers[AUTH_HEADER] ?? ""), ask: askingOnce(ask), isPlan };
}

/** Creates or updates a service, in the cluster or in a plan. */
export async function writeService(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, response, target, query, signal } = exchange;
  const manager = parts.manager();
  const images = parts.images?.();
  if (images === undefined) return toManager(parts, exchange);
  const { bytes, document } = await readDocument(incoming);
  // A plan's path has the API's version inside.
  const servicePath = /^(.*\/services\/[^/]+)\/update\/*$/.exec(target.path)?.[1];
  const userAgent = incoming.headers["user-agent"] ?? "";
  const registry = registryOf(parts, exchange);
  const caller = limitedCallerOf(parts);
  const write = { document, query, userAgent, servicePath, registry, caller };
  const settled = await images.names
    .settle(write)
    .catch(notingRefusal(parts, `POST ${target.path}`));
  const allowed = settled.allowed === undefined ? [] : [settled.allowed];
  const body = settled.document ? Buffer.from(JSON.stringify(settled.document)) : bytes;
  // A rollback ignores the spec that its request has.
  const spec = (query.get("rollback") !== "previous" && specIn(settled.document ?? document)) || {};
  const mayLook = caller === SKEPD || allowed.length > 0;
  const paths = (mayLook && (await images.volumes.look(spec, signal))) || [];
  if ([...settled.warnings, ...paths, ...allowed].length === 0)
    return toManager(parts, exchange, body);
  const answer = await askManager(parts, manager, exchange, body, allowed);
  announce(response, parts, undefined);
  if (answer.status >= 300) return relayJson(response, answer);
  const unkept = await volumeWarnings(parts, servicePath, spec, paths, { signal, caller });
  const own = [
    ...settled.warnings,
    ...unkept.map((text) => `${spec.Name ?? "the service"}: ${text}`),
  ];
  if (own.length === 0) return relayJson(response, answer);
  const written = Object(answer.value) as { readonly Warnings?: readonly string[] | null };
  const Warnings = [...(written.Warnings ?? []), ...own];
  sendJson(response, { ...written, Warnings }, answer.status);
}
