import * as fc from "fast-check";
import { expect, test } from "vitest";
import { consentTo } from "../../shared/domain/api/findings.ts";
import { app } from "../features/stacks/testing.ts";
import { SPEC_DOORS, worldForTest } from "./testing/world.ts";

/** What a service may have, and the rule that asks if a change drops it. */
const ASSETS = {
  password: "emptied-credential",
  token: "emptied-credential",
  rows: "left-data",
  logs: "left-data",
  allow: "site-protection",
};
/** A finding about the asset has this word. */
const WORDS = {
  password: "PASSWORD",
  token: "TOKEN",
  rows: "/rows",
  logs: "/logs",
  allow: "allow list",
};
const NAMES = ["a", "b", "c"];

function specOf(name, has) {
  const Env = ["password", "token"].map((one) => `${WORDS[one]}=${has.includes(one) ? "x" : ""}`);
  const Mounts = ["rows", "logs"]
    .filter((one) => has.includes(one))
    .map((one) => ({ Type: "volume", Source: `${name}-${one}`, Target: WORDS[one] }));
  const allow = has.includes("allow") && { "skep.http.allow": "192.0.2.0/24" };
  return app(name, { Env, Mounts }, { Labels: { "skep.http": `${name}.test:80`, ...allow } });
}

const stacks = fc.tuple(...NAMES.map(() => fc.subarray(Object.keys(ASSETS))));
const specsOf = (stack) => NAMES.map((name, at) => specOf(name, stack[at]));

/** Lists what the request would drop, as the rule, the service and the asset's word. */
function harmsOf(running, asked, names) {
  return names
    .flatMap((name) => {
      const at = NAMES.indexOf(name);
      const dropped = running[at].filter((one) => !asked[at].includes(one));
      return dropped.map((one) => `${ASSETS[one]} shop_${name} ${WORDS[one]}`);
    })
    .sort();
}

function shownIn({ findings }) {
  const wordOf = (harm) => Object.values(WORDS).find((word) => harm.includes(word));
  return findings
    .filter(({ Verdict }) => Verdict === "asks")
    .map(({ Rule, Name, Harm }) => `${Rule} ${Name} ${wordOf(Harm)}`)
    .sort();
}

test("a yes accepts what was shown and nothing else, whatever happens before it", async () => {
  const doors = fc.constantFrom(...Object.keys(SPEC_DOORS));
  const rules = fc.subarray([...new Set(Object.values(ASSETS))], { maxLength: 1 });
  const seen = { passed: 0, askedAgain: 0 };
  await fc.assert(
    fc.asyncProperty(
      stacks,
      stacks,
      stacks,
      doors,
      rules,
      async (first, asked, added, door, byRule) => {
        const world = await worldForTest();
        for (const name of NAMES)
          for (const one of ["rows", "logs"]) await world.written(`${name}-${one}`);
        const [own, how] = SPEC_DOORS[door];
        const names = /skep up|API/.test(door) ? NAMES : NAMES.slice(-1);
        const send = (shown) => {
          const { accept = "" } = consentTo(shown, byRule);
          return how(world, `${own}&accept=${accept}`, { specs: specsOf(asked) });
        };
        const needsYes = (harms) => harms.filter((one) => !byRule.includes(one.split(" ")[0]));
        await world.up(specsOf(first));
        const shown = harmsOf(first, asked, names);
        fc.pre(needsYes(shown).length > 0);
        const question = await send([]);
        expect(shownIn(question)).toEqual(shown);

        const meanwhile = first.map((has, at) => [...new Set([...has, ...added[at].slice(0, 1)])]);
        await world.up(specsOf(meanwhile));
        const [index, harms] = [world.index(), harmsOf(meanwhile, asked, names)];
        const answer = await send(question.findings);
        if (needsYes(harms).every((one) => shown.includes(one))) {
          expect(answer.status, answer.message).toBe(200);
          seen.passed++;
          return;
        }
        expect([world.index(), shownIn(answer)]).toEqual([index, harms]);
        expect((await send(answer.findings)).status).toBe(200);
        seen.askedAgain++;
      },
    ),
  );
  expect(Math.min(seen.passed, seen.askedAgain)).toBeGreaterThan(10);
});
