/** A service that is pinned to its volume's home, and is to be pinned to another node. */
import { expect, test } from "vitest";
import { Operator, SERVICE } from "../volumes/data-model/operator.ts";

test("the commands in the refusal move the data, and then the change passes", async () => {
  const operator = await Operator.start("plain");
  const update = (flags: string) => operator.type(`skep service update -d ${flags} ${SERVICE}`);
  await update("--constraint-add node.hostname==host-b");
  const toC = "--constraint-add node.hostname==host-c";
  const { text } = await update(`--constraint-rm node.hostname==host-b ${toC}`);
  const [, ...commands] = /run `([^`]+)` and then `([^`]+)`/.exec(text);
  for (const line of commands) expect(await operator.type(line)).toMatchObject({ exitCode: 0 });
  expect(await update(toC)).toMatchObject({ exitCode: 0 });
  await operator.sleep(15);
  const { nodeId, machine } = operator.cluster.host("c");
  expect([operator.cluster.homes()["data"], machine.running]).toEqual([nodeId, [SERVICE]]);
});
