/** Deploys a stack through Docker's routes, for managers of Skep 0.2.0. */

import {
  refusalText,
  type StackChange,
  type StackDeploy,
  type StackObjectKind,
  type StackRemark,
  type StackResult,
} from "../../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Labels, SecretSpec, ServiceSpec } from "../../../shared/domain/spec.ts";
import { keepUnchanged } from "../../../shared/domain/specs/same-spec.ts";
import {
  asUpdateOf,
  filesOf,
  networksOf,
  withFileIds,
  withNetworks,
} from "../../../shared/domain/specs/spec-parts.ts";
import { NEW_IMAGE_TIMEOUT_MS } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import type { CallOptions } from "../../connection/api-client.ts";
import { type CliContext, filtersQuery } from "../../context/context.ts";
import { PREDEFINED } from "../../project/convert/networks.ts";

interface Found {
  readonly ID: string;
  readonly Version?: { readonly Index: number };
  readonly Spec: ServiceSpec & SecretSpec;
}

interface ListedNetwork {
  readonly Id: string;
  readonly Name: string;
  readonly Labels: Labels | null;
}

type Objects = Readonly<Record<StackObjectKind, ReadonlyMap<string, Found>>>;

export async function sendOneByOne(
  context: CliContext,
  stack: string,
  deploy: StackDeploy,
): Promise<StackResult> {
  const before = await readObjects(context);
  const Refusals = refusalsOf(stack, deploy, before);
  if (deploy.Check === true) return { Changes: [], Warnings: [], Refusals };
  if (Refusals.length > 0) throw new CliError(EXIT.failed, refusalText(stack, Refusals));
  const sender = new Sender(context);
  const { Networks, Secrets, Configs, Services } = deploy.Spec;
  for (const [name, { ID, Spec }] of deploy.Prune === true ? before.service : []) {
    if (Spec.Labels?.[STACK_LABEL] !== stack || Services.some(({ Name }) => Name === name))
      continue;
    await sender.send("remove", "service", name, ID, { method: "DELETE" });
  }
  for (const body of Networks) {
    const { Name = "" } = body;
    const found = before.network.get(Name);
    if (found !== undefined) sender.keep("network", found);
    else await sender.write("network", undefined, { Driver: "overlay", Scope: "swarm", ...body });
  }
  for (const spec of Secrets)
    await sender.write("secret", before.secret.get(spec.Name ?? ""), spec);
  for (const spec of Configs)
    await sender.write("config", before.config.get(spec.Name ?? ""), spec);
  const objects = await readObjects(context);
  for (const given of Services) {
    const found = objects.service.get(given.Name ?? "");
    const spec = withIds(given, objects);
    const next = found ? keepUnchanged(found.Spec, asUpdateOf(found.Spec, spec)) : spec;
    const login = deploy.RegistryAuth?.[given.Name ?? ""];
    const reruns = deploy.RerunJobs && (next.Mode?.ReplicatedJob ?? next.Mode?.GlobalJob);
    if (next === found?.Spec && login === undefined && !reruns) sender.keep("service", found);
    else await sender.write("service", found, next, login);
  }
  return { Changes: sender.changes, Warnings: sender.warnings, Refusals: [] };
}

async function readObjects(context: CliContext): Promise<Objects> {
  const byName = (all: readonly Found[]): ReadonlyMap<string, Found> =>
    new Map(all.map((one) => [one.Spec.Name ?? "", one]));
  const api = context.api();
  const query = { filters: filtersQuery(["scope=swarm"]) };
  const networks = await api.call<readonly ListedNetwork[]>("/networks", { query });
  return {
    network: byName(
      networks.map(({ Id, Name, Labels }) => ({ ID: Id, Spec: { Name, Labels: Labels ?? {} } })),
    ),
    secret: byName(await api.call("/secrets")),
    config: byName(await api.call("/configs")),
    service: byName(await api.call("/services")),
  };
}

/** Finds names that others have taken, and objects that are missing. Only a write checks the rest. */
function refusalsOf(
  stack: string,
  { Spec }: StackDeploy,
  objects: Objects,
): readonly StackRemark[] {
  const declared = { network: Spec.Networks, secret: Spec.Secrets, config: Spec.Configs };
  const taken = (Kind: "service" | "network", specs: readonly ServiceSpec[]): StackRemark[] =>
    specs.flatMap(({ Name = "" }) => {
      const found = objects[Kind].get(Name);
      if (found === undefined || found.Spec.Labels?.[STACK_LABEL] === stack) return [];
      return [{ Kind, Name, Message: "already exists and does not belong to this stack" }];
    });
  const missing = Spec.Services.flatMap((spec) => {
    const networks = networksOf(spec).filter((name) => !PREDEFINED.includes(name));
    return [...filesOf(spec), ...networks.map((name) => ({ kind: "network" as const, name }))]
      .filter(({ kind, name }) => !objects[kind].has(name))
      .filter(({ kind, name }) => !declared[kind].some(({ Name }) => Name === name))
      .map(({ kind, name }): StackRemark => {
        return { Kind: "service", Name: spec.Name ?? "", Message: `${kind} ${name} not found` };
      });
  });
  return [...taken("network", Spec.Networks), ...taken("service", Spec.Services), ...missing];
}

function withIds(spec: ServiceSpec, objects: Objects): ServiceSpec {
  const attached = withNetworks(spec, (name) => objects.network.get(name)?.ID ?? name);
  return withFileIds(attached, ({ kind, name }) => objects[kind].get(name)?.ID ?? name);
}

class Sender {
  readonly changes: StackChange[] = [];
  readonly warnings: StackRemark[] = [];
  readonly #context: CliContext;

  constructor(context: CliContext) {
    this.#context = context;
  }

  keep(Kind: StackObjectKind, { ID, Spec }: Found): void {
    this.changes.push({ Kind, ID, Name: Spec.Name ?? "", Action: "none" });
  }

  /** Creates the object, or updates the one that was found. */
  async write(
    kind: StackObjectKind,
    found: Found | undefined,
    body: { readonly Name?: string; readonly Driver?: unknown; readonly Scope?: string },
    login?: string,
  ): Promise<void> {
    await this.send(found ? "update" : "create", kind, body.Name ?? "", found?.ID, {
      method: "POST",
      query: { version: found?.Version?.Index },
      headers: login === undefined ? {} : { "X-Registry-Auth": login },
      body,
      timeoutMs: NEW_IMAGE_TIMEOUT_MS,
    });
  }

  async send(
    Action: "create" | "update" | "remove",
    Kind: StackObjectKind,
    Name: string,
    id: string | undefined,
    options: CallOptions,
  ): Promise<void> {
    const path = { create: "create", update: `${id}/update`, remove: id }[Action];
    try {
      const answer = Object(await this.#context.api().call(`/${Kind}s/${path}`, options));
      this.changes.push({ Kind, ID: id ?? answer.ID ?? answer.Id, Name, Action });
      for (const Message of answer.Warnings ?? []) this.warnings.push({ Kind, Name, Message });
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      const sent = this.changes.filter((one) => one.Action !== "none").map((one) => one.Name);
      const state = sent.length === 0 ? "Nothing has changed" : `Already sent: ${sent.join(", ")}`;
      throw new CliError(error.exitCode, `${Kind} ${Name}: ${error.message}\n${state}.`);
    }
  }
}
