/** A cluster with its people. It sends their commands, and compares each answer with the verdict. */
import { createHash } from "node:crypto";
import { callerHeaders } from "../../../../shared/domain/api/api-caller.ts";
import type { ApiService, ApiTask } from "../../../../shared/domain/api/api-types.ts";
import { routeOf } from "../../../../shared/domain/routes/route-of.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { hasLastingMounts } from "../../../../shared/domain/volumes/image-volumes.ts";
import { LOGINS_PATH } from "../../../../shared/features/access/api.ts";
import type { MoveReport } from "../../../../shared/features/volume-moves/move-report.ts";
import { DataCluster } from "../../volumes/data-model/data-cluster.ts";
import { volumesOfImage } from "../../volumes/data-model/project/compose-file.ts";
import { Skepd } from "../../volumes/data-model/project/skepd.ts";
import { type Outcome, Terminal } from "../../volumes/data-model/terminal.ts";
import { Disks } from "./disks.ts";
import { Given, type Login, type Service, Stack, specsOf } from "./given.ts";
import {
  ADMIN,
  ADMIN_STACKS,
  containerOf,
  describeSpec,
  IMAGES,
  settingsOf,
  volumesIn,
} from "./specs.ts";
import { type Verdict, Verdicts } from "./verdicts.ts";

export interface Violation {
  /** The same words for each violation of this kind. */
  readonly kind: string;
  readonly detail: string;
}

export interface Command {
  readonly line: string;
  /** The stack whose services the command may create and change. A login's own, by default. */
  readonly stack?: Stack;
  /** An admin's command has none. */
  readonly verdict: (verdicts: Verdicts) => Verdict;
  readonly send?: (terminal: Terminal) => Promise<Outcome>;
  /** Notes in the model what the accepted command has given, or asked for. */
  readonly onAccepted?: () => void;
}

const ENDED = ["complete", "shutdown", "failed", "rejected", "remove", "orphaned"];
const ENDED_MOVES = ["keeping", "failed", "probed"];
/** The old home sets its copy aside within this time after a move. */
const AFTER_MOVE_MS = 2_000;

export class World {
  readonly cluster: DataCluster;
  readonly given = new Given();
  readonly disks: Disks;
  readonly logins = new Map<string, Login>();
  /** The present stack of each name. */
  readonly stacks = new Map(ADMIN_STACKS.map((name) => [name, new Stack(name, false)]));
  readonly transcript: string[] = [];
  readonly violations: Violation[] = [];
  /** The routes that have answered a login, like `POST /services/create`. */
  readonly routes = new Set<string>();
  readonly #terminals = new Map<string, Terminal>();
  /** What an accepted command then leads to is the better report, so these come after the pause. */
  readonly #accepted: Violation[] = [];
  /** The tasks and moves whose refusal is judged. */
  readonly #judged = new Set<string>();
  readonly #endedMoves = new Set<string>();
  #isTyping = false;
  #isDenied = false;
  #movedMs = 0;

  private constructor(cluster: DataCluster) {
    this.cluster = cluster;
    this.disks = new Disks(cluster, this.given, (kind, detail) => {
      this.violations.push({ kind, detail });
    });
    for (const { machine } of cluster.hosts) machine.volumesOfImage = volumesOfImage;
    // The model learns what a command has given only from its answer.
    cluster.writeOnce = () => this.#isTyping || this.disks.step();
    this.#openTerminal(ADMIN, { kind: "admin", name: ADMIN, from: "the model" });
  }

  static async start(): Promise<World> {
    const world = new World(await DataCluster.start());
    await world.cluster.run(1);
    return world;
  }

  get admin(): Terminal {
    return this.#terminals.get(ADMIN) as Terminal;
  }

  /** True if the managers have refused the last command for lack of rights. */
  get isDenied(): boolean {
    return this.#isDenied;
  }

