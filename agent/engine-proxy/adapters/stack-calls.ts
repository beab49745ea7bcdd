/** Does for each object of a stack's deploy what skepd does on that object's own route. */
import {
  boolean,
  conform,
  list,
  map,
  object,
  refuse,
  string,
  type TypeOf,
} from "../../../shared/document.ts";
import { refusalText, type StackRemark, type StackResult } from "../../../shared/domain/stack.ts";
import { ClusterError } from "../../../shared/errors.ts";
import { Slots } from "../../../shared/node/slots.ts";
import { readDocument, sendJson } from "../../http/messages-driver.ts";
import { imageOfSpec } from "../../images/service-image.ts";
import { decodedName } from "../network-name.ts";
import { announce, askManager, type Exchange, type ProxyParts } from "./exchange.ts";
import { registryOf } from "./image-calls.ts";
import { refuseTakenName } from "./network-owner.ts";

const IMAGES_AT_ONCE = 8;

/** This is as much of a deploy as skepd reads. `conform` keeps the other fields. */
const OBJECTS = list(object({ Name: string }));
const DEPLOY = object({
  Spec: object({ Networks: OBJECTS, Services: OBJECTS }),
  RegistryAuth: map(string),
  Check: boolean,
});
type Deploy = TypeOf<typeof DEPLOY>;

interface Call extends Exchange {
  readonly parts: ProxyParts;
  /** The path of the plan that the deploy goes to, or else empty. */
  readonly root: string;
}

/** Deploys a stack, in the cluster or in a plan. */
export async function writeStack(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, response, target } = exchange;
  const manager = parts.manager();
  const [, root = "", stack = ""] = /^(.*)\/skep\/v1\/stacks\/([^/]+)\//.exec(target.path) ?? [];
  const call = { ...exchange, parts, root };
  const given = conform((await readDocument(incoming)).document, DEPLOY, "");
  const refusals = await takenNames(call, given);
  // A check comes before the build, when the images may not exist yet.
  const isCheck = given.Check === true || refusals.length > 0;
  const { deploy, warnings } = isCheck
    ? { deploy: { ...given, Check: true }, warnings: [] }
    : await settleImages(call, given);
  const body = Buffer.from(JSON.stringify(deploy));
  const { status, value } = await askManager(parts, manager, exchange, body);
  announce(response, parts, undefined);
  if (status !== 200) return sendJson(response, value, status);
  const result = value as StackResult;
  const Refusals = [...refusals, ...result.Refusals];
  if (given.Check !== true && Refusals.length > 0) {
    refuse("", refusalText(decodedName(stack), Refusals));
  }
  sendJson(response, { ...result, Refusals, Warnings: [...result.Warnings, ...warnings] });
}

/** Maps the names of the swarm's services or networks to their ids. */
async function idsByName(
  { parts, root, signal }: Call,
  path: "/services" | "/networks",
  named: readonly { readonly Name?: string }[],
): Promise<ReadonlyMap<string, string>> {
  if (named.length === 0) return new Map();
  const asked = { method: "GET", target: `${root}${path}`, signal };
  const { status, value } = await parts.manager().json(asked);
  if (status !== 200) throw new ClusterError("UNAVAILABLE", String(Object(value).message));
  const found = (value as readonly object[]).map(Object);
  return new Map(found.map(({ ID, Id, Name, Spec }) => [Spec?.Name ?? Name, ID ?? Id]));
}

/** Refuses the new networks whose names this node's engine uses, as after `docker compose up`. */
async function takenNames(call: Call, { Spec }: Deploy): Promise<readonly StackRemark[]> {
  const networks = Spec?.Networks ?? [];
  const existing = await idsByName(call, "/networks", networks);
  const refusals: StackRemark[] = [];
  for (const { Name = "" } of networks) {
    if (existing.has(Name)) continue;
    try {
      await refuseTakenName(call.parts, call, { Name, CheckDuplicate: true }, "swarm");
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== "ALREADY_EXISTS") throw error;
      const Message =
        `${error.message} in the engine of ${call.parts.host.hostname}. ` +
        `Remove it there with docker compose down or docker network rm ${Name}`;
      refusals.push({ Kind: "network", Name, Message });
    }
  }
  return refusals;
}

async function settleImages(
  call: Call,
  deploy: Deploy,
): Promise<{ readonly deploy: object; readonly warnings: readonly StackRemark[] }> {
  const { parts, incoming, query, root, signal } = call;
  const images = parts.images?.();
  const services = deploy.Spec?.Services;
  if (images === undefined || services === undefined) return { deploy, warnings: [] };
  const ids = await idsByName(call, "/services", services);
  const logins = new Map(Object.entries(deploy.RegistryAuth ?? {}));
  const names = services.map((service) => imageOfSpec(service)?.image);
  const slots = new Slots(IMAGES_AT_ONCE);
  const settled = await Promise.all(
    services.map(async (document, at) => {
      const { Name = "" } = document;
      const write = {
        document,
        query,
        userAgent: incoming.headers["user-agent"] ?? "",
        servicePath: ids.has(Name) ? `${root}/services/${ids.get(Name)}` : undefined,
        registry: { ...registryOf(parts, call), credentials: logins.get(Name) ?? "" },
        sharesAnswer: names.lastIndexOf(names[at]) > at,
      };
      const result = await slots.run(signal, () => images.names.settle(write));
      const warnings = result.warnings.map(
        (Message): StackRemark => ({ Kind: "service", Name, Message }),
      );
      return { document: result.document ?? document, warnings };
    }),
  );
  const Spec = { ...deploy.Spec, Services: settled.map(({ document }) => document) };
  return { deploy: { ...deploy, Spec }, warnings: settled.flatMap(({ warnings }) => warnings) };
}
