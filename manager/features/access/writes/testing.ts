/** A gateway with the team `shop` beside an admin's stack `billing`, for the tests of writes. */
import { onTestFinished } from "vitest";
import { CALLER_HEADER, formatApiCaller } from "../../../../shared/domain/api/api-caller.ts";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import { parseGrant } from "../../../../shared/features/access/grants.ts";
import { seededRng } from "../../../../shared/util/rng.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { createGateway } from "../../../gateway/gateway-server.ts";
import { gatewayForTest, NODE_ID } from "../../../gateway/testing/gateway.ts";
import { listen } from "../../../gateway/testing/http-client.ts";
import { newMeta } from "../../../store/new-meta.ts";
import { PlanThreads } from "../../plan/plans-driver.ts";
import { claimStacks } from "./owned-stacks.ts";

export const IMAGES = ["app:1", "app:2"];

export const inStack = (stack, name, rest = {}) => ({
  Name: `${stack}_${name}`,
  ...rest,
  Labels: { [STACK_LABEL]: stack, ...rest.Labels },
});

export const app = (name, container = {}, rest = {}, stack = "shop") => ({
  ...inStack(stack, name, rest),
  TaskTemplate: { ...rest.TaskTemplate, ContainerSpec: { Image: "app:1", ...container } },
});

export const file = (name, text, stack = "shop") =>
  inStack(stack, name, { Data: Buffer.from(text).toString("base64") });

export const bind = (Source, rest = {}) => ({ Type: "bind", Source, Target: "/host", ...rest });
export const volume = (Source, rest = {}) => ({ Type: "volume", Source, Target: "/data", ...rest });

/** Leaves out denials, which name the grant that the caller's own spec needs. */
function saidIn(status, json) {
  if (status === 403) return [];
  if (status >= 400) return json;
  return [json?.Warnings, json?.Warning, json?.Refusals?.filter(({ IsDenied }) => !IsDenied)];
}

/** Fails every test in which a refusal or a warning tells a login of another stack's object. */
function requireNoOthers(tx, accessId, asked, said) {
  const { stacks = [], grants = [], role } = tx.get("access", accessId) ?? {};
  if (role === "admin" || stacks.includes("*")) return;
  const wordsOf = (value) => JSON.stringify(value ?? "").match(/\w(?:[\w-]*\w)?/g) ?? [];
  const known = new Set(wordsOf([asked, grants]));
  const words = new Set(wordsOf(said).filter((word) => !known.has(word)));
  const owners = stacks.map((stack) => tx.get("ownedStack", stack)?.owner);
  for (const { id, spec, owner } of [...tx.all("service"), ...tx.all("network")]) {
    const isOthers = !spec.Ingress && (owner === undefined || !owners.includes(owner));
    if (isOthers && (words.has(id) || words.has(spec.Name))) {
      throw new Error(`${accessId} has learnt of ${spec.Name}: ${JSON.stringify(said)}`);
    }
  }
}

export async function teamsForTest(grants = [], views = undefined) {
  const gateway = await gatewayForTest(undefined, views);
  const { store } = gateway;
  const clock = new HandClock();
  const { features, consensus, image } = gateway.ports;
  const plans = new PlanThreads({
    store,
    features,
    consensus,
    image,
    clock,
    rng: seededRng(2),
    nodeId: NODE_ID,
  });
  onTestFinished(() => plans.closeAll());
  const { ask, close } = await listen(createGateway({ ...gateway.ports, plans }));
  onTestFinished(close);
  const named = (kind, name) => store.view((tx) => tx.by(kind, "name", name)[0]);

  function client(name, accessId, images = accessId && IMAGES) {
    const caller = formatApiCaller({
      kind: accessId ? "login" : "admin",
      name,
      from: "test",
      accessId,
      images,
    });
    const send = async (method, path, body, headers = {}) => {
      const answer = await ask(method, path, body, { [CALLER_HEADER]: caller, ...headers });
      const json = answer.text === "" ? undefined : answer.json;
      if (accessId)
        store.view((tx) =>
          requireNoOthers(tx, accessId, [path, body], saidIn(answer.status, json)),
        );
      return { status: answer.status, json, message: json?.message };
    };
    const post = (path, body, headers) => send("POST", path, body, headers);
    const change = (kind, spec, query = "", headers = {}) => {
      const { id, meta } = named(kind, spec.Name);
      return post(`/${kind}s/${id}/update?version=${meta.versionIndex}${query}`, spec, headers);
    };
    return {
      send,
      post,
      change,
      // The guards are not the subject here, and a yes must not get past a login's limits either.
      create: (spec, headers) => post("/services/create?guard=accept", spec, headers),
      update: (spec, query) => change("service", spec, query),
      deploy: (Spec, rest = {}, stack = "shop") =>
        post(`/skep/v1/stacks/${stack}/deploy?guard=accept`, {
          Spec: { Services: [], ...Spec },
          ...rest,
        }),
    };
  }

  let ids = 0;
  async function login(name, role, stacks, granted = []) {
    const warnings = await store.update((tx) => {
      const rights = { name, role, stacks, grants: granted.map(parseGrant), expiresMs: 4e12 };
      const before = tx.get("access", name);
      if (before) tx.update("access", { ...before, ...rights });
      else tx.create("access", { id: name, meta: newMeta(), ...rights });
      return claimStacks(tx, stacks, () => `owner${++ids}`);
    });
    return { ...client(name, name), warnings };
  }

  const admin = client("root");
  await admin.post("/networks/create", { Name: "ingress", Driver: "overlay", Ingress: true });
  await ok(
    admin.deploy(
      {
        Networks: [inStack("billing", "net")],
        Secrets: [file("key", "billing's key", "billing")],
        Configs: [file("conf", "billing's config", "billing")],
        Services: [app("db", { Mounts: [volume("billing_data")] }, {}, "billing")],
      },
      {},
      "billing",
    ),
  );
  return {
    ...gateway,
    clock,
    admin,
    client,
    jane: await login("jane", "deploy", ["shop"], grants),
    login,
    named,
    secret: (SecretName) => ({
      Secrets: [{ SecretName, SecretID: named("secret", SecretName)?.id, File: { Name: "key" } }],
    }),
    /** Does what the orchestrator does when all tasks have the newest spec. */
    finishUpdate: (name) =>
      store.update((tx) => {
        const [service] = tx.by("service", "name", name);
        const updateStatus = { state: "completed", startedMs: 0, message: "" };
        const history = [...(service.history ?? []), service.specVersion];
        tx.update("service", { ...service, updateStatus, history });
      }),
  };
}

export async function ok(call) {
  const { status, json, message } = await call;
  if (status >= 300) throw new Error(`${status}: ${message}`);
  return json;
}

/** Returns the message of a request that must end with 403. */
export async function denied(call) {
  const { status, message } = await call;
  if (status !== 403) throw new Error(`expected 403, got ${status}: ${message}`);
  return message;
}
