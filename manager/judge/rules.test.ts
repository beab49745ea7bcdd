/** Sends each rule's change through every route and client that can make it, and follows its advice. */
import { describe, expect, test } from "vitest";
import { rulesOf } from "../control/rules.ts";
import { FEATURES } from "../process/features.ts";
import { CASES } from "./testing/cases.ts";
import { worldForTest } from "./testing/world.ts";

const RULES = rulesOf(FEATURES);

test("each rule has an id of its own, and a case", () => {
  expect(RULES.map(({ id }) => id).sort()).toEqual(Object.keys(CASES).sort());
});

/** Sets the scene, and sends the change for the first time. */
async function refusedAt({ scene, request: given }, ownDoor) {
  const world = await worldForTest();
  const request = { ...given, ...(await scene(world)) };
  const send = ({ door: [query, how] = ownDoor, yes, ...changed } = {}) =>
    how(world, yes === "guard=accept" ? yes : [query, yes].filter(Boolean).join("&"), {
      ...request,
      ...changed,
    });
  const before = world.index();
  const answer = await send();
  expect(world.index()).toBe(before);
  const [finding, ...others] = answer.findings.filter(({ Verdict }) => Verdict !== "alters");
  expect([finding, others], answer.message).toEqual([expect.anything(), []]);
  return { world, request, send, answer, finding };
}

const passes = ({ status, message }) => expect(status, message).toBeLessThan(300);

describe.each(RULES)("$id", ({ id, verdict }) => {
  const rows = (CASES[id] ?? []).flatMap((one) =>
    Object.entries(one.doors).map(([name, door]) => [name, one, door]),
  );

  describe.each(rows)("through %s", (_name, one, door) => {
    test(verdict, async () => {
      const { answer, finding, send } = await refusedAt(one, door);
      expect(finding).toMatchObject({ Rule: id, Verdict: verdict });
      expect(answer.message).toContain(finding.Harm);
      expect(answer.message).toContain(finding.WayAhead);
      expect(answer.message.includes(`--accept ${id}`)).toBe(verdict === "asks");
      if (verdict === "asks") return;
      for (const yes of ["guard=accept", `accept=${finding.ID}`])
        expect((await send({ yes })).findings).toContainEqual(
          expect.objectContaining({ Rule: id, Verdict: "refuses" }),
        );
    });

    const yeses = { "its id": "accept=ID", "its rule": `accept=${id}`, all: "guard=accept" };
    test.each(verdict === "asks" ? Object.entries(yeses) : [])(
      "passes with a yes to %s",
      async (_what, yes) => {
        const { finding, send } = await refusedAt(one, door);
        passes(await send({ yes: yes.replace("ID", finding.ID) }));
      },
    );

    test.each(one.ways)("passes after the advice %s", async (words, follow) => {
      const { world, request, finding, send } = await refusedAt(one, door);
      expect(`${finding.Harm}. ${finding.WayAhead}`).toContain(words);
      passes(await send({ ...(await follow(world, request)) }));
    });
  });
});
