/** Plays the draws: causes each fault or load, waits for a ruling, repairs, and waits again. */
import { setTimeout as pause } from "node:timers/promises";
import type { Host, Hosts } from "../../../lib/hosts.ts";
import { ACCIDENTS } from "./accidents.ts";
import { APPLICATIONS } from "./applications.ts";
import type { Draw } from "./draws.ts";
import { FAULTS } from "./faults.ts";
import type { Kind, Kinds, Target } from "./kind.ts";
import { LOADS } from "./loads.ts";
import { MISHAPS } from "./mishaps.ts";
import { Recorder } from "./recorder.ts";
import { describeErrors, describeOutcomes, describeProblems, describeRuling } from "./report.ts";
import {
  acknowledged,
  type Blame,
  disturbances,
  falseOutages,
  judgeFault,
  judgeLoad,
  judgeRepair,
  type Ruling,
  type Trace,
} from "./rules.ts";
import { DATABASE, WEB } from "./shop.ts";
import {
  deployShop,
  describeCluster,
  findTarget,
  lostWrites,
  spreadReplicas,
  takeCensus,
} from "./world.ts";

export const GROUPS: Readonly<Record<string, Kinds>> = {
  faults: FAULTS,
  mishaps: MISHAPS,
  accidents: ACCIDENTS,
  applications: APPLICATIONS,
  loads: LOADS,
};
export const KINDS: Kinds = Object.assign({}, ...Object.values(GROUPS));

export interface Plan {
  readonly draws: readonly Draw[];
  /** How long each fault lasts at least. */
  readonly faultMs: number;
  readonly loadMs: number;
  readonly keepGoing: boolean;
  readonly note: (line: string) => void;
  readonly onViolation: (reason: string) => void;
}

interface Stage extends Plan {
  readonly hosts: Hosts;
  readonly recorder: Recorder;
}

const POLL_MS = 500;
/** The rules decide long before this, unless the observer or `skep status` hangs. */
const PHASE_TIMEOUT_MS = 300_000;

export async function runDraws(hosts: Hosts, plan: Plan): Promise<void> {
  await deployShop(hosts);
  const stage = { ...plan, hosts, recorder: new Recorder(hosts) };
  try {
    await awaitHealth(stage);
    plan.note("the shop works");
    for (const [at, draw] of plan.draws.entries()) {
      const passed = await playDraw(stage, draw, at + 1);
      if (!passed && !plan.keepGoing) return;
    }
    const { outcomes } = stage.recorder.since(0);
    const [rows, configs] = [acknowledged(outcomes, "write"), acknowledged(outcomes, "api")];
    plan.note(`${rows.length} rows and ${configs.length} configs were acknowledged`);
  } finally {
    stage.recorder.stop();
  }
}

/** Returns true if no rule was violated. */
async function playDraw(stage: Stage, draw: Draw, number: number): Promise<boolean> {
  const { hosts, recorder, note } = stage;
  const kind = KINDS[draw.kind];
  const target = await findTarget(hosts, kind.hits === "database" ? "database" : draw.role);
  const title = `${number}. ${draw.kind} on ${describeVictims(kind, target)}`;
  const before = await takeCensus(hosts);
  const startMs = Date.now();
  const violations = new Set<string>();
  const report = async (reasons: readonly string[]): Promise<void> => {
    for (const reason of reasons.filter((one) => !violations.has(one))) {
      violations.add(reason);
      stage.onViolation(`${title}: ${reason}`);
      const errors = describeErrors(recorder.since(startMs));
      note(`VIOLATION in ${title}: ${reason}\n${errors}\n${await describeCluster(hosts)}`);
    }
  };

  const repair = await kind.cause(target);
  const causedMs = Date.now();
  const blame = blameFor(kind, target);
  const during = kind.isHarmless
    ? await awaitRuling(stage, startMs, judgeLoad, stage.loadMs)
    : await awaitRuling(stage, startMs, (one) => judgeFault(one, causedMs, blame), stage.faultMs);
  await report(reasonsOf(during));

  await repair();
  const repairedMs = Date.now();
  const after = await awaitRuling(stage, startMs, (one) => judgeRepair(one, repairedMs));
  await report(reasonsOf(after));

  const trace = recorder.since(startMs);
  const columns = [
    title,
    describeOutcomes(trace, startMs),
    describeRuling("named", during, startMs),
    describeProblems(trace),
    describeRuling("green", after, repairedMs),
  ];
  note(columns.join(" | "));
  await report(falseOutages(trace, { [WEB]: "page", [DATABASE]: "write" }));

  if (after.kind === "violated") {
    if (!stage.keepGoing) return false;
    note("rebooting all hosts, so that the next draw begins with a healthy cluster");
    await Promise.all(hosts.nodes.map((host) => host.reboot()));
    await awaitHealth(stage);
  } else if (kind.isHarmless) {
    await report(reasonsOf(judgeLoad(trace)));
    await report(disturbances(before, await takeCensus(hosts), kind.deploys));
  }
  await spreadReplicas(hosts);
  await report(await lostWrites(hosts, recorder.since(0).outcomes));
  return violations.size === 0;
}

/** A violation ends the wait at once, and a pass only after `minMs`. */
async function awaitRuling(
  { recorder }: Stage,
  sinceMs: number,
  judge: (trace: Trace) => Ruling,
  minMs = 0,
): Promise<Ruling> {
  const earliestMs = Date.now() + minMs;
  while (Date.now() < earliestMs + PHASE_TIMEOUT_MS) {
    const ruling = judge(recorder.since(sinceMs));
    if (ruling.kind === "violated") return ruling;
    if (ruling.kind === "passed" && Date.now() >= earliestMs) return ruling;
    await pause(POLL_MS);
  }
  return { kind: "violated", reason: "neither the status nor the observer became steady" };
}

async function awaitHealth(stage: Stage): Promise<void> {
  const sinceMs = Date.now();
  const ruling = await awaitRuling(stage, sinceMs, (trace) => judgeRepair(trace, sinceMs));
  if (ruling.kind !== "violated") return;
  const errors = describeErrors(stage.recorder.since(sinceMs));
  stage.note(`${errors}\n${await describeCluster(stage.hosts)}`);
  throw new Error(`the shop does not work without a fault: ${ruling.reason}`);
}

function reasonsOf(ruling: Ruling): readonly string[] {
  return ruling.kind === "violated" ? [ruling.reason] : [];
}

function victimsOf({ hits }: Kind, { hosts, victim, peer }: Target): readonly Host[] {
  if (hits === "all") return hosts.nodes;
  return hits === "pair" ? [victim, peer] : [victim];
}

function blameFor(kind: Kind, target: Target): Blame {
  const victims = victimsOf(kind, target).map(({ name }) => name);
  const spared = target.hosts.nodes.map(({ name }) => name).filter((one) => !victims.includes(one));
  return {
    names: [...victims, WEB, DATABASE],
    witnesses: spared.length > 0 ? spared : victims,
    isNoticeEnough: kind.isOfApplication,
    isConfirmed: kind.isConfirmed,
  };
}

function describeVictims(kind: Kind, target: Target): string {
  if (kind.hits === "all") return "all hosts";
  const described = victimsOf(kind, target).map((host) => {
    const roles = ["leader", "database"].filter((role) => target[role] === host);
    return `${host.name} (${roles.join(", ") || "bystander"})`;
  });
  return described.join(" and ");
}
