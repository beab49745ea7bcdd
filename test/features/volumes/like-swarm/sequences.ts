/** Ordinary commands of the docker CLI, and what runs after each. `@` is the sequence's own name. */

export interface Step {
  /** A command line, or a stack's services for `docker stack deploy`. */
  readonly does: string | { readonly services: object; readonly prune?: true };
  /** The containers, like `2 web v1, 1 db v2 on host-3`. `v` is a label of each container. */
  readonly ends: string;
  /** The rule by which Skep refuses it. After `ahead`, the command must end as on Swarm. */
  readonly refusal?: { readonly rule: string; readonly says: RegExp; readonly ahead: Ahead };
  /** What runs on Skep instead, while the task waits for its volume's node. */
  readonly waitsForNode?: string;
}

/** `advice` runs the refusal's first command. A step takes the place of the refused one. */
type Ahead = "advice" | Step["does"];

export interface Sequence {
  readonly title: string;
  /** It changes a node, so no other sequence runs beside it. */
  readonly isAlone?: true;
  readonly steps: readonly Step[];
}

/** Removes the volume on each host, at the orchestrator's socket or at the engine's own. */
export const REMOVALS = {
  "volume rm": { words: ["volume", "rm", "-f"], isAtEngine: false },
  "volume rm at the engine": { words: ["volume", "rm", "-f"], isAtEngine: true },
};

const DATA = "--mount type=volume,source=@_data,target=/data";
const VOLUMES = ["data:/data"];

const step = (does: Step["does"], ends: string, more: Partial<Step> = {}): Step => ({
  does,
  ends,
  ...more,
});
const create = (name: string, flags = "") =>
  `service create -d --name @_${name} --container-label v=1 --stop-signal KILL ${flags} IMAGE sleep 1d`;
const update = (name: string, v: number, flags = "") =>
  `service update -d --container-label-add v=${v} ${flags} @_${name}`;
const scale = (name: string, count: number) => `service scale -d @_${name}=${count}`;

function service(v: number, rest: object = {}) {
  const usual = { image: "IMAGE", command: ["sleep", "1d"], stop_signal: "SIGKILL" };
  return { ...usual, labels: { v: `${v}` }, ...rest };
}
const stack = (services: object, more = {}) => ({ services, ...more });
const worker = (rest = {}) => service(1, { volumes: VOLUMES, ...rest });
const on = (host: string, labels = {}) => ({
  deploy: { placement: { constraints: [`node.hostname==${host}`] }, labels },
});
const held = (ahead: Ahead) => ({ refusal: { rule: "held-task", says: /could not start/, ahead } });
const twin = (ahead: Ahead) => ({ refusal: { rule: "second-writer", says: /Two writers/, ahead } });

function afresh(removal: keyof typeof REMOVALS): Sequence {
  const deploy = step(stack({ db: worker() }), "1 db v1");
  return {
    title: `a stack starts afresh after stack rm and ${removal}`,
    steps: [deploy, step("stack rm @", ""), step(removal, ""), deploy],
  };
}

function scaling(what: string, flags: string): Sequence {
  return {
    title: `three replicas ${what} are scaled down, updated, and scaled up again`,
    steps: [
      step(create("web", `--replicas 3 ${flags}`), "3 web v1"),
      step(scale("web", 1), "1 web v1"),
      step(update("web", 2), "1 web v2"),
      step(scale("web", 3), "3 web v2"),
      step(scale("web", 0), ""),
      step(scale("web", 2), "2 web v2"),
    ],
  };
}

/** Leaves the task on host-2, from where it may go to host-3. */
const onWorker = (flags: string) => [
  step(
    create("db", `${flags} --constraint node.role==worker --constraint node.hostname!=host-3`),
    "1 db v1 on host-2",
  ),
  step("service update -d --constraint-rm node.hostname!=host-3 @_db", "1 db v1 on host-2"),
];
const AWAY = update("db", 2, "--constraint-add node.hostname!=host-2");

