/** Does for each object of a stack's deploy what skepd does on that object's own route. */

import { type ApiCaller, callerHeaders, SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { RESOLVE_IMAGE } from "../../../shared/domain/api/docker-api.ts";
import {
  type PullWish,
  refusalText,
  type SeenVolumes,
  type StackRemark,
  type StackResult,
} from "../../../shared/domain/api/stack.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { keepsImageVolumes } from "../../../shared/domain/volumes/image-volumes.ts";
import { Slots } from "../../../shared/node/slots.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  anything,
  boolean,
  choice,
  conform,
  list,
  map,
  object,
  refuse,
  string,
  type TypeOf,
} from "../../../shared/util/document.ts";
import { ClusterError, type ErrorCode } from "../../../shared/util/errors.ts";
import { relayJson } from "../../http/forward-driver.ts";
import { readDocument, sendJson } from "../../http/messages-driver.ts";
import { messageIn } from "../../http/upstream-driver.ts";
import type { ClusterImages } from "../../images/cluster-images-loop.ts";
import { imageOfSpec, specIn } from "../../images/service-image.ts";
import type { ServiceWrite } from "../../images/service-images-driver.ts";
import { decodedName } from "../network-name.ts";
import { notingRefusal } from "./audit-notes.ts";
import { announce, askManager, type Exchange, type ProxyParts } from "./exchange.ts";
import { limitedCallerOf, registryOf } from "./image-calls.ts";
import { refuseTakenName } from "./network-owner.ts";
import { volumeWarnings } from "./volume-warnings.ts";

const IMAGES_AT_ONCE = 8;
const IMAGE_REFUSALS: readonly ErrorCode[] = ["PERMISSION_DENIED", "FAILED_PRECONDITION"];

/** This is as much of a deploy as skepd reads. `conform` keeps the other fields. */
const OBJECTS = list(object({ Name: string }));
const DEPLOY = object({
  Spec: object({ Networks: OBJECTS, Services: OBJECTS }),
  RegistryAuth: map(string),
  Check: boolean,
  AnonymousVolumes: string,
  SeenVolumes: anything,
  Unbuilt: list(string),
  GuardedTags: list(string),
  PullPolicies: map(choice("missing", "never")),
});
type Deploy = TypeOf<typeof DEPLOY>;

interface Call extends Exchange {
  readonly parts: ProxyParts;
  /** The path of the plan that the deploy goes to, or else empty. */
  readonly root: string;
  /** `SKEPD` for an admin. */
  readonly caller: ApiCaller;
}

/** A service with the image that it gets. */
interface Settled {
  readonly name: string;
  readonly document: object;
  readonly spec: ServiceSpec;
  readonly seen: SeenVolumes;
  readonly warnings: readonly string[];
  readonly allowed?: string | undefined;
  readonly isOutdated?: boolean;
}

/** Deploys a stack, in the cluster or in a plan. */
export async function writeStack(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, response, target } = exchange;
  const manager = parts.manager();
  const [, root = "", stack = ""] = /^(.*)\/skep\/v1\/stacks\/([^/]+)\//.exec(target.path) ?? [];
  const caller = limitedCallerOf(parts);
  const call = { ...exchange, parts, root, caller };
  const {
    SeenVolumes,
    Unbuilt = [],
    ...rest
  } = conform((await readDocument(incoming)).document, DEPLOY, "");
  // A limited caller could name the volumes of another stack's container here.
  const given = {
    ...rest,
    ...(caller === SKEPD && SeenVolumes !== undefined && { SeenVolumes }),
  };
  const refusals = await takenNames(call, given, decodedName(stack));
  // A check comes before the build, when the images may not exist yet.
  const isCheck = given.Check === true || refusals.length > 0;
  const settled = isCheck
    ? []
    : await settleServices(call, given, root === "" ? [] : Unbuilt).catch(
        notingRefusal(parts, `POST ${target.path}`),
      );
  const deploy = isCheck ? { ...given, Check: true } : withSettled(given, settled);
  const body = Buffer.from(JSON.stringify(deploy));
  const allowed = [...new Set(settled.flatMap((one) => one.allowed ?? []))];
  const answer = await askManager(parts, manager, exchange, body, allowed);
  announce(response, parts, undefined);
  if (answer.status !== 200) return relayJson(response, answer);
  const result = answer.value as StackResult;
  const Refusals = [...refusals, ...result.Refusals];
  if (given.Check !== true && Refusals.length > 0)
    refuse("", refusalText(decodedName(stack), Refusals));
  const Warnings = [...result.Warnings];
  for (const { name: Name, spec, seen, warnings } of settled) {
    const path = `${root}/services/${encodeURIComponent(Name)}`;
    // Nobody expects a one-off run to keep the data in its image's `VOLUME`.
    const paths = "Run" in given ? [] : (seen.Paths ?? []);
    const unkept = await volumeWarnings(parts, path, spec, paths, call);
    for (const Message of [...warnings, ...unkept])
      Warnings.push({ Kind: "service", Name, Message });
  }
  sendJson(response, { ...result, Refusals, Warnings });
}

function withSettled(deploy: Deploy, settled: readonly Settled[]): object {
  if (settled.length === 0) return deploy;
  const Spec = { ...deploy.Spec, Services: settled.map(({ document }) => document) };
  const SeenVolumes = Object.fromEntries(settled.map(({ name, seen }) => [name, seen]));
  const Outdated = settled.flatMap(({ name, isOutdated }) => (isOutdated ? name : []));
  const outdated = Outdated.length > 0 && { Outdated };
  // For 0.7.0: its leader would refuse a new digest that skepd has let pass, such as a build's.
  const pinned = settled.flatMap(({ name, spec }) => (imageOf(spec).includes("@") ? name : []));
  const GuardedTags = deploy.GuardedTags?.filter((name) => !pinned.includes(name));
  const seen = deploy.AnonymousVolumes && { SeenVolumes };
  return { ...deploy, Spec, GuardedTags, ...outdated, ...seen };
}

