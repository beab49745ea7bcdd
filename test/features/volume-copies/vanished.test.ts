/** The engine's own socket deletes a volume whose service has no task that would notice. */
import { expect, test } from "vitest";
import { Operator, SERVICE } from "../volumes/data-model/operator.ts";

async function deletedAfter(line: string) {
  const operator = await Operator.start("plain");
  const { cluster } = operator;
  cluster.judgeProblems();
  expect((await operator.type(`skep ${line}`)).exitCode).toBe(0);
  await cluster.run(20);
  expect(cluster.problems.list().problems).toEqual([]);
  await cluster.during(cluster.host("b").machine.deleteByHand("data"));
  // These engines send no events, so the node's next list tells.
  await cluster.run(70);
  return { operator, problems: () => cluster.problems.list().problems };
}

test.for([`stop ${SERVICE}`, `service scale ${SERVICE}=0`])(
  "after skep %s, that is a problem until the operator gives the data up",
  async (line) => {
    const { operator, problems } = await deletedAfter(line);
    const problem = { severity: "critical", title: "The volume data is gone from host-b" };
    expect(problems()).toMatchObject([problem]);
    operator.cluster.failOver();
    await operator.sleep(20);
    expect(problems()).toMatchObject([problem]);
    await operator.type(/skep volume forget \w+/.exec(JSON.stringify(problems()))[0]);
    await operator.sleep(70);
    expect(problems()).toEqual([]);
  },
);

test("that is no problem if no service mounts the volume", async () => {
  expect((await deletedAfter(`service rm ${SERVICE}`)).problems()).toEqual([]);
});
