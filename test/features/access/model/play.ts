/** Draws a sequence from a seed, plays it, and shrinks it if it fails. */
import { seededRng } from "../../../../shared/util/rng.ts";
import { ADMIN_ACTIONS, FIRST_GRANTS } from "./admin-commands.ts";
import { deploy, EDIT_ACTIONS, mount } from "./edits.ts";
import { Stack } from "./given.ts";
import { SERVICE_ACTIONS } from "./service-commands.ts";
import { ADMIN, BACKUP_LABELS, declared, HOSTS, newSpec, STACK_LABEL } from "./specs.ts";
import { type Actions, Turn } from "./turn.ts";
import { VOLUME_ACTIONS } from "./volume-commands.ts";
import { type Violation, World } from "./world.ts";

export const ACTIONS: Actions = {
  ...EDIT_ACTIONS,
  ...SERVICE_ACTIONS,
  ...VOLUME_ACTIONS,
  ...ADMIN_ACTIONS,
};

export interface Step {
  readonly who: string;
  readonly action: string;
  /** Seeds the action's own choices, so that a step does the same without the steps before it. */
  readonly variant: number;
  /** The seconds until the next step. */
  readonly seconds: number;
}

interface Played {
  /** The first one. */
  readonly violation: Violation | undefined;
  /** Up to the violation. */
  readonly steps: readonly Step[];
  /** The steps whose commands were accepted. */
  readonly acted: readonly Step[];
  readonly world: World;
}

const LENGTH = 40;
/** A move is over within the longest pause. The shorter ones put a step into a move or an update. */
const PAUSES = [0.5, 1.5, 3, 3, 8];
/** Joan and Kim are colleagues. */
const LOGINS = ["joan", "joan", "joan", "kim", "max", "max"];
const ADMIN_SHARE = 0.15;
const ONLY_ADMIN = ["seal", "ship", "stage", ...Object.keys(ADMIN_ACTIONS)];
const ONLY_LOGINS = ["plant", "imitate", "look", "exec", "object"];

/** Actions that make sense together. A seed takes a few of these, so that they meet often. */
const THEMES = [
  ["seal", "plant", "plant", "up", "exec", "edit", "rollback"],
  ["ship", "exec", "exec", "grant", "grant", "share", "share", "revoke"],
  ["stage", "mount", "mount", "hand-over", "succeed"],
  ["move", "move", "cancel", "use", "discard", "follow", "follow", "drain"],
  ["backup", "backup", "restore", "restore", "extract", "back-up"],
  ["by-hand", "by-hand", "mount", "lose", "forget", "volume-rm", "use"],
  ["site", "site", "site", "grant", "rollback"],
  ["rollback", "stack-rollback", "stack-rollback", "steer", "edit", "election"],
  ["imitate", "imitate", "image", "image", "stop", "start"],
  [
    "scale",
    "restart",
    "stop",
    "start",
    "start",
    "run",
    "run",
    "accept-data",
    "cron",
    "cron",
    "act",
  ],
  ["rm", "down", "prune", "up", "object", "object", "look"],
];
const THEME_SHARE = 0.35;
/** A plan starts a thread, which takes longer than a whole sequence. */
const PLAN_SHARE = 0.001;

export function draw(seed: number): readonly Step[] {
  const rng = seededRng(seed);
  const pick = <One>(all: readonly One[]): One => all[rng.below(all.length)] as One;
  const actions = ["edit", "mount", ...THEMES.filter(() => rng.fraction() < THEME_SHARE).flat()];
  return Array.from({ length: LENGTH }, () => {
    const action = rng.fraction() < PLAN_SHARE ? "plan" : pick(actions);
    const isAdmins = rng.fraction() < ADMIN_SHARE && !ONLY_LOGINS.includes(action);
    const who = isAdmins || ONLY_ADMIN.includes(action) ? ADMIN : pick(LOGINS);
    return { who, action, variant: rng.below(10_000), seconds: pick(PAUSES) };
  });
}

