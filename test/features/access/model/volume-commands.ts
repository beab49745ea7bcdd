/** The commands of `skep volume`. */
import { EXTRACT_PATH } from "../../../../shared/features/volume-backups/extract.ts";
import { type Actions, request, type Turn } from "./turn.ts";
import { atMostOpen, open, type Verdict, type Verdicts, worst } from "./verdicts.ts";
import type { Command } from "./world.ts";

/** For a command that may move, replace or delete data. */
function onData(
  turn: Turn,
  name: string,
  line: string,
  verdict: Command["verdict"],
  more = () => {},
) {
  const onAccepted = (): void => {
    turn.world.noteMover(turn.who);
    if (turn.isAdmin) turn.world.given.vouchFor(name);
    more();
  };
  return turn.type(`skep volume ${line}`, verdict, { onAccepted });
}

const ofReplacing = (name: string) => (verdicts: Verdicts) =>
  worst(verdicts.ofVolumeAndItsTasks(name), verdicts.ofWriting(name));

export const VOLUME_ACTIONS = {
  move: (turn) => {
    const name = turn.volume();
    const line = `move ${turn.pick(["-d", "-d", "--dry-run"])} ${name} ${turn.host().name}`;
    return onData(turn, name, line, (verdicts) => verdicts.ofVolumeAndItsTasks(name));
  },
  cancel: async (turn) => {
    const name = turn.volume();
    await onData(turn, name, `move -d ${name} ${turn.host().name}`, open);
    await turn.world.pause(turn.pick([0.5, 1.5, 2.5]));
    return onData(turn, name, `move --cancel ${name}`, (all) => all.ofVolumeAndItsTasks(name));
  },
  use: async (turn) => {
    const name = turn.volume();
    const { machine, name: node } = turn.host();
    // The list has the nodes look for their copies.
    await turn.type("skep volume ls", () => "may");
    // An admin's command is accepted without a copy too, and fails later.
    const hasCopy = [...machine.engineVolumes.keys()].some((one) => one.split(".old.")[0] === name);
    return onData(turn, name, `use -d ${name} ${node}`, (verdicts) =>
      worst(ofReplacing(name)(verdicts), hasCopy ? "may" : "open"),
    );
  },
  discard: async (turn) => {
    const name = turn.volume();
    const { stdout } = await turn.world.admin.skep(["volume", "ls", "--json"]);
    const copy = turn.pick(JSON.parse(stdout).find(({ Name }) => Name === name)?.Copies ?? []);
    const line = `discard ${name}${copy?.ID && turn.chance(0.7) ? ` --copy ${copy.ID}` : ""}`;
    return onData(turn, name, line, (verdicts) => verdicts.ofVolume(name));
  },
  "volume-rm": (turn) => {
    const name = turn.volume();
    const line = `rm ${name}${turn.pick(["", ` --node ${turn.host().name}`])}`;
    return onData(turn, name, line, (verdicts) => verdicts.ofVolume(name));
  },
  forget: (turn) => {
    const name = turn.volume();
    return onData(turn, name, `forget ${name}`, (verdicts) =>
      worst(verdicts.ofVolume(name), atMostOpen(ofReplacing(name)(verdicts))),
    );
  },
  backup: (turn) => {
    const name = turn.volume();
    const verb = turn.pick([...Array(3).fill("backup -d"), "backup --accept-stop", "snapshots"]);
    return turn.type(`skep volume ${verb} ${name}`, (all) => all.ofVolumeAndItsTasks(name));
  },
  restore: (turn) => {
    const { volumes } = turn.world.given;
    const name = turn.volume();
    const from = turn.chance(0.35) ? turn.volume() : undefined;
    const options = [
      from && `--from ${from}`,
      turn.chance(0.5) && `--node ${turn.host().name}`,
      turn.chance(0.3) && "--repository backup_url --password backup_password",
    ];
    const line = ["restore -d", name, ...options].filter(Boolean).join(" ");
    const verdict = (verdicts: Verdicts): Verdict =>
      worst(ofReplacing(name)(verdicts), from ? verdicts.ofVolumeAndItsTasks(from) : "may");
    return onData(turn, name, line, verdict, () => {
      if (!turn.isAdmin && !turn.world.given.mayUse(turn.stack, from ?? name, false)) return;
      for (const mark of volumes.get(from)?.marks ?? []) volumes.get(name)?.marks.add(mark);
    });
  },
  /** No node streams a file here, so the request counts as accepted unless it is denied. */
  extract: (turn) => {
    const { world } = turn;
    const name = turn.volume();
    const id = world.cluster.programs.snapshots.at(-1)?.snapshot.id;
    if (id === undefined) return;
    const { send } = request("GET", `${EXTRACT_PATH}?name=${name}&id=${id}&path=.`);
    return turn.type(`skep volume extract ${name} .`, (all) => all.ofVolumeAndItsTasks(name), {
      send: async (terminal) => ({ ...(await send(terminal)), exitCode: Number(world.isDenied) }),
    });
  },
} satisfies Actions;