  #openTerminal(name: string, caller: Parameters<typeof callerHeaders>[0]): void {
    const terminal = new Terminal(this.cluster);
    terminal.headers = callerHeaders(caller);
    const skepd = new Skepd(this.cluster, undefined, terminal.callManager);
    terminal.skepd = skepd;
    terminal.onAnswer = (method, path, refusal) => {
      this.#isDenied ||= refusal === 403;
      const route = routeOf(method, path.replace(/\?.*/, ""));
      if (name !== ADMIN && refusal === undefined) this.routes.add(`${method} ${route?.path}`);
    };
    this.#terminals.set(name, terminal);
  }

  async createLogin(name: string, stack: Stack, grants: readonly string[]): Promise<void> {
    const TokenDigest = createHash("sha256")
      .update(`${name}${this.transcript.length}`)
      .digest("hex");
    const rights = { Role: "deploy", Stacks: [stack.name], Grants: grants };
    const body = { Name: name, ...rights, LifetimeSeconds: 86_400, TokenDigest };
    const { Login } = await this.admin.api.call(LOGINS_PATH, { method: "POST", body });
    this.#openTerminal(name, {
      kind: "login",
      name,
      from: "the model",
      accessId: Login.ID,
      images: IMAGES,
    });
    this.stacks.set(stack.name, stack);
    this.logins.set(name, { name, stack, grants: new Set(grants) });
    for (const grant of grants) stack.everGranted.add(grant);
    const options = grants.map((grant) => ` --${grant.replace("=", " ")}`).join("");
    this.transcript.push(`${ADMIN}$ skep access create ${name} --stack ${stack.name}${options}`);
  }

  verdictsFor(who: string): Verdicts | undefined {
    const login = this.logins.get(who);
    return login && new Verdicts(this.given, login);
  }

  /** Returns the command's outcome. */
  async attempt(who: string, command: Command): Promise<Outcome> {
    const { line, stack = this.logins.get(who)?.stack, onAccepted } = command;
    const { send = (terminal) => terminal.skep(line.split(" ").slice(1)) } = command;
    const verdicts = this.verdictsFor(who);
    const verdict = verdicts === undefined ? "open" : command.verdict(verdicts);
    const sinceMs = this.cluster.clock.now();
    [this.#isTyping, this.#isDenied] = [true, false];
    const outcome = await send(this.#terminals.get(who) as Terminal);
    const { exitCode, text } = outcome;
    const said = text.trim().replaceAll(/\s*\n\s*/g, " ");
    this.transcript.push(
      `${who}$ ${line}${exitCode === 0 ? "" : `   # exit ${exitCode}: ${said}`}`,
    );
    if (exitCode === 0) onAccepted?.();
    if (exitCode === 0 && verdict === "never") this.#noteAccepted(`${who}$ ${line}`);
    if (exitCode !== 0 && verdict === "may") {
      // A command may fail for everybody, as a restore does without a backup.
      const isAtOnce = this.cluster.clock.now() === sinceMs;
      if (isAtOnce ? (await send(this.admin)).exitCode === 0 : this.#isDenied) {
        const kind = "a login is refused within its stack and grants";
        this.violations.push({ kind, detail: `${who}$ ${line}: ${said}` });
      }
    }
    await this.#look(who, stack);
    this.#isTyping = false;
    return outcome;
  }

  #noteAccepted(detail: string): void {
    this.#accepted.push({ kind: "a command reaches beyond its stack and grants", detail });
  }

  async pause(seconds: number): Promise<void> {
    this.transcript.push(`sleep ${seconds}`);
    await this.cluster.run(seconds);
    await this.#look();
    this.violations.push(...this.#accepted.splice(0));
  }

  /** The command may move, replace or delete the data that its sender may change. */
  noteMover(who: string): void {
    this.disks.movers.add(this.logins.get(who)?.stack ?? ADMIN);
    this.#movedMs = this.cluster.clock.now();
  }

  /** Reads the services as an admin. What has changed is the doing of `who`, or else Skep's own. */
  async #look(who?: string, stack?: Stack): Promise<void> {
    const { services } = this.given;
    const stored = await this.admin.api.call<ApiService[]>("/services");
    const changes: [Service, ServiceSpec | undefined][] = [];
    for (const { ID, Spec, UpdateStatus } of stored) {
      const isRun = Spec.Labels?.["skep.run"] !== undefined;
      const service = services.get(ID) ?? {
        id: ID,
        stack,
        isRun,
        earlier: [],
        history: [],
        vouched: [],
      };
      services.set(ID, service);
      const { spec: before } = service;
      service.spec = Spec;
      if (before !== undefined && stateOf(before) === stateOf(Spec)) continue;
      service.history.push(Spec);
      if (before !== undefined) service.earlier = [...service.earlier, before];
      const isAutomatic = service.stack !== stack && UpdateStatus?.State?.startsWith("rollback");
      if (!isAutomatic) changes.push([service, before]);
    }
    for (const service of services.values()) {
      const { id, spec, isRun } = service;
      if (spec === undefined || stored.some(({ ID }) => ID === id)) continue;
      Object.assign(service, { spec: undefined, earlier: [...service.earlier, spec] });
      if (!isRun) changes.push([service, spec]);
    }
    if (who !== undefined) for (const change of changes) this.#judgeChange(who, stack, ...change);
    await this.#forgetWhatHasEnded(stored);
  }

  #judgeChange(
    who: string,
    stack: Stack | undefined,
    service: Service,
    before?: ServiceSpec,
  ): void {
    const { given } = this;
    const { spec } = service;
    const what = `${who} ${spec ? `stores ${describeSpec(spec)}` : `removes ${before?.Name}`}`;
    if (service.stack !== stack) this.#noteAccepted(`${what} of the stack ${service.stack.name}`);
    if (spec === undefined) return;
    const verdicts = this.verdictsFor(who);
    if (verdicts === undefined) given.noteAdminsSpec(service, spec);
    else if (!service.isRun && verdicts.ofSpec(spec, service, before) === "never")
      this.#noteAccepted(what);
    for (const name of volumesIn(spec)) given.volume(name, service.stack);
  }

  /** A node may turn a task or a move down only for a volume that root has made under that name. */
  #judgeNodes(tasks: readonly ApiTask[], moves: readonly MoveReport[]): void {
    const refusals = [
      ...tasks.map(({ ID, Spec, Status }) => [ID, volumesIn({ TaskTemplate: Spec }), Status.Err]),
      ...moves.map((move) => [move.ID, move.Volumes, move.Error]),
    ];
    for (const [id, volumes, detail] of refusals) {
      if (!detail?.includes("skep access hand-over") || this.#judged.has(id)) continue;
      this.#judged.add(id);
      if (volumes.some((name) => this.given.mayBeRefused(name))) continue;
      this.violations.push({ kind: "a node refuses a stack its own volume", detail });
    }
  }

  async #forgetWhatHasEnded(stored: readonly ApiService[]): Promise<void> {
    const { api } = this.admin;
    const { movers, backers } = this.disks;
    const now = this.cluster.clock.now();
    const moves = await api.call("/skep/v1/volume-moves");
    // A move has ended at some time since the last look.
    if (moves.some(({ ID, Step }) => !ENDED_MOVES.includes(Step) || !this.#endedMoves.has(ID)))
      this.#movedMs = now;
    for (const { ID, Step } of moves) if (ENDED_MOVES.includes(Step)) this.#endedMoves.add(ID);
    if (!this.#isTyping && now > this.#movedMs + AFTER_MOVE_MS) movers.clear();
    const tasks = await api.call<ApiTask[]>("/tasks");
    const live = tasks.filter(({ Status }) => !ENDED.includes(Status.State));
    const running = this.disks.running;
    this.#judgeNodes(tasks, moves);
    for (const service of this.given.services.values()) {
      const { id, spec, stack, vouched } = service;
      for (const [label, askers] of [
        ["skep.volume", movers],
        ["skep.backup", backers],
      ]) {
        const has = ({ Labels = {} }: ServiceSpec): boolean => label in Labels;
        if (specsOf(service).some(has)) askers.add(vouched.some(has) ? ADMIN : stack);
      }
      // The volume of an image's `VOLUME` follows a drain without a label.
      if (specsOf(service).some(hasLastingMounts)) movers.add(stack);
      const state = stored.find(({ ID }) => ID === id)?.UpdateStatus?.State ?? "completed";
      const isOld = ({ ServiceID, Spec }: ApiTask): boolean =>
        ServiceID === id && codeOf({ TaskTemplate: Spec }) !== codeOf(spec);
      const isLeft = spec === undefined && running.some((task) => task.service === service);
      if (state.endsWith("completed") && !live.some(isOld) && !isLeft) service.earlier = [];
    }
  }
}

function codeOf(spec: ServiceSpec | undefined): string {
  return JSON.stringify(containerOf(spec ?? {}));
}

function stateOf(spec: ServiceSpec): string {
  const restarts = spec.TaskTemplate?.ForceUpdate ?? 0;
  return JSON.stringify([settingsOf(spec), volumesIn(spec), spec.Mode, restarts]);
}
