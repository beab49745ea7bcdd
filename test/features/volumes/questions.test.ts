/** What a person at a terminal is asked before data are left behind or deleted. */
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { programFor } from "../../../cli/program/program.ts";
import { person } from "../../lib/person.ts";
import { Operator, SERVICE } from "./data-model/operator.ts";

async function played(...lines: string[]) {
  const operator = await Operator.start("plain");
  for (const line of lines) {
    const { exitCode, text } = await operator.type(`skep ${line}`);
    expect(exitCode, text).toBe(0);
    await operator.sleep(10);
  }
  return operator;
}

/** Returns the exit code, and the rules of each question. */
async function answering({ terminal }: Operator, line: string, ...answers: string[]) {
  const { context, questions } = person(...answers);
  const { exitCode } = await terminal.run((given) =>
    programFor({ ...given, ...context }).parseAsync(line.split(" "), { from: "user" }),
  );
  return [exitCode, ...questions.map((texts) => texts.map((text) => text.split(" ").at(-1)))];
}

test("one question shows both an emptied password and the data that would stay behind", async () => {
  const operator = await played(`service update -d --env-add DB_PASSWORD=a ${SERVICE}`);
  const line = `service update -d --env-add DB_PASSWORD= --mount-rm /v0 ${SERVICE}`;
  const both = ["emptied-credential", "left-data"];
  expect(await answering(operator, line, "n")).toEqual([1, both]);
  expect(await answering(operator, line, "y")).toEqual([0, both]);
});

test("scaling several services asks once, before the first changes", async () => {
  const create = (name: string) =>
    `service create -d --name ${name} --mount type=volume,dst=/cache app`;
  const operator = await played(create("one"), create("two"));
  const { terminal, cluster } = operator;
  // A plan and its socket take real time.
  terminal.skepd = {
    call: (path, options) => cluster.holdClock(terminal.callManager(path, options)),
  };
  terminal.api.forward = async (url, { method, body }) => {
    const sent = { method, body: body.length > 0 ? JSON.parse(body) : undefined };
    const answer = Readable.from([JSON.stringify(await terminal.api.call(url, sent))]);
    return Object.assign(answer, {
      headers: { "content-type": "application/json" },
      statusCode: 200,
    });
  };
  const before = operator.cluster.store.view((tx) => tx.by("service", "name", "one")[0].spec);
  expect(await answering(operator, "service scale -d one=2 two=2", "n")).toEqual([
    1,
    ["split-data", "split-data"],
  ]);
  expect(operator.cluster.store.view((tx) => tx.by("service", "name", "one")[0].spec)).toBe(before);
});

test("the question of `volume rm` has the leader's finding, and its yes passes that", async () => {
  const operator = await played("stack rm shop");
  expect(await answering(operator, "volume rm data", "y")).toEqual([0, ["only-copy"]]);
});

test("`volume discard` asks once about a copy that it lists as the only one", async () => {
  const operator = await played("volume move data host-c", "volume use data host-b");
  expect(await answering(operator, "volume discard data", "y")).toEqual([0, []]);
});

test("`volume discard` asks again if it has listed an only copy as a spare one", async () => {
  const operator = await played("volume move data host-c", "volume use data host-b");
  const { terminal } = operator;
  terminal.skepd = {
    call: async (path, options) =>
      JSON.parse(JSON.stringify(await terminal.callManager(path, options)), (key, value) =>
        key === "IsUnique" ? false : value,
      ),
  };
  expect(await answering(operator, "volume discard data", "y", "n")).toEqual([
    1,
    [],
    ["only-copy"],
  ]);
});

test("`down --volumes` deletes the volumes that its one question has listed", async () => {
  const label = "com.docker.stack.namespace=blog";
  const mount = `src=blog_data,dst=/data,volume-label=${label}`;
  const operator = await played(
    `service create -d --name blog_db --label ${label} --mount ${mount} app`,
  );
  const volumes = () =>
    operator.cluster.hosts.flatMap(({ machine }) => [...machine.engineVolumes.keys()]);
  expect(volumes()).toContain("blog_data");
  expect(await answering(operator, "down --volumes -p blog", "y")).toEqual([0, []]);
  expect(volumes()).toEqual(["data"]);
});
