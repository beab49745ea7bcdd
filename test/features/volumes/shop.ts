/** Deploys the stack `shop` on the managers' own duties and the agents' task loops. */

import { parseAction } from "../../../manager/api/action.ts";
import { inquiring } from "../../../manager/control/inquiring-views.ts";
import { removeService, writeSpec } from "../../../manager/control/service-writes.ts";
import { deployStack } from "../../../manager/features/stacks/deploy.ts";
import { rollBackStack } from "../../../manager/features/stacks/rollback.ts";
import { leftDataFindings } from "../../../manager/features/volumes/checks/left-data.ts";
import { VOLUMES } from "../../../manager/features/volumes/feature.ts";
import { withAnswers } from "../../../manager/judge/inquiry-driver.ts";
import { rolledBackService } from "../../../manager/orchestrator/next-spec.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { DutyViews } from "../../../manager/topics/duty-views.ts";
import { listsFrom, VOLUME_LISTS } from "../../../manager/volumes/mounts/lists.ts";
import { contentFrom, looksFor, STORAGE_LOOKS } from "../../../manager/volumes/mounts/looks.ts";
import {
  openRecords,
  planSecondLook,
  secondLookChange,
} from "../../../manager/volumes/mounts/second-look.ts";
import { listedChange, settledRecords } from "../../../manager/volumes/mounts/separated.ts";
import { NONE } from "../../../shared/domain/volumes/looks-topic.ts";
import { newId } from "../../../shared/util/ids.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { reviewed } from "../../lib/review.ts";
import { VolumeCluster } from "../../lib/volume-cluster.ts";

export const NODES = ["a", "b", "c"];
const DATA = { kind: "data", size: { bytes: 2_000, files: 1, lastWriteMs: 0 } };
export const nfs = (device: string, o = "addr=192.0.2.9") => ({
  DriverConfig: { Options: { type: "nfs", o, device } },
});

/** Takes `SOURCE:TARGET[:ro]`, as a Compose file does. */
export function mount(text, VolumeOptions?) {
  if (typeof text !== "string") return text;
  const [Source, Target, mode] = text.split(":");
  const kind = Source.startsWith("/")
    ? { Type: "bind", BindOptions: { CreateMountpoint: true } }
    : { Type: "volume", VolumeOptions };
  return { ...kind, Source, Target, ReadOnly: mode === "ro" };
}

export function app(name, mounts, { Replicas = 1, Image = "pg:1", Labels = {}, on, Args } = {}) {
  const ContainerSpec = { Image, Args, Mounts: mounts.map((one) => mount(one)) };
  const Placement = on && { Constraints: [`node.id==${on}`] };
  const TaskTemplate = { ContainerSpec, Placement };
  return { Name: `shop_${name}`, Labels, Mode: { Replicated: { Replicas } }, TaskTemplate };
}

