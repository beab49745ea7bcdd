/** Shows the checkers of the verdict what each manager says, and what the engines run. It draws no random number. */
import type { ChangeBatch } from "../../manager/store/types.ts";
import type { AgentHost } from "./agents.ts";
import {
  checkCalm,
  checkTold,
  checkWell,
  isAllWell,
  type Told,
  VerdictWitness,
} from "./checkers/verdict.ts";
import type { Report, Violation } from "./checkers/violation.ts";
import type { ManagerProcess } from "./manager-process.ts";
import type { Managers } from "./managers.ts";
import type { World } from "./world.ts";

const SAMPLE_MS = 1_000;

export interface WatchPorts {
  readonly world: World;
  readonly managers: Managers;
  readonly agents: readonly AgentHost[];
  readonly report: Report;
}

export class VerdictWatch {
  /** A scenario sets this if it breaks nothing. */
  isHealthy = false;
  /** How often a manager said "all is well" of some services, and a shortfall had to be a problem. */
  readonly seen = { allWell: 0, overdue: 0 };
  readonly #ports: WatchPorts;
  readonly #witness = new VerdictWitness();
  #isLookDue = false;
  #titles = "";

  constructor(ports: WatchPorts) {
    this.#ports = ports;
  }

  start(): void {
    void this.#sample().finally(() => this.#ports.world.after(SAMPLE_MS, () => this.start()));
  }

  /** Many wrong verdicts would last for one entry only. The store's other watchers come first. */
  onChanges(process: ManagerProcess, { changes }: ChangeBatch): void {
    if (process.consensus.leadership() === undefined) return;
    for (const { table, after } of changes) {
      if (table === "task" && after?.status.state === "assigned") this.#witness.sawPlaced(after);
    }
    if (this.#isLookDue) return;
    this.#isLookDue = true;
    queueMicrotask(() => {
      this.#isLookDue = false;
      const told = toldBy(process);
      if (told !== undefined) this.#judge(process.store.view((tx) => checkWell(tx, told)));
    });
  }

  async #sample(): Promise<void> {
    const { world, managers, agents } = this.#ports;
    const witness = this.#witness;
    const now = world.now();
    for (const { runtime } of agents) {
      const all = await Promise.all(runtime.running().map((id) => runtime.inspect(id)));
      const isReady = (health: string): boolean => health === "none" || health === "healthy";
      witness.sawReady(
        all.flatMap((one) => (one !== undefined && isReady(one.health) ? one.taskId : [])),
        now,
      );
    }
    const termOf = ({ consensus }: ManagerProcess): number => consensus.leadership()?.term ?? 0;
    const [leader] = managers.running.filter(termOf).sort((a, b) => termOf(b) - termOf(a));
    witness.sawLeader(leader === undefined ? "" : `${leader.name} ${termOf(leader)}`, now);
    const overdue = leader?.store.view((tx) => witness.overdue(tx, now)) ?? new Map();
    this.seen.overdue += overdue.size;
    for (const process of managers.running) {
      const told = toldBy(process);
      if (told === undefined) continue;
      if (process === leader) this.#note(told);
      if (told.verdicts.length > 0 && isAllWell(told)) this.seen.allWell++;
      this.#judge(
        process.store.view((tx) => checkWell(tx, told) ?? witness.checkEngines(tx, told, now)),
      );
      const follows = process.consensus.status().leader?.nodeId === leader?.name;
      if (process === leader || (follows && !told.list.settling))
        this.#judge(checkTold(overdue, told));
      if (this.isHealthy) this.#judge(process.store.view((tx) => checkCalm(tx, told)));
    }
  }

  #note({ manager, list }: Told): void {
    const titles = list.problems.map(({ title }) => title).join("; ");
    if (titles !== this.#titles) this.#ports.world.note(`${manager} lists [${titles}]`);
    this.#titles = titles;
  }

  #judge(violation: Violation | undefined): void {
    if (violation !== undefined) this.#ports.report(violation);
  }
}

function toldBy({ name, duties }: ManagerProcess): Told | undefined {
  const { problems } = duties ?? {};
  return problems && { manager: name, list: problems.list(), verdicts: problems.verdicts() };
}
