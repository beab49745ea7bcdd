/** Uses `skep volume move` and `skep.volume=follow` as a person would, on any two runtimes. */
import assert from "node:assert/strict";
import { mkdirSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { messageOf } from "../../../shared/util/errors.ts";
import { describeTree, shell } from "../../conformance/volumes/node-pair.ts";
import type { EngineName } from "../../lib/hosts/engines.ts";
import { startHosts } from "../../lib/hosts.ts";
import { pattern, refuse } from "../../lib/options.ts";
import { Keepers } from "./keepers.ts";

const ODD_FILES = `mkdir odd; cd odd
  mkdir -p a/b closed; echo one >a/b/one; ln a/b/one two; echo x >closed/x; chmod 0 closed
  ln -s /etc/passwd absolute; ln -s ../../.. up; chown -h 7:8 up; mkfifo pipe
  echo s >setuid; chown 1234:5678 setuid; chmod 6751 setuid
  setfattr -n user.note -v hello two; setfacl -m u:4321:r two; setfacl -d -m g:99:rwx a
  truncate -s 100M holes; echo middle | dd of=holes bs=1M seek=50 conv=notrunc status=none
  echo x >$'new\\nline'; echo x >$'\\xff\\xfe'; echo x >./--delete
  chmod 2751 ..`;

const TRIALS: Readonly<Record<string, (keepers: Keepers) => Promise<void>>> = {
  async "a dry run names the size and the services, and stops nothing"(keepers) {
    const { stdout } = await keepers.keepsTasks(() => keepers.move("--dry-run").ended);
    assert.match(stdout, /^Would move volumes data, more \(.*iB\) .* a stop of one, two\./);
  },

  async "all files arrive as they were, there and back"(keepers) {
    // The Debian of `docker-20` has no tools for attributes.
    const { enter } = keepers.worker;
    shell(keepers.folder(), ODD_FILES, enter);
    // A process task runs as the owner of its volume.
    if (!keepers.isProcess) shell(keepers.folder(), "chown 999:998 .");
    const look = (): unknown => {
      const folder = keepers.folder();
      const { uid, gid, mode } = statSync(folder);
      assert.ok(statSync(join(folder, "odd/holes")).blocks < 1_000, "the holes are filled");
      return [uid, gid, mode, describeTree(join(folder, "odd"), enter)];
    };
    const before = look();
    for (const _ of ["there", "back"]) {
      const { stdout } = await keepers.arrives(() => keepers.move().ended);
      assert.match(stdout, /^Moved .* one, two ran again after/);
      assert.deepEqual(look(), before);
    }
    rmSync(join(keepers.folder(), "odd"), { recursive: true });
    const copies = (await keepers.report()).OldCopies ?? [];
    assert.equal(copies.length, 2);
    for (const name of ["data", "more"]) await keepers.manager.skepOk("volume", "discard", name);
    await keepers.lacks(keepers.other, /\.old\./);
    await keepers.lacks(keepers.home, /\.old\./);
  },

  async "zeros that replace a file's end during the stop arrive"(keepers) {
    const sum = (): string => shell(keepers.folder(), "md5sum sparse");
    shell(keepers.folder(), "truncate -s 1M sparse; head -c 1M /dev/urandom >>sparse");
    for (const at of [250, 200]) {
      const before = await keepers.arrives(async () => {
        const move = await keepers.moveUntil("stop");
        const zeros = `if=/dev/zero bs=8K seek=${at} count=${256 - at}`;
        shell(keepers.folder(), `dd ${zeros} of=sparse conv=notrunc status=none`);
        const written = sum();
        keepers.release("stop");
        await move.ended;
        return written;
      });
      assert.equal(sum(), before);
    }
  },

  async "Ctrl-C during the stop leaves the tasks where they were"(keepers) {
    await keepers.returns(async () => {
      const move = await keepers.moveUntil("stop");
      move.interrupt();
      const { code, stderr } = await move.ended;
      keepers.release("stop");
      assert.match(`${code} ${stderr}`, /^130 .*cancelled; the home is still/s);
    });
  },

  async "Ctrl-C after the home has changed only detaches"(keepers) {
    await keepers.arrives(async () => {
      const { other } = keepers;
      const move = await keepers.moveUntil("start");
      move.interrupt();
      const { code, stderr } = await move.ended;
      keepers.release("start", other);
      assert.match(`${code} ${stderr}`, /^130 .*too late to cancel.*the move continues/s);
    });
  },

  async "somebody else's volume of that name stays as it is"(keepers) {
    const { other } = keepers;
    const theirs = await keepers.createForeign(other);
    shell(theirs, "echo theirs >file");
    const { stderr } = await keepers.keepsTasks(() => keepers.move().ended);
    assert.equal(shell(theirs, "ls; cat file"), "file\ntheirs\n");
    await keepers.removeForeign(other);
    assert.match(stderr, /has another volume named data/);
  },

  async "a node without rsync is named before anything stops"(keepers) {
    for (const host of [keepers.home, keepers.other]) {
      const path = host.file("/usr/bin/rsync");
      renameSync(path, `${path}.away`);
      const { stderr } = await keepers.keepsTasks(() => keepers.move().ended);
      renameSync(`${path}.away`, path);
      assert.match(stderr, new RegExp(`${host.name}: a move needs rsync`));
    }
  },

  async "a disk that is too small, or that fills in the last pass, loses nothing"(keepers) {
    const { other } = keepers;
    const [disk, large] = [keepers.volumesFolder(other), join(keepers.folder(), "large")];
    const fill = (): string => shell(dirname(large), "head -c 20M /dev/urandom >large");
    mkdirSync(disk, { recursive: true });
    await other.runOk("mount", "-t", "tmpfs", "-o", "size=10m", "small", disk);
    try {
      fill();
      const { stderr } = await keepers.keepsTasks(() => keepers.move().ended);
      assert.match(stderr, /too little disk space/);
      rmSync(large);
      await keepers.returns(async () => {
        const move = await keepers.moveUntil("stop");
        fill();
        keepers.release("stop");
        assert.match((await move.ended).stderr, /its disk is full.*are untouched/);
      });
      assert.equal(statSync(large).size, 20 << 20);
    } finally {
      rmSync(large, { force: true });
      await other.runOk("umount", "--lazy", disk);
    }
  },

  async "a drain, a constraint and a rebalance move a volume that follows"(keepers) {
    const { manager } = keepers;
    const update = (...flags: string[]): Promise<string> =>
      manager.skepOk("service", "update", "--detach", ...flags, "one");
    await update("--label-add=skep.volume=follow");
    const { home } = keepers;
    const { name } = home;
    const drain = ["docker", "node", "update", "--availability=drain", name];
    const plan = await keepers.keepsTasks(() => manager.skepOk("plan", ...drain));
    assert.match(plan, /Volume data moves from host-\d to host-\d \([\d.]+ .iB\)/);
    await keepers.arrives(() => keepers.setAvailability(home, "drain"));
    await keepers.setAvailability(home, "active");
    await keepers.arrives(() => update(`--constraint-add=node.hostname==${name}`));
    await update(`--constraint-rm=node.hostname==${name}`);
    await keepers.crowd();
    await keepers.arrives(() => manager.skepOk("rebalance", "one"));
    await manager.skepOk("service", "rm", "crowd");
    await update("--label-rm=skep.volume");
  },

  async "a target that loses its power leaves the tasks where they were"(keepers) {
    if (keepers.home === keepers.worker) await keepers.arrives(() => keepers.move().ended);
    const { other } = keepers;
    await keepers.returns(async () => {
      const move = await keepers.moveUntil("stop");
      other.powerOff();
      keepers.release("stop");
      const { stderr } = await move.ended;
      await keepers.tasksWrite();
      await other.powerOn();
      assert.match(stderr, new RegExp(`${other.name} is down.*are untouched`));
    });
  },
};

/** Refuses a pattern that chooses no trial, because a run of none would pass. */
export function trialsPattern(text: string, name: string): RegExp {
  const only = pattern(text, name);
  if (Object.keys(TRIALS).some((one) => only.test(one))) return only;
  return refuse(name, text, "a pattern that matches a trial's name");
}

/** Returns the trials that have failed. The first host manages, and both run tasks. */
export async function runTrials(
  engines: readonly EngineName[],
  only: RegExp,
  note: (what: string) => void,
): Promise<readonly string[]> {
  const hosts = await startHosts({ count: 2, engine: engines });
  const failed: string[] = [];
  try {
    const keepers = new Keepers(hosts, engines.includes("none"), note);
    await keepers.deploy();
    for (const [name, run] of Object.entries(TRIALS).filter(([one]) => only.test(one))) {
      note(name);
      await run(keepers).catch((error: unknown) => {
        failed.push(name);
        note(`FAILED: ${messageOf(error)}\n${hosts.words()}`);
      });
    }
    return failed;
  } finally {
    hosts.stop();
  }
}