export async function openShop(policy?) {
  const cluster = await VolumeCluster.start(policy);
  cluster.guard = undefined;
  const rng = seededRng(3);
  const views = new DutyViews();
  const listOf = (id) => [id, { names: [...cluster.machine(id).volumes.keys()], isWhole: true }];
  const down = new Set();
  const lists = () =>
    listsFrom(Object.fromEntries(NODES.filter((id) => !down.has(id)).map(listOf)));
  const live = { has: (id, name) => lists().has(id, name) };
  views.publish(VOLUME_LISTS, live, new AbortController().signal);
  /** By the volume's name or the folder's path. Any other storage holds data. */
  const contents = new Map();
  let usual = DATA;
  const contentOf = (storage) => contents.get(storage) ?? usual;
  const looks = {
    ask: async ({ order }) => contentOf(order.storage),
    lastContentOf: ({ device, name }) => contentOf(device ?? name),
  };
  const { signal } = new AbortController();
  views.publish(STORAGE_LOOKS, looks, signal);
  const services = () => cluster.store.view((tx) => [...tx.all("service")]);
  const act = async (action, document, guard?, seconds = 6) => {
    const now = cluster.clock.now();
    const context = { now, subject: "shop", client: "", features: FEATURES, guard };
    const { answer } = await withAnswers(signal, (inquiry, requireAnswers) =>
      cluster.store.update((tx) => {
        const asking = { ...context, newId: () => newId(rng), views: inquiring(views, inquiry) };
        const result = reviewed(tx, asking, (own) =>
          action(JSON.parse(JSON.stringify(document)))(tx, now, own),
        );
        requireAnswers(true);
        return result;
      }),
    );
    await cluster.run(seconds);
    const textOf = (remarks) => remarks.map(({ Message }) => Message).join("\n");
    const outcomes = (answer.Mounts ?? []).map(({ Outcome }) => Outcome);
    return { outcomes, warned: textOf(answer.Warnings), refused: textOf(answer.Refusals) };
  };
  /** As `skep up`. `paths` are those of the image's `VOLUME`. */
  const up = (Services, { guard, paths = [], seconds, ...rest } = {}) => {
    const names = Services.map(({ Name }) => Name);
    const seen = (name) => {
      const task = cluster.tasks(name).at(-1);
      return [name, { Paths: paths, Container: task && { TaskID: task.id, Volumes: {} } }];
    };
    const document = {
      Spec: { Services },
      Files: ["shop/compose.yaml"],
      Orphans: services().flatMap(({ spec }) => (names.includes(spec.Name) ? [] : spec.Name)),
      AnonymousVolumes: "keep",
      SeenVolumes: Object.fromEntries(names.map(seen)),
    };
    return act(deployStack, { ...document, ...rest }, guard, seconds);
  };
  /** As the leader's loop does from time to time. */
  const lookAgain = () =>
    cluster.store.update((tx) => {
      for (const service of services()) {
        for (const record of openRecords(tx, service)) {
          const look = planSecondLook(tx, service, record);
          const answers = looksFor(tx, look).map(({ order }) => contentOf(order.storage));
          secondLookChange(look, contentFrom(tx, record, answers).kind, "unused")?.(tx);
        }
      }
    });
  return {
    cluster,
    up,
    contents,
    lookAgain,
    /** Like `up`, but the storages are empty until the old tasks write them as they stop. */
    upBeforeLastWrite: async (...request) => {
      usual = NONE;
      const result = await up(...request);
      usual = DATA;
      await lookAgain();
      return result;
    },
    leave: (...Names) =>
      cluster.store.update((tx) =>
        VOLUMES.clusterActions["leave-volumes"]({ Names })(tx, 0, { views }),
      ),
    rollBack: (guard?) => act(rollBackStack, {}, guard),
    down: async () => {
      for (const { id } of services())
        await cluster.store.update((tx) => removeService(tx, id, FEATURES));
      await cluster.run(4);
    },
    accept: (name) => {
      const asked = { action: "accept-data", argumentsJson: new Uint8Array() };
      const accept = parseAction([VOLUMES.serviceActions], asked);
      return cluster.store.update((tx) => accept(tx, tx.by("service", "name", name)[0], {}));
    },
    problems: () => cluster.store.view((tx) => leftDataFindings({ tx, views, now: 0 })),
    /** As the orchestrator does after a failed update. */
    failUpdate: () =>
      cluster.store.update((tx) => {
        writeSpec(tx, rolledBackService(services()[0], undefined, cluster.clock.now()), "");
      }),
    /** A node that is down has no list. */
    setState: (id, state) =>
      cluster.store.update((tx) => {
        down[state === "down" ? "add" : "delete"](id);
        const node = tx.get("node", id);
        tx.update("node", { ...node, status: { ...node.status, state } });
      }),
    /** As the leader's loop does when nodes have listed their volumes. */
    followLists: () => cluster.store.update((tx) => listedChange(tx, live, () => true)?.(tx)),
    settled: () => cluster.store.view((tx) => settledRecords(tx, live, () => true).length),
    records: () => cluster.store.view((tx) => tx.count("mountRecord")),
    index: () => services().map(({ meta }) => meta.versionIndex),
  };
}
