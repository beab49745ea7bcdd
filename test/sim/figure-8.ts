/**
 * Forces the schedule of the Raft paper's figure 8, which random faults miss in thousands of runs:
 *
 * - (a) A leader's last entries reach one other manager.
 * - (b) Another is elected without them, and writes an entry that reaches none.
 * - (c) The first returns and replicates its old entries.
 * - (d) It crashes at its first commit. The other must not overwrite that.
 */
import type { ManagerHost, Managers } from "./managers.ts";
import type { Network } from "./network.ts";
import type { World } from "./world.ts";

interface Stage {
  readonly world: World;
  readonly network: Network;
  readonly managers: Managers;
}

/** Ends the schedule at any step. */
const LONGEST_MS = 6_000;

export function figure8(stage: Stage): void {
  const { world, managers } = stage;
  const first = managers.leader;
  const partner = world.pick(managers.hosts.filter((host) => host !== first));
  if (managers.hosts.length < 5 || first === undefined || partner === undefined) return;
  const old = [first, partner];
  const rest = managers.hosts.filter((host) => !old.includes(host));
  world.note(`figure 8: ${first.name} and ${partner.name} go on alone`);
  const mend = part(stage, old, rest);
  world.after(world.between(60, 400), () => {
    for (const host of old) host.crash(LONGEST_MS);
    managers.onNextElected((usurper) => {
      if (rest.includes(usurper)) overthrow(stage, { old, usurper, mend });
    });
  });
}

interface Act {
  readonly old: readonly ManagerHost[];
  readonly usurper: ManagerHost;
  readonly mend: () => void;
}

/** Cuts the new leader off, so that only it has its first entry. */
function overthrow(stage: Stage, { old, usurper, mend }: Act): void {
  const { world, managers } = stage;
  world.note(`figure 8: ${usurper.name} writes entries that reach no peer`);
  const others = managers.hosts.filter((host) => host !== usurper);
  const mendUsurper = part(stage, [usurper], others);
  world.after(world.between(30, 100), () => {
    usurper.crash(LONGEST_MS);
    mend();
    mendUsurper();
    managers.onNextElected((returned) => {
      if (old.includes(returned)) comeback(stage, { old, usurper, mend }, returned);
    });
    for (const host of old) host.start();
  });
}

function comeback(stage: Stage, { old, usurper }: Act, returned: ManagerHost): void {
  const { world, managers } = stage;
  world.note(`figure 8: ${returned.name} is back`);
  managers.onNextCommitted(returned, () => {
    world.note(`figure 8: ${returned.name} has committed`);
    const rest = managers.hosts.filter((host) => !old.includes(host));
    part(stage, old, rest);
    // Time to apply and answer.
    world.after(world.between(1, 20), () => {
      for (const host of old) host.crash(LONGEST_MS / 2);
      usurper.start();
    });
  });
}

/** Returns the function that ends the cut; LONGEST_MS does too. */
function part(
  { world, network }: Stage,
  side: readonly ManagerHost[],
  others: readonly ManagerHost[],
): () => void {
  const links = side.flatMap(({ name: a }) =>
    others.flatMap(({ name: b }) => [`${a}>${b}`, `${b}>${a}`]),
  );
  let mend: (() => void) | undefined = network.cut(links);
  const once = (): void => {
    mend?.();
    mend = undefined;
  };
  world.after(LONGEST_MS, once);
  return once;
}
