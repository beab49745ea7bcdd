/** Edits that are harmless or not, depending on what the tasks have written. */
import { sendsWholeStack } from "../project/clients.ts";
import { type ComposeMount, type ComposeService, isNamed } from "../project/compose-file.ts";
import type { Turn } from "../steps.ts";
import { ANSWERS, type Circumstance, type Editor } from "./editor.ts";
import { type File, numberedName } from "./file.ts";

type EditTurn = Turn & { readonly operator: Editor };

/** The `VOLUME` of web's image. */
const TMP = "/srv/tmp";
/** A node reports the first data in an anonymous volume or a plain folder within this time. */
const FIRST_REPORT_SECONDS = 2;

export const EDIT_ACTIONS = {
  write: async ({ operator, pick }) => {
    const tmp = { service: operator.file.at(-1), mount: { target: TMP } };
    const { service, mount } = pick([...mountsIn(operator.file), tmp]);
    operator.write(operator.containersOf(service.service), mount.target);
    if (!sendsWholeStack(operator.client)) await operator.sleep(FIRST_REPORT_SECONDS);
  },

  "add-mount": ({ operator, pick }) => {
    const name = fresh(operator, "extra");
    const service = pick(operator.file);
    const mounts = [...service.mounts, { source: name, target: `/${name}` }];
    return operator.edit(changed(operator.file, service, { mounts }));
  },
  "drop-mount": (turn) => editMount(turn, () => []),
  "other-source": (turn) =>
    editMount(turn, (mount) => [{ ...mount, source: fresh(turn.operator, mount.source) }]),
  "other-target": (turn) =>
    editMount(turn, (mount) => [{ ...mount, target: fresh(turn.operator, mount.target) }]),
  "read-only": (turn) =>
    editMount(turn, (mount) => isNamed(mount) && [{ ...mount, isReadOnly: !mount.isReadOnly }]),
  "rename-everywhere": (turn) =>
    editSource(turn, (mount) => [{ ...mount, source: fresh(turn.operator, mount.source) }]),
  "drop-everywhere": (turn) => editSource(turn, () => []),
  "roll-back": ({ operator }) =>
    operator.previous && operator.edit(operator.previous, { isRollback: true }),

  "rename-and-prune": ({ operator, pick }) => operator.edit(renamed(operator, pick(operator.file))),
  "rename-one-writer": ({ operator }) =>
    operator.renameWithoutPrune(renamed(operator, operator.file[0]), operator.file[0].service),
  "second-replica": ({ operator, pick }) => {
    const service = pick(operator.file);
    const labels = pick([{ "skep.volume": "shared" }, { "skep.volume": "shared" }, {}]);
    const next = changed(operator.file, service, { replicas: 2, labels });
    return operator.tryTwoReplicas(next, service.service);
  },

  "yes-flag": ({ operator }) => {
    operator.usesYesFlag = !operator.usesYesFlag;
    operator.note(
      `from now on, a yes is ${operator.usesYesFlag ? "--yes" : "the advised command"}`,
    );
  },
  answer: ({ operator, pick }) => {
    operator.answer = pick(ANSWERS);
    operator.note(`from now on, the answer to left data is: ${operator.answer}`);
  },
  "with-down": ({ operator }) => arrange(operator, "down"),
  "with-last-write": ({ operator }) => arrange(operator, "last-write"),
  "with-new-leader": ({ operator }) => arrange(operator, "new-leader"),
} satisfies Record<string, (turn: EditTurn) => unknown>;

function arrange(editor: Editor, circumstance: Circumstance): void {
  editor.circumstances.add(circumstance);
  editor.note(`the next edit comes with: ${circumstance}`);
}

/** Returns a name that no earlier edit has used. */
function fresh({ results }: Editor, name: string): string {
  return numberedName(name, results.length + 1);
}

function mountsIn(file: File): { service: ComposeService; mount: ComposeMount }[] {
  return file.flatMap((service) => service.mounts.map((mount) => ({ service, mount })));
}

function changed(file: File, service: ComposeService, change: Partial<ComposeService>): File {
  return file.with(file.indexOf(service), { ...service, ...change });
}

function renamed(editor: Editor, service: ComposeService): File {
  return changed(editor.file, service, { service: fresh(editor, service.service) });
}

/** Replaces one mount of one service, unless `replace` returns false. */
async function editMount(
  { operator, pick }: EditTurn,
  replace: (mount: ComposeMount) => ComposeMount[] | false,
): Promise<void> {
  const { service, mount } = pick(mountsIn(operator.file)) ?? {};
  const replacement = mount && replace(mount);
  if (!replacement) return;
  const mounts = service.mounts.flatMap((one) => (one === mount ? replacement : one));
  await operator.edit(changed(operator.file, service, { mounts }));
}

/** Replaces the mounts of one source in all services. */
async function editSource(
  { operator, pick }: EditTurn,
  replace: (mount: ComposeMount) => ComposeMount[],
): Promise<void> {
  const source = pick(mountsIn(operator.file))?.mount.source;
  if (source === undefined) return;
  const next = operator.file.map((service) => ({
    ...service,
    mounts: service.mounts.flatMap((mount) => (mount.source === source ? replace(mount) : mount)),
  }));
  await operator.edit(next);
}
