/** A gateway with one stack, `shop`, for the tests of this folder. */

import { onTestFinished } from "vitest";
import { type ApiCaller, callerHeaders, SKEPD } from "../../../shared/domain/api/api-caller.ts";
import type { StackResult, StackSpec } from "../../../shared/domain/api/stack.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ContainerSpec, SecretSpec, ServiceSpec } from "../../../shared/domain/spec.ts";
import { filesOf } from "../../../shared/domain/specs/spec-parts.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { gatewayForTest } from "../../gateway/testing/gateway.ts";
import { listen } from "../../gateway/testing/http-client.ts";
import type { ViewReader } from "../../topics/duty-views.ts";

export const LABELS = { "com.docker.stack.namespace": "shop" };
export const NETWORK = { Name: "shop_default", Labels: LABELS };

export function app(name: string, container: ContainerSpec = {}, rest: ServiceSpec = {}) {
  return {
    Name: `shop_${name}`,
    ...rest,
    Labels: { ...LABELS, ...rest.Labels },
    TaskTemplate: {
      ...rest.TaskTemplate,
      ContainerSpec: { Image: "app:1@sha256:".padEnd(77, "1"), ...container },
    },
  };
}

export function file(name: string, text: string): SecretSpec {
  return { Name: `shop_${name}`, Labels: LABELS, Data: Buffer.from(text).toString("base64") };
}

export const secret = (SecretName: string) => ({
  Secrets: [{ SecretName, File: { Name: "key" } }],
});
export const config = (ConfigName: string) => ({
  Configs: [{ ConfigName, File: { Name: "/site" } }],
});
export const replicas = (Replicas: number) => ({ Mode: { Replicated: { Replicas } } });

/** Lists the changes as `ACTION NAME`, without the objects that stay. */
export function changesOf({ Changes }: StackResult): readonly string[] {
  return Changes.filter(({ Action }) => Action !== "none").map((c) => `${c.Action} ${c.Name}`);
}

export async function shopForTest(
  features?: readonly ManagerFeature[],
  views?: ViewReader,
  caller: ApiCaller = SKEPD,
) {
  const gateway = await gatewayForTest(features, views);
  const { store } = gateway;
  const { ask, close } = await listen(gateway.listener);
  onTestFinished(close);
  const ok = async (method: string, path: string, body?: object) => {
    const answer = await ask(method, path, body, {
      ...callerHeaders(caller),
      "skep-client": "ada",
    });
    if (answer.status >= 300) throw new Error(answer.json.message);
    return answer.text === "" ? undefined : answer.json;
  };
  const service = (name: string): Service | undefined =>
    store.view((tx) => tx.by("service", "name", name)[0]);
  await ok("POST", "/networks/create", { Name: "ingress", Driver: "overlay", Ingress: true });
  return {
    ...gateway,
    ask,
    ok,
    service,
    index: () => store.view((tx) => tx.index),
    deploy: (Spec: Partial<StackSpec>, rest: object = {}) =>
      ok("POST", "/skep/v1/stacks/shop/deploy", { Spec: { Services: [], ...Spec }, ...rest }),
    rollBack: (To?: number) => ok("POST", "/skep/v1/stacks/shop/rollback", { To }),
    history: () => ok("GET", "/skep/v1/stacks/shop/history"),
    envOf: (name: string) => service(name)?.spec.TaskTemplate?.ContainerSpec?.Env,
    /** Returns the data of the secrets and configs that the service names. */
    dataOf: (name: string) =>
      filesOf(service(name)?.spec ?? {}).map(({ kind, id }) =>
        store.view((tx) => Buffer.from(tx.get(kind, id)?.data ?? []).toString()),
      ),
    /** Changes one service as `docker service update` does. */
    update: async (name: string, change: (spec: ServiceSpec) => ServiceSpec) => {
      const { ID, Version, Spec } = await ok("GET", `/services/${name}`);
      await ok("POST", `/services/${ID}/update?version=${Version.Index}`, change(Spec));
    },
    /** Sends a spec as `docker stack deploy` does. */
    stockDeploy: async (spec: ServiceSpec) => {
      const { id, meta } = service(spec.Name ?? "") ?? {};
      const path = id === undefined ? "create" : `${id}/update?version=${meta?.versionIndex}`;
      await ok("POST", `/services/${path}`, spec);
    },
  };
}
