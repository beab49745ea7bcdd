/**
 * Two clusters and their engines in memory, on a clock that only `sleep` advances. The Swarm is as
 * unkind as a real one may be: it deletes a stopped task's anonymous volumes, and puts a new task on
 * the node that had none. `faults` lists every broken promise.
 */
import { expandSpec } from "../../../../shared/domain/specs/expand-spec.ts";
import { mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { SERVICE_ID_LABEL } from "./facts.ts";
import { KEEPER_LABEL } from "./places.ts";
import { specDigest } from "./swarm-spec.ts";

export class Killed extends Error {}

const HOSTS = ["a", "b", "c"];
const STATES = ["assigned", "ready", "starting", "running"];
const STOP_TICKS = 3;

export function spec(Name, { replicas = 1, Mounts, Ports, Mode, ...more } = {}) {
  return {
    Name,
    Mode: Mode ?? { Replicated: { Replicas: replicas } },
    TaskTemplate: { ContainerSpec: { Image: "app", ...(Mounts && { Mounts }) } },
    ...(Ports && { EndpointSpec: { Ports } }),
    ...more,
  };
}

export class FakeClusters {
  faults = [];
  said = [];
  /** The number of writes that a run may still make before it is killed. */
  writesLeft = Number.POSITIVE_INFINITY;
  /** Says whether a task that starts fails. */
  fails = (_cluster, _name) => false;
  nodes = HOSTS.map((hostname) => ({
    hostname,
    id: `skep-${hostname}`,
    swarmId: `swarm-${hostname}`,
    version: 1,
    spec: { Availability: "active", Labels: {} },
    containers: [],
    volumes: new Set(),
    takenOver: [],
  }));
  #now = 0;
  #ids = 0;
  /** The volumes that each slot had at first. */
  #data = new Map();

  /** @param services each has a `spec`, a `choice`, and perhaps `imageVolumes` */
  constructor(services) {
    this.members = services.map(({ spec, choice, imageVolumes = [] }) => ({
      name: spec.Name,
      choice,
      imageVolumes,
      swarm: { id: `swarm-${spec.Name}`, version: 1, spec, tasks: [], isUpdating: false },
      skep: { id: `skep-${spec.Name}`, spec, tasks: [] },
      migration: { swarmId: "", swarmDigest: specDigest(spec), stage: "held", places: [] },
    }));
    this.tick(10);
    this.isWatched = true;
  }

  member(name) {
    return this.members.find((member) => member.name === name);
  }

  get ports() {
    return {
      signal: new AbortController().signal,
      look: async () => this.look(),
      write: async (write) => {
        if (this.writesLeft-- === 0) throw new Killed();
        this.#write(write);
      },
      logOf: async () => ["its last words"],
      sleep: async () => this.tick(1),
      now: () => this.#now,
      say: (text) => this.said.push(text),
    };
  }

  look() {
    const nodes = this.nodes.map((node) =>
      node.trouble ? { ...node, containers: [], takenOver: [] } : node,
    );
    const swarmNodes = this.nodes.map(({ swarmId, hostname, version, spec }) => ({
      ID: swarmId,
      Version: { Index: version },
      Spec: spec,
      Description: { Hostname: hostname },
      Status: { State: "ready" },
    }));
    return { members: this.members, nodes, swarmNodes };
  }

  /** Counts the running tasks of each service. */
  running(cluster) {
    const isUp = ({ Status }) => Status.State === "running";
    return Object.fromEntries(
      this.members.map((one) => [one.name, one[cluster].tasks.filter(isUp).length]),
    );
  }

  #write(write) {
    const node = this.nodes.find(({ id, swarmId }) => id === write.nodeId || swarmId === write.id);
    if (write.kind === "stages") {
      for (const { ID, Migration, HasEnded } of write.changes) {
        const member = this.members.find(({ skep }) => skep.id === ID);
        Object.assign(member, { migration: Migration }, HasEnded && { hasEnded: true });
      }
    } else if (write.kind === "hold") {
      this.member(write.service.Spec.Name).skep.spec = write.service.Spec;
    } else if (write.kind === "keep") {
      const Mounts = [{ Type: "volume", Name: write.volume, Destination: "/kept" }];
      const Labels = { [KEEPER_LABEL]: write.service };
      node.containers.push({ Id: `c${++this.#ids}`, State: "created", Labels, Mounts, own: [] });
    } else if (write.kind === "remove") {
      node.containers = node.containers.filter(({ Id }) => Id !== write.id);
    } else {
      const object = node ?? this.members.find(({ swarm }) => swarm.id === write.id).swarm;
      if (object.version !== write.version)
        throw new CliError(EXIT.failed, "update out of sequence", { kind: "out-of-sequence" });
      Object.assign(object, { spec: write.spec, version: object.version + 1 });
    }
  }

  tick(times) {
    for (let left = times; left > 0; left--) {
      this.#now += 1_000;
      for (const member of this.members) {
        for (const cluster of ["swarm", "skep"]) this.#reconcile(member, cluster);
      }
      const serving = this.members.filter(({ migration }) => migration.stage === "serving");
      // The last node follows a tick later.
      this.nodes[2].takenOver = this.nodes[0].takenOver;
      for (const node of this.nodes.slice(0, 2))
        node.takenOver = serving.map(({ skep }) => skep.id);
      if (this.isWatched) this.#watch();
    }
  }

  #reconcile(member, cluster) {
    const side = member[cluster];
    const { Mode, TaskTemplate } = side.spec;
    const { stage } = member.migration;
    const idOf = (node) => (cluster === "swarm" ? node.swarmId : node.id);
    const constraints = TaskTemplate.Placement?.Constraints ?? [];
    const fitting = this.nodes.filter((node) =>
      constraints.every((c) => c === `node.id==${idOf(node)}`),
    );
    const count = Mode.Replicated?.Replicas ?? 0;
    let keys = Mode.Global ? fitting.map(idOf) : Array.from({ length: count }, (_, at) => at + 1);
    if (cluster === "skep" && stage === "held") keys = [];
    const desired = cluster === "skep" && stage === "prepared" ? "ready" : "running";
    for (const task of [...side.tasks]) {
      const isWanted = ["ready", "running"].includes(task.DesiredState);
      if (cluster === "swarm" && task.Status.State === "failed") continue;
      if (!keys.includes(task.Slot || task.NodeID)) task.DesiredState = "remove";
      else if (isWanted) task.DesiredState = desired;
      this.#advance(member, cluster, task);
    }
    for (const key of keys) {
      const own = side.tasks.filter(({ DesiredState }) =>
        ["ready", "running"].includes(DesiredState),
      );
      if (own.some((task) => (task.Slot || task.NodeID) === key)) continue;
      const open = fitting.filter(
        ({ spec }) => cluster === "skep" || spec.Availability === "active",
      );
      const pin = cluster === "skep" && member.migration.places.find(({ slot }) => slot === key);
      const chosen = open[(key + (this.isWatched ? 1 : 0)) % open.length];
      const node = Mode.Global ? open.find((one) => idOf(one) === key) : chosen;
      if (node === undefined) continue;
      const [Slot, NodeID] = [Mode.Global ? 0 : key, pin?.nodeId ?? idOf(node)];
      const Status = { State: "assigned" };
      side.tasks.push({ ID: `t${++this.#ids}`, Slot, NodeID, DesiredState: desired, Status });
    }
  }

  #advance(member, cluster, task) {
    const side = member[cluster];
    const node = this.nodes.find(({ id, swarmId }) => [id, swarmId].includes(task.NodeID));
    const { Status } = task;
    const container = node.containers.find(({ Id }) => Id === Status.ContainerStatus?.ContainerID);
    if (task.DesiredState === "remove") {
      task.stopping = (task.stopping ?? 0) + 1;
      // A cluster may forget a task before its container has ended.
      if (task.stopping === 1) Status.State = "shutdown";
      if (task.stopping === STOP_TICKS && container) container.State = "exited";
      if (task.stopping <= STOP_TICKS) return;
      side.tasks = side.tasks.filter((other) => other !== task);
      node.containers = node.containers.filter((other) => other !== container);
      for (const name of container?.own ?? []) {
        const isUsed = node.containers.some(({ Mounts }) => Mounts.some((m) => m.Name === name));
        if (!isUsed) node.volumes.delete(name);
      }
    } else if (Status.State === "assigned") {
      Status.ContainerStatus = { ContainerID: this.#create(member, side, task, node) };
      Status.State = "ready";
    } else if (task.DesiredState === "running" && Status.State !== "running") {
      const fails = Status.State === "starting" && this.fails(cluster, member.name);
      container.State = fails ? "exited" : "running";
      Status.State = fails ? "failed" : STATES[STATES.indexOf(Status.State) + 1];
      if (fails)
        Object.assign(task, { DesiredState: "shutdown", Status: { ...Status, Err: "exit 1" } });
    }
  }

  #create(member, side, task, node) {
    const expanded = expandSpec(side.spec, {
      service: { id: side.id, name: member.name, labels: {} },
      node: { id: task.NodeID, hostname: node.hostname, os: "", architecture: "" },
      task: { id: task.ID, slot: task.Slot },
    });
    const given = mountsOf(expanded).filter(({ Type }) => Type === "volume");
    const ofImage = member.imageVolumes.filter((path) => !given.some((m) => m.Target === path));
    const own = [];
    const Mounts = [...given, ...ofImage.map((Target) => ({ Target }))].map(
      ({ Source, Target }) => {
        const Name = Source || `v${++this.#ids}`;
        if (!Source) own.push(Name);
        if (this.isWatched && !node.volumes.has(Name)) {
          this.faults.push(`${member.name} gets an empty ${Target} on ${node.hostname}`);
        }
        node.volumes.add(Name);
        return { Type: "volume", Name, Destination: Target };
      },
    );
    const place = `${member.name}.${task.Slot || node.hostname}`;
    const data = Mounts.map(({ Name, Destination }) => `${node.hostname}:${Name}:${Destination}`)
      .sort()
      .join();
    if (!this.#data.has(place)) this.#data.set(place, data);
    if (this.#data.get(place) !== data) this.faults.push(`${place} gets ${data}`);
    const [Id, Labels] = [`c${++this.#ids}`, { [SERVICE_ID_LABEL]: side.id }];
    node.containers.push({ Id, ImageID: "app", State: "created", Labels, Mounts, own });
    return Id;
  }

  #watch() {
    for (const { hostname, containers, takenOver } of this.nodes) {
      const running = containers.filter(({ State }) => State === "running");
      const written = running.flatMap(({ Mounts }) => Mounts.map(({ Name }) => Name));
      if (new Set(written).size < written.length) this.faults.push(`two writers on ${hostname}`);
      for (const { name, choice, skep } of this.members) {
        const cluster = takenOver.includes(skep.id) ? "skep" : "swarm";
        const isServed = choice !== "overlap" || this.running(cluster)[name] > 0;
        if (!isServed) this.faults.push(`${hostname} leads ${name} to ${cluster}, which runs none`);
      }
    }
  }
}
