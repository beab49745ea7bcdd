/** A database's node is dead. There are a backup, and an older copy that a move has left. */
import { Operator } from "./operator.ts";

/** The volume `data` has its home on host-c, and its old copy on host-b. */
export async function loseDatabase(): Promise<Operator> {
  const operator = await Operator.start("plain");
  operator.cluster.judgeProblems();
  await operator.sleep(12);
  for (const line of ["skep volume move data host-c", "skep volume backup data"]) {
    const { exitCode, text } = await operator.type(line);
    if (exitCode !== 0) throw new Error(`${line}: ${text}`);
    await operator.sleep(3);
  }
  await operator.cluster.host("c").powerOff();
  await operator.sleep(60);
  return operator;
}
