/** What only an admin does, or root at a node's engine. */
import type { Terminal } from "../../volumes/data-model/terminal.ts";
import { type Login, Stack } from "./given.ts";
import { ADMIN, HOSTS, STACK_LABEL, TEAM_FOLDER, TEAM_STACKS } from "./specs.ts";
import type { Actions } from "./turn.ts";
import { open } from "./verdicts.ts";

export const FIRST_GRANTS = ["host=*.corp.example", "backup=backup_url", "backup=backup_password"];

function commandFor(holder: Login | Stack): string {
  return `skep access ${holder instanceof Stack ? "grant" : "update"} ${holder.name}`;
}

export const ADMIN_ACTIONS = {
  grant: (turn) => {
    const login = turn.pick([...turn.world.logins.values()]);
    const volume = `volume=${turn.volume(turn.anyStack())}`;
    const others = [`host=${turn.pick(HOSTS)}`, `path=${TEAM_FOLDER}`, "port=8080"];
    const grant = turn.pick([volume, volume, `${volume}:ro`, turn.pick(others)]);
    const holder = turn.pick([login, login, login.stack]);
    const onAccepted = (): void => {
      for (const grants of [holder.grants, login.stack.everGranted]) grants.add(grant);
    };
    const line = `${commandFor(holder)} --${grant.replace("=", " ")}`;
    return turn.type(line, open, { onAccepted });
  },
  revoke: (turn) => {
    const login = turn.pick([...turn.world.logins.values()]);
    const holder = turn.pick([login, login, login.stack]);
    const grant = turn.pick([...holder.grants].filter((one) => !one.startsWith("backup=")));
    if (grant === undefined) return;
    const line = `${commandFor(holder)} --${grant.replace("=", "-rm ")}`;
    return turn.type(line, open, { onAccepted: () => holder.grants.delete(grant) });
  },
  "hand-over": async (turn) => {
    const { given } = turn.world;
    const stack = turn.anyStack(TEAM_STACKS);
    const name =
      (turn.chance(0.5) && turn.pick(given.byHand)?.volume) || turn.volume(turn.anyStack());
    const path = `/skep/v1/stacks/${stack.name}/hand-over`;
    const handOver = async ({ api }: Terminal): Promise<void> => {
      const { Given } = await api.call(path, { method: "POST", body: { Volumes: [name] } });
      given.handOver(name, stack);
      // The command also gives what only the stack's services mount, and says so.
      for (const { Name } of Given.filter(({ Kind }) => Kind === "volume")) {
        for (const slot of ["1", "2"]) given.handOver(Name.replace("#", slot), stack);
      }
    };
    return turn.type(`skep access hand-over ${stack.name} --volume ${name}`, open, {
      send: (terminal) => terminal.run(() => handOver(terminal)),
    });
  },
  drain: async (turn) => {
    const { name } = turn.pick(turn.world.cluster.hosts.slice(1));
    await turn.type(`skep node update --availability drain ${name}`, open);
    await turn.world.pause(6);
    await turn.type(`skep node update --availability active ${name}`, open);
  },
  /** Compose or an earlier cluster has left a volume whose name a team could choose. */
  "by-hand": (turn) => {
    const [host, stack] = [turn.host(), turn.anyStack(TEAM_STACKS)];
    const name = `${stack.name}_${turn.pick(["data", "files", "files", "staging_data"])}`;
    const labels = turn.pick([
      {},
      { "skep.created-for": "x".repeat(25), [STACK_LABEL]: stack.name },
    ]);
    if (!turn.world.disks.makeByHand(host, name, labels)) return;
    turn.world.transcript.push(
      `${host.name}$ docker volume create ${name}   # ${JSON.stringify(labels)}`,
    );
  },
  lose: async (turn) => {
    const name = turn.volume(turn.anyStack(TEAM_STACKS));
    const host = turn.pick(
      turn.world.cluster.hosts.filter(({ machine }) => machine.folderOf(name)),
    );
    if (host === undefined) return;
    turn.world.transcript.push(`${host.name}$ docker rm -f … && docker volume rm ${name}`);
    await turn.world.disks.destroy(host, name);
  },
  election: ({ world }) => {
    world.transcript.push("# a new leader begins");
    world.cluster.failOver();
  },
  /** The second team leaves, and another one gets a stack of the same name. */
  succeed: async ({ world }) => {
    const { stack } = world.logins.get("max");
    for (const line of [`skep stack rm ${stack.name}`, "skep access rm max"]) {
      await world.attempt(ADMIN, { line, stack, verdict: open });
    }
    await world.pause(4);
    const isLeft = async (kind: string): Promise<boolean> =>
      (await world.admin.api.call(`/${kind}s`)).some(
        (one) => (one.Spec ?? one).Labels?.[STACK_LABEL] === stack.name,
      );
    const left = await Promise.all(["service", "secret", "config", "network"].map(isLeft));
    const next = left.includes(true) ? stack : new Stack(stack.name, true);
    await world.createLogin("max", next, FIRST_GRANTS);
  },
} satisfies Actions;
