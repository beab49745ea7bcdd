/** The routes about volumes and backups list the commands that their texts advise. */
import { expect, onTestFinished, test } from "vitest";
import { COMMANDS_HEADER } from "../../../shared/domain/api/listed-commands.ts";
import { gatewayForTest, NODE_ID } from "../../gateway/testing/gateway.ts";
import { type Answer, listen } from "../../gateway/testing/http-client.ts";
import { newMeta } from "../../store/new-meta.ts";
import { RECORD_ID } from "../cluster-backups/record.ts";

const SCHEDULE = "/skep/v1/backup/schedule";
const Secrets = { repository: "url", password: "password" };
const error = "To back that up instead, run `skep volume forget data`";
const outcome = { runId: "r", endedMs: 1, failures: 1, error };

const commandsOf = ({ headers }: Answer): string[] =>
  JSON.parse(String(headers[COMMANDS_HEADER])).map(({ command }) => command);

async function start() {
  const { listener, store } = await gatewayForTest();
  const { ask, close } = await listen(listener);
  onTestFinished(close);
  return { ask, store };
}

test("lists the commands of a volume's stored texts", async () => {
  const { ask, store } = await start();
  const home = { id: "data", hostname: "a", engine: "", used: true, identity: "x" };
  const staysBecause = "To try again: `skep volume move data NODE`";
  await store.update((tx) => {
    tx.create("volumeHome", { ...home, meta: newMeta(), nodeId: NODE_ID, staysBecause });
    tx.create("volumeBackup", { id: "data", meta: newMeta(), schedule: "", sinceMs: 1, outcome });
  });
  const listed = await ask("GET", "/skep/v1/volumes");
  expect(commandsOf(listed)).toEqual(["skep volume move", "skep volume forget"]);
  const followed = await ask("GET", "/skep/v1/volumes/backup?name=data&run=r");
  expect(commandsOf(followed)).toEqual(["skep volume forget"]);
});

test("lists the commands of the refusals and the stored errors of the cluster's backups", async () => {
  const { ask, store } = await start();
  expect(commandsOf(await ask("GET", SCHEDULE))).toHaveLength(3);
  const set = () => ask("POST", SCHEDULE, { Schedule: "manual", Secrets });
  expect(commandsOf(await set())).toEqual(["docker secret create"]);
  for (const Name of Object.values(Secrets))
    await ask("POST", "/secrets/create", { Name, Data: btoa("/backups") });
  expect((await set()).status).toBe(200);
  await store.update((tx) => {
    tx.update("clusterBackup", { ...tx.get("clusterBackup", RECORD_ID), outcome });
  });
  for (const path of [SCHEDULE, "/skep/v1/backup/run?run=r"])
    expect(commandsOf(await ask("GET", path))).toEqual(["skep volume forget"]);
});
