import { expect, test } from "vitest";
import { askingOnce } from "./lookups-driver.ts";

test("services share a lookup, and a refused login is tried once without it", async () => {
  const asked = [];
  const ask = askingOnce(async (image, login) => {
    asked.push(`${image} ${login}`);
    return image === "public" && login === ""
      ? { status: 200, value: { Descriptor: { digest: "sha256:1" } } }
      : { status: 401, value: { message: `unauthorized: ${login}` } };
  });
  const answers = await Promise.all(["public", "public", "private"].map((one) => ask(one, "old")));
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 401]);
  expect(answers[2].value.message).toBe("unauthorized: old");
  expect(asked).toEqual(["public old", "private old", "public ", "private "]);
});
