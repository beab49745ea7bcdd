import { expect, test } from "vitest";
import type { CliContext } from "../context/context.ts";
import { withImageProgress } from "./image-progress.ts";

const OWN = { Name: "shop:latest", Step: "packing", Node: "m1", Bytes: 45e6, Size: 120e6 };

/** Returns what is printed, if the write is answered after the first poll. */
async function printed(poll: () => readonly object[]): Promise<string> {
  let text = "";
  let answer = (_id: string): void => {};
  const call = async (): Promise<unknown> => {
    setImmediate(answer, "id");
    return poll();
  };
  const context = { api: () => ({ call }), now: () => 0, note: (more: string) => (text += more) };
  const write = new Promise<string>((resolve) => (answer = resolve));
  expect(await withImageProgress(context as unknown as CliContext, ["shop"], write)).toBe("id");
  return text;
}

test.concurrent("shows the write's own image, and not another client's", async () => {
  const other = { ...OWN, Name: "other:1", Bytes: 90e6 };
  expect(await printed(() => [other, OWN])).toBe("Packing shop:latest on m1: 45 of 120 MB\n");
});

test.concurrent("the write succeeds with a skepd that cannot tell its progress", async () => {
  expect(await printed(() => expect.fail("page not found"))).toBe("");
});
