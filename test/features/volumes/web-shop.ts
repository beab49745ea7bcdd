/** The stack `shop` with a service `web`, and the ways in which clients scale it. */

import { updateService, writeSpec } from "../../../manager/control/service-writes.ts";
import { returnToVersion } from "../../../manager/control/update-actions.ts";
import { SCALE_ACTIONS } from "../../../manager/features/autoscale/writes.ts";
import { splitVolumeNotices } from "../../../manager/features/volumes/checks/split-volumes.ts";
import { changedService } from "../../../manager/orchestrator/next-spec.ts";
import { reviewed } from "../../lib/review.ts";
import { app, openShop } from "./shop.ts";

export function web(Replicas, { mounts = ["up:/up"], Placement, EndpointSpec, ...rest } = {}) {
  const spec = app("web", mounts, { Replicas, ...rest });
  const TaskTemplate = { ...spec.TaskTemplate, ...(Placement && { Placement }) };
  return { ...spec, TaskTemplate, EndpointSpec };
}

export async function open(policy?) {
  const shop = await openShop(policy);
  const { cluster } = shop;
  const serviceIn = (tx) => tx.by("service", "name", "shop_web")[0];
  const write = async (change) => {
    await cluster.store.update((tx) =>
      reviewed(tx, cluster.context, (context) => change(tx, serviceIn(tx), context)),
    );
    await cluster.run(6);
  };
  const withReplicas = ({ spec }, Replicas) => ({ ...spec, Mode: { Replicated: { Replicas } } });
  const update = (specOf, rollback = "") =>
    write((tx, service, context) => {
      if (rollback !== "") context.review.intent = "rollback";
      const { id, meta } = service;
      const request = {
        id,
        versionIndex: meta.versionIndex,
        registryAuth: [],
        client: "",
        rollback,
      };
      updateService(tx, request, specOf(service), context);
    });
  const deploy = async (specs, options) => (await shop.up([specs].flat(), options)).refused;
  return {
    ...shop,
    /** These two resolve with the refusals. */
    up: (specs, options?) => deploy(specs, { SharesVolumes: true, guard: "refuse", ...options }),
    stackDeploy: (specs) => deploy(specs, { guard: "refuse" }),
    /** As `docker service scale` and the page. */
    scale: (replicas) => update((service) => withReplicas(service, replicas)),
    rollBackService: () => update(({ spec }) => spec, "previous"),
    returnTo: (To) =>
      write((tx, service, context) =>
        returnToVersion(tx, service, { ...context, client: "" }, { To }),
      ),
    pin: (Replicas) =>
      write((tx, service, context) => SCALE_ACTIONS["pin"]({ Replicas })(tx, service, context)),
    /** As 0.6.0 did, which let the second replica go to another node. */
    scaleUnchecked: (replicas, change = {}) =>
      write((tx, service) => {
        const spec = { ...withReplicas(service, replicas), ...change };
        writeSpec(tx, changedService(service, spec, undefined, cluster.clock.now()), "");
      }),
    nodes: () => cluster.nodesOf("shop_web"),
    atHome: (count, name = "up") => Array(count).fill(cluster.homes()[name] ?? "no home"),
    notices: () => cluster.store.view((tx) => splitVolumeNotices({ tx }).map(({ text }) => text)),
  };
}
