/** Checks that code decides by tags, so that rewording a message changes nothing else. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { messageSearches } from "./lib/message-searches.ts";
import { projectFiles } from "./lib/project-files.ts";

/** Turns what a release has stored into values. */
const MIGRATION = "shared/domain/migration/";
/** A file that imports one of the migration's readers of sentences searches them too. */
const IMPORTS_READER = /from "[^"]*\/migration\/[\w-]+-texts\.ts"/;

/** The files that get nothing but Skep's words, and why. Don't add one: send a tag with the words. */
const ONLY_WORDS: Readonly<Record<string, readonly string[]>> = {
  "a warning of Docker's API has no place for a tag, and its start only chooses how it is shown": [
    "shared/domain/api/next-runs.ts",
  ],
  "they hide other stacks' names in the error that an update or the live state quotes as text": [
    "manager/features/access/reads/own-reasons.ts",
    "manager/features/problems/services/quoted-others.ts",
  ],
  "they take commands and output out of an error, which is stored as one text": [
    "manager/features/access/reads/quoted-commands.ts",
    "manager/checks/command-error.ts",
  ],
  "it shortens the advice in a task's error, which the reason does not hold": [
    "shared/domain/task-reasons/last-resorts.ts",
  ],
};

/** The files that search texts of others, by whose these are. */
const OTHERS: Readonly<Record<string, readonly string[]>> = {
  "a container engine": [
    "agent/engine-proxy/adapters/image-calls.ts",
    "agent/images/repair/repair-images-driver.ts",
    "agent/runtime/docker/log-options-driver.ts",
    "agent/runtime/docker/rejection.ts",
    "agent/runtime/docker/start-probe-driver.ts",
    "agent/runtime/docker/task-containers-driver.ts",
    "agent/runtime/pause/freeze-driver.ts",
    "shared/domain/task-reasons/engine-error.ts",
    "shared/domain/volumes/mount-failure.ts",
    "shared/features/logs/engine-errors.ts",
  ],
  "Docker's Swarm, whose words Skep uses too": [
    "cli/api/api-verdict.ts",
    "cli/features/logs/incomplete-log.ts",
    "shared/domain/api/docker-refusals.ts",
    "shared/domain/api/rpc-prefix.ts",
  ],
  "a registry": [
    "shared/domain/images/registry-refusals.ts",
    "manager/features/problems/services/start-errors.ts",
  ],
  "Compose and the docker CLI": ["cli/project/quoted-input.ts"],
  "Go's runtime, in Compose": ["cli/project/compose-bounds-driver.ts"],
  find: ["agent/paths/empty-folder-driver.ts"],
  rsync: ["agent/features/volume-moves/rsync/rsync-command.ts"],
  restic: ["agent/features/volume-backups/restic-output.ts"],
  "nft, iptables, ip and bridge": [
    "agent/features/problems/engine-check/rules-driver.ts",
    "agent/features/sites/firewall.ts",
    "agent/features/sites/prerouting.ts",
    "agent/network/kernel/commands/commands-driver.ts",
    "agent/network/kernel/connections/plan-renewal.ts",
    "agent/network/kernel/overlay/guard-driver.ts",
    "agent/network/kernel/overlay/plan-filter.ts",
    "agent/network/support/nft-refusal.ts",
    "agent/network/support/plan-trial.ts",
  ],
  "HAProxy and keepalived": [
    "agent/features/sites/floating/health-loop.ts",
    "agent/features/sites/floating/keepalived-driver.ts",
    "agent/features/sites/haproxy/program-driver.ts",
    "agent/features/sites/launcher-driver.ts",
  ],
  "a certificate authority": [
    "manager/features/sites/certificates/acme/schedule.ts",
    "manager/features/sites/certificates/adapters/acme-authority.ts",
  ],
  ssh: [
    "agent/features/backup-places/test-driver.ts",
    "cli/features/setup/machines/login-failures.ts",
  ],
  Redis: ["manager/telemetry/adapters/redis-link.ts", "manager/telemetry/redis-write.ts"],
  "a user's template": ["manager/store/volume-patterns.ts"],
  "the name of a column, a command, a context, a field, a caller or a service, which is no sentence":
    [
      "cli/base/colour.ts",
      "cli/connection/docker-context.ts",
      "cli/program/addressed.ts",
      "shared/domain/api/api-caller.ts",
      "web/views/service/service-table.tsx",
      "web/views/timeline/changes.ts",
    ],
  "Node.js": ["manager/raft/peers/adapters/peer-stream.ts"],
  "a PEM file": [
    "manager/features/sites/certificates/pem-bundle.ts",
    "shared/features/volume-backups/repository.ts",
    "shared/node/pki.ts",
    "shared/node/ssh-keys.ts",
  ],
};

test("outside the migration, no source compares or searches a message of Skep's own", () => {
  const root = fileURLToPath(new URL("..", import.meta.url));
  const sources = projectFiles(root)
    .filter((file) => /^(agent|cli|manager|shared|web)\/.*\.tsx?$/.test(file))
    .filter((file) => !/\.test\.ts$|\/testing[./]|\/gen\//.test(file))
    .filter((file) => !file.startsWith(MIGRATION))
    .map((file) => [file, readFileSync(join(root, file), "utf8")] as const);
  const imports = sources
    .filter(([, text]) => IMPORTS_READER.test(text))
    .map(([file]) => ({ file, line: 1, ownPhrase: "with a reader of the migration" }));
  const searches = [...messageSearches(new Map(sources)), ...imports];
  const own = Object.values(ONLY_WORDS).flat();
  const excused = [...Object.values(OTHERS).flat(), ...own];
  const wrong = searches
    .filter(({ file, isBuilt }) => !(isBuilt ? own : excused).includes(file))
    .map(({ file, line, ownPhrase }) => `${file}:${line} searches ${ownPhrase ?? "a message"}`);
  expect(wrong).toEqual([]);
  expect(excused.filter((file) => !searches.some((one) => one.file === file))).toEqual([]);
}, 120_000);

describe("the check", () => {
  const WRITER = [
    'export const PULLING = "pulling image";',
    "export const words = (id) => `waits for the end of $" + "{id}`;",
    'export type State = "not local";',
    'export const state = "not local";',
  ].join("\n");
  const searchesIn = (code: string) =>
    messageSearches(new Map(Object.entries({ "writer.ts": WRITER, "reader.ts": code })));

  test.each([
    'text.startsWith("waits for the end")',
    "/^waits for the end of (\\w+)$/.exec(text)",
    'const RULES = [[/the end of/, "wait"]]',
    'new RegExp("^waits for")',
    'import { PULLING } from "./writer.ts"; text.includes(PULLING)',
    'import { PULLING } from "./writer.ts"; text === PULLING',
    'const TEXTS = { pull: "pulling image" } as const; text.endsWith(TEXTS[kind])',
    'switch (text) { case "pulling image": }',
    'text.replace("waits for", "")',
    '(task.status.err ?? "").includes("constraints")',
    "patterns.some((one) => one.test(messageOf(error)))",
    'wait.detail.includes("container")',
    "const removed = removedError(); words === removed.message",
    "words !== removedError().message",
  ])("finds %s", (code) => {
    expect(searchesIn(code)).toHaveLength(1);
  });

  test.each([
    'stderr.includes("wrong password")',
    'state === "not local"',
    'message === ""',
    "error.message !== lastMessage",
    'message.split("\\n")',
  ])("allows %s", (code) => {
    expect(searchesIn(code)).toEqual([]);
  });
});