export const SEQUENCES: Readonly<Record<string, Sequence>> = {
  scale: scaling("without a volume", ""),
  "scale-volume": scaling("with a volume", DATA),
  "update-volume": {
    title: "a service with a volume is updated, rolled back, removed and created again",
    steps: [
      step(create("db", DATA), "1 db v1"),
      step(update("db", 2, "--update-order start-first"), "1 db v2"),
      step("service rollback -d @_db", "1 db v1"),
      step("service rm @_db", ""),
      step(create("db", DATA), "1 db v1"),
    ],
  },
  "second-replica": {
    title: "a single replica with data gets a second one",
    steps: [
      step(create("db", DATA).replace("sleep 1d", "WRITER"), "1 db v1"),
      step(scale("db", 2), "2 db v1", {
        refusal: {
          rule: "replica-writers",
          says: /has had one writer/,
          ahead: "service update -d --label-add skep.volume=shared --replicas 2 @_db",
        },
      }),
      step(scale("db", 1), "1 db v1"),
      step(scale("db", 2), "2 db v1"),
    ],
  },
  constrain: {
    title: "a constraint moves a service without a volume",
    steps: [...onWorker(""), step(AWAY, "1 db v2 on host-3")],
  },
  "constrain-volume": {
    title: "a constraint excludes a volume's node, and the volume is moved first",
    steps: [...onWorker(DATA), step(AWAY, "1 db v2 on host-3", held("advice"))],
  },
  "constrain-stack": {
    title: "a stack's file names another node, and the volume follows",
    steps: [
      step(stack({ db: worker(on("host-2")) }), "1 db v1 on host-2"),
      step(
        stack({ db: worker(on("host-3")) }),
        "1 db v1 on host-3",
        held(stack({ db: worker(on("host-3", { "skep.volume": "follow" })) })),
      ),
    ],
  },
  "node-label": {
    title: "a node's label goes to another node",
    steps: [
      step("node update --label-add @=1 host-2", ""),
      step(create("db", `${DATA} --constraint node.labels.@==1`), "1 db v1 on host-2"),
      step("node update --label-add @=1 host-3", "1 db v1 on host-2"),
      step("node update --label-rm @ host-2", "1 db v1 on host-3", held("advice")),
    ],
  },
  redeploy: {
    title: "a stack with a volume is changed, removed and deployed again",
    steps: [
      step(stack({ db: worker(), web: service(1) }), "1 db v1, 1 web v1"),
      step(stack({ db: worker({ labels: { v: "2" } }) }, { prune: true }), "1 db v2"),
      step("stack rm @", ""),
      step(stack({ db: worker(), web: service(1) }), "1 db v1, 1 web v1"),
    ],
  },
  "volume-rm": afresh("volume rm"),
  "volume-rm-at-engine": afresh("volume rm at the engine"),
  "second-worker": {
    title: "a stack gets a second worker with the same image and volume, and other variables",
    steps: [
      step(stack({ a: worker({ environment: ["QUEUE=a"] }) }), "1 a v1"),
      step(
        stack({ a: worker({ environment: ["QUEUE=a"] }), b: worker({ environment: ["QUEUE=b"] }) }),
        "1 a v1, 1 b v1",
      ),
    ],
  },
  rename: {
    title: "a stack's service with a volume is renamed",
    steps: [
      step(stack({ db: worker() }), "1 db v1"),
      step(
        stack({ pg: worker() }),
        "1 db v1, 1 pg v1",
        twin(stack({ pg: worker({ deploy: { labels: { "skep.volume": "shared" } } }) })),
      ),
      step(stack({ sql: worker() }, { prune: true }), "1 sql v1"),
    ],
  },
  drain: {
    title: "a drain moves a service without a volume",
    isAlone: true,
    steps: [
      ...onWorker(""),
      step("node update --availability drain host-2", "1 db v1 on host-3"),
      step("node update --availability active host-2", "1 db v1 on host-3"),
    ],
  },
  "drain-volume": {
    title: "a service with a volume waits for its drained node, and may be changed meanwhile",
    isAlone: true,
    steps: [
      ...onWorker(DATA),
      step("node update --availability drain host-2", "1 db v1 on host-3", { waitsForNode: "" }),
      step(update("db", 2), "1 db v2 on host-3", { waitsForNode: "" }),
      step("node update --availability active host-2", "1 db v2"),
    ],
  },
};
