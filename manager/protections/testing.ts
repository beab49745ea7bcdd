/** The clients of one stack, for the tests of this folder. */

import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { node } from "../../test/lib/objects.ts";
import { SiteTable } from "../features/sites/site-table.ts";
import { shopForTest } from "../features/stacks/testing.ts";
import { automaticallyRolledBack } from "../orchestrator/next-spec.ts";

export async function clientsForTest(address = "10.0.0.1") {
  const shop = await shopForTest();
  const { ok, service, store } = shop;
  const edge = node("edge");
  await store.update((tx) => {
    for (const one of [...tx.all("node")])
      tx.update("node", { ...one, status: { ...one.status, addr: "10.0.0.2" } });
    const spec = { ...edge.spec, Labels: { "skep.edge": "on" } };
    tx.create("node", { ...edge, spec, status: { ...edge.status, addr: address } });
  });
  await ok("POST", "/secrets/create", { Name: "users", Data: btoa("ada:x") });
  const send = (spec: ServiceSpec, query: string) => {
    const { id, meta } = service(spec.Name ?? "") ?? {};
    const path = id === undefined ? "create?" : `${id}/update?version=${meta?.versionIndex}`;
    return ok("POST", `/services/${path}&${query}`, spec);
  };
  const specOf = (name: string): ServiceSpec => service(name)?.spec ?? {};
  return {
    ...shop,
    up: (Services: readonly ServiceSpec[], guard = "refuse") =>
      ok("POST", `/skep/v1/stacks/shop/deploy?guard=${guard}`, { Spec: { Services }, Prune: true }),
    docker: (spec: ServiceSpec) => send(spec, ""),
    skepService: (spec: ServiceSpec) => send(spec, "guard=refuse"),
    remove: (name: string) => ok("DELETE", `/services/${name}`),
    labelOf: (name: string, label: string) => specOf(name).Labels?.[label],
    /** Each way back from the second version of a service to its first. */
    rollbacks: {
      "docker service rollback": (name: string) => send(specOf(name), "rollback=previous"),
      "skep service rollback --to": (name: string) =>
        ok("POST", `/skep/v1/services/${name}/rollback`, { To: 1 }),
      "skep stack rollback": () => shop.rollBack(1),
      "a failed update": (name: string) =>
        store.update((tx) => {
          const [stored] = tx.by("service", "name", name);
          tx.update(
            "service",
            automaticallyRolledBack(stored, 0, "failed", { kind: "no-place", detail: "" }).service,
          );
        }),
    },
    /** Lists the places that the edges get as sites which nobody may enter. */
    closedPlaces: () =>
      store.view((tx) => {
        const table = new SiteTable();
        table.load(tx);
        const rows = [...(table.plan(tx, 0).orders?.get(edge.id)?.values() ?? [])];
        return rows
          .filter(({ rules }) => rules?.allow?.length === 0)
          .flatMap(({ routes }) => routes.map(({ host, path }) => `${host}${path}`));
      }),
  };
}

export const ROLLBACKS = [
  "docker service rollback",
  "skep service rollback --to",
  "skep stack rollback",
  "a failed update",
] as const;
