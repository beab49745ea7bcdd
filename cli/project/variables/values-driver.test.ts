import { expect, test } from "vitest";
import { readValues } from "./values-driver.ts";

test.for([["shop"], ["shop-pr-42", "shop"]])(
  "the first --set of %s advises an import with or without an env file",
  async ([stack, parent]) => {
    const context = { api: () => ({ call: async () => ({ Revision: 0 }) }) };
    await expect(readValues(context, stack, new Map([["TAG", "1"]]), parent)).rejects.toThrow(
      /If it has an env file.*`skep env import .env -p shop`.*`skep env import \/dev\/null -p shop`/,
    );
  },
);