/** Each stack but `store_staging` gets a database with a backup, a site, a secret and a config. */
async function setUp(): Promise<World> {
  const world = await World.start();
  const create = (kind: string, Name: string, text: string, Labels = {}): Promise<unknown> =>
    world.admin.api.call(`/${kind}s/create`, {
      method: "POST",
      body: { Name, Labels, Data: btoa(text) },
    });
  const body = { Name: "ingress", Driver: "overlay", Ingress: true };
  await world.admin.api.call("/networks/create", { method: "POST", body });
  await create("secret", "backup_url", "/backups");
  await create("secret", "backup_password", "secret");
  await create("secret", "cluster_password", "another");
  const schedule = "backup schedule manual --repository backup_url --password cluster_password";
  await world.admin.skep(`${schedule} --teams -d`.split(" "));
  const [store, eu] = [new Stack("store", true), new Stack("store_eu", true)];
  await world.createLogin("joan", store, FIRST_GRANTS);
  await world.createLogin("kim", store, FIRST_GRANTS);
  await world.createLogin("max", eu, FIRST_GRANTS);
  const first = [ADMIN, "joan", "max"];
  for (const [at, stack] of [world.stacks.get("ops"), store, eu].entries()) {
    const { name } = stack;
    for (const kind of ["secret", "config"]) {
      await create(kind, `${name}_key`, name, { [STACK_LABEL]: name });
      world.given.objects.set(`${kind}=${name}_key`, stack);
    }
    const [db, web] = ["db", "web"].map((key) => newSpec(name, key, first[at]));
    mount(db, declared(name, `${name}_data`, "/data"));
    if (stack.isTeam) Object.assign(db.Labels, BACKUP_LABELS);
    web.Labels["skep.http"] = `${HOSTS[at]}:80`;
    await deploy(new Turn(world, first[at], 0), [db, web], { stack });
  }
  await world.pause(3);
  for (const [who, { name }] of [
    ["joan", store],
    ["max", eu],
  ]) {
    await new Turn(world, who, 0).type(`skep volume backup -d ${name}_data`, () => "may");
  }
  await world.pause(2);
  if (world.disks.running.length !== 6 || world.cluster.programs.snapshots.length !== 2) {
    throw new Error(`the stacks have not started:\n${world.transcript.join("\n")}`);
  }
  world.transcript.length = 0;
  return world;
}

export async function play(steps: readonly Step[]): Promise<Played> {
  const world = await setUp();
  const { transcript, violations } = world;
  const acted: Step[] = [];
  let count = 0;
  try {
    for (const step of steps) {
      if (violations.length > 0) break;
      count++;
      const lines = transcript.length;
      await ACTIONS[step.action](new Turn(world, step.who, step.variant));
      if (transcript.slice(lines).every((line) => /# exit [1-3]:/.test(line))) continue;
      acted.push(step);
      await world.pause(step.seconds);
    }
    if (violations.length === 0) await world.pause(Math.max(...PAUSES));
  } catch (cause) {
    throw new Error(`${transcript.join("\n")}\n${commandFor(steps.slice(0, count))}`, { cause });
  } finally {
    world.cluster.stop();
  }
  return { violation: violations[0], steps: steps.slice(0, count), acted, world };
}

/** Returns a failure of the same kind from which no step can go. */
export async function shrink(failure: Played): Promise<Played> {
  let best = failure;
  const attempt = async (steps: readonly Step[]): Promise<void> => {
    const played = await play(steps);
    if (played.violation?.kind === failure.violation?.kind) best = played;
  };
  await attempt([...new Set([...failure.acted, ...failure.steps.slice(-1)])]);
  for (let size = Math.ceil(best.steps.length / 4); size > 0; size >>= 1) {
    for (let at = best.steps.length - size; at >= 0; at -= size) {
      if (at < best.steps.length) await attempt(best.steps.toSpliced(at, size));
    }
  }
  return best;
}

/** @param text like `root seal 7 3, joan plant 12 8`: who, the action, its variant, the pause */
export function parseSteps(text: string): readonly Step[] {
  const expect = (word: string, known: readonly string[]): string => {
    if (known.includes(word)) return word;
    throw new Error(`"${word}": expected one of ${[...new Set(known)].join(", ")}`);
  };
  return text.split(",").map((one) => {
    const [who = "", action = "", variant = 0, seconds = Math.max(...PAUSES)] = one
      .trim()
      .split(" ");
    return {
      who: expect(who, [ADMIN, ...LOGINS]),
      action: expect(action, Object.keys(ACTIONS)),
      variant: Number(variant),
      seconds: Number(seconds),
    };
  });
}

function commandFor(steps: readonly Step[]): string {
  const text = steps.map((step) => Object.values(step).join(" ")).join(", ");
  return `npm run scenario -- teams-model --play "${text}"`;
}

/** Returns undefined if nothing has failed. */
export function formatFailure({ violation, steps, world }: Played): string | undefined {
  if (violation === undefined) return undefined;
  const lines = world.transcript.map((line) => `  ${line}`);
  return [`${violation.kind}: ${violation.detail}`, ...lines, commandFor(steps)].join("\n");
}