/** Maps the names of the swarm's services or networks to their ids. */
async function idsByName(
  { parts, root, signal, caller }: Call,
  path: "/services" | "/networks",
  named: readonly { readonly Name?: string }[],
): Promise<ReadonlyMap<string, string>> {
  if (named.length === 0) return new Map();
  const asked = { method: "GET", target: `${root}${path}`, headers: callerHeaders(caller), signal };
  const answer = await parts.manager().json(asked);
  if (answer.status !== 200) throw new ClusterError("UNAVAILABLE", messageIn(answer));
  const found = (answer.value as readonly object[]).map(Object);
  return new Map(found.map(({ ID, Id, Name, Spec }) => [Spec?.Name ?? Name, ID ?? Id]));
}

/** Refuses the new networks whose names this node's engine uses, as after `docker compose up`. */
async function takenNames(
  call: Call,
  { Spec }: Deploy,
  stack: string,
): Promise<readonly StackRemark[]> {
  // The leader refuses a limited caller any other name, and the engine's networks are not for its eyes.
  const networks = (Spec?.Networks ?? []).filter(
    ({ Name = "" }) => call.caller === SKEPD || Name.startsWith(`${stack}_`),
  );
  const existing = await idsByName(call, "/networks", networks);
  const refusals: StackRemark[] = [];
  for (const { Name = "" } of networks) {
    if (existing.has(Name)) continue;
    try {
      await refuseTakenName(call.parts, call, { Name, CheckDuplicate: true }, "swarm");
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== "ALREADY_EXISTS") throw error;
      const taken = `${error.message} in the engine of ${call.parts.host.hostname}`;
      const remove = sh`docker network rm ${Name}`;
      const Message = `${taken}. Remove it there with \`docker compose down\` or \`${remove}\``;
      refusals.push({ Kind: "network", Name, Message });
    }
  }
  return refusals;
}

/** @param unbuilt the images that a deploy would have uploaded, and a plan has not */
async function settleServices(
  call: Call,
  deploy: Deploy,
  unbuilt: readonly string[],
): Promise<readonly Settled[]> {
  const { parts, incoming, query, root, signal, caller } = call;
  const images = parts.images?.();
  const services = deploy.Spec?.Services;
  if (images === undefined || services === undefined) return [];
  const ids = await idsByName(call, "/services", services);
  const logins = new Map(Object.entries(deploy.RegistryAuth ?? {}));
  const policies = new Map(Object.entries(deploy.PullPolicies ?? {}));
  const names = services.map((service) => imageOfSpec(service)?.image);
  const registry = registryOf(parts, call);
  const slots = new Slots(IMAGES_AT_ONCE);
  return Promise.all(
    services.map((document, at) => {
      const { Name: name = "" } = document;
      const serviceId = ids.get(name);
      const isGuarded = deploy.GuardedTags?.includes(name) ?? true;
      const pull: PullWish = isGuarded ? policies.get(name) || "default" : "newest";
      const write = {
        pull,
        document,
        query,
        userAgent: incoming.headers["user-agent"] ?? "",
        servicePath: serviceId && `${root}/services/${serviceId}`,
        registry: { ...registry, credentials: logins.get(name) ?? "" },
        caller,
        sharesAnswer: names.lastIndexOf(names[at]) > at,
      };
      const settled = slots.run(signal, () =>
        settle(call, images, write, { name, serviceId, deploy }),
      );
      const image = names[at];
      return settled.catch((error: unknown): Settled => {
        if (!(error instanceof ClusterError) || !IMAGE_REFUSALS.includes(error.code)) throw error;
        if (image === undefined || !unbuilt.includes(image)) {
          refuse(`service ${name}`, error.message, error.code);
        }
        return { name, document, spec: {}, seen: {}, warnings: [], allowed: image };
      });
    }),
  );
}

async function settle(
  { root, signal, caller }: Call,
  { names, volumes }: ClusterImages,
  write: ServiceWrite & { readonly document: object },
  { name, serviceId, deploy }: { name: string; serviceId: string | undefined; deploy: Deploy },
): Promise<Settled> {
  const { document = write.document, failure, ...image } = await names.settle(write);
  const { warnings, allowed } = image;
  if (failure !== undefined && write.query.get(RESOLVE_IMAGE) === "always") {
    refuse("", failure, "FAILED_PRECONDITION");
  }
  const spec = specIn(document) ?? {};
  const settled = { name, document, spec, ...image };
  if (caller !== SKEPD && allowed === undefined) return { ...settled, seen: {} };
  if (!deploy.AnonymousVolumes || !keepsImageVolumes(spec)) {
    const Paths = await volumes.look(spec, signal);
    return { ...settled, seen: { ...(Paths && { Paths }) } };
  }
  const credentials = (): Promise<string> => names.credentialsFor(write, imageOf(spec));
  const survey = { spec, serviceId, root, credentials, caller, pull: write.pull };
  const seen = await volumes.survey(survey, signal);
  if (seen.Paths !== undefined) return { ...settled, seen };
  const unread =
    root === ""
      ? "no node could read the image. If it has a VOLUME, that keeps its data once its task has started"
      : "a plan pulls no image, so it can't tell whether a VOLUME of the image needs a volume";
  return { ...settled, seen, warnings: [...warnings, unread] };
}
