/** Takes the ways out that give up data from the advice in a task's error, which is free text. */

/** Cuts the advice of a task's error before the sentences that would give up data. */
export function withoutLastResorts(err: string): string {
  return err.split(/(?<=\.) (?=To start without|The last backup)/)[0] ?? err;
}

/** Leaves out each sentence of a task's error that offers a start without the data. */
export function withoutEmptyStart(err: string): string {
  const sentences = err.split(/\. (?=[A-Z`])/);
  return sentences.filter((one) => !one.includes("skep volume forget")).join(". ");
}
