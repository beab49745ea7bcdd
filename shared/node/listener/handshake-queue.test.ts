import { describe, expect, test } from "vitest";
import { HandshakeQueue } from "./handshake-queue.ts";
import { originOf, peerAddress } from "./peer-address.ts";
import { SharedSlots } from "./shared-slots.ts";

describe("connection slots", () => {
  test("evicts the oldest connection of the busiest origin", () => {
    const places = new SharedSlots<string>(3);
    expect(["a1", "a2", "b1"].map((item) => places.take(item.charAt(0), item))).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    expect(places.take("c", "c1")).toBe("a1");
    expect(places.taken).toBe(3);
  });

  test("a flood from one address evicts only its own connections", () => {
    const places = new SharedSlots<string>(10);
    places.take("quiet", "quiet");
    for (let i = 0; i < 1_000; i++) expect(places.take("loud", `${i}`)).not.toBe("quiet");
  });

  test("a released slot can be taken again", () => {
    const places = new SharedSlots<string>(1);
    places.take("a", "a1");
    places.giveBack("a", "a1");
    places.giveBack("a", "a1");
    expect(places.take("b", "b1")).toBeUndefined();
  });
});

describe("the order of handshakes", () => {
  const order = (queue: HandshakeQueue<string>): (string | undefined)[] => {
    const served = [];
    while (queue.waiting) served.push(queue.next()?.begin);
    return served;
  };
  const queueOf = (...items: readonly string[]): HandshakeQueue<string> => {
    const queue = new HandshakeQueue<string>({ connections: 100, handshakes: 100 });
    for (const item of items) {
      queue.arrive(item.charAt(0), item);
      queue.helloCame(item);
    }
    return queue;
  };

  test("serves origins in turn, each with its newest connection first", () => {
    expect(order(queueOf("a1", "a2", "a3", "b1", "c1"))).toEqual(["a3", "b1", "c1", "a2", "a1"]);
  });

  test("skips closed connections", () => {
    const queue = queueOf("a1", "a2", "b1");
    queue.leave("a2");
    queue.leave("b1");
    expect(order(queue)).toEqual(["a1"]);
  });

  test("prefers origins of known members", () => {
    const queue = queueOf("a1", "b1", "c1");
    queue.knows("m");
    for (const item of ["m1", "m2", "m3", "m4"]) queue.arrive("m", item);
    queue.arrive("n", "n1", true);
    for (const item of ["m1", "m2", "m3", "m4", "n1"]) queue.helloCame(item);
    expect(order(queue)).toEqual(["m4", "n1", "m3", "m2", "m1", "a1", "b1", "c1"]);
  });

  test("serves others every 16th turn while members wait", () => {
    const queue = new HandshakeQueue<string>({ connections: 100, handshakes: 100 });
    for (const item of ["other", ...Array.from({ length: 20 }, (_, at) => `member-${at}`)]) {
      queue.arrive(item, item, item !== "other");
      queue.helloCame(item);
    }
    expect(order(queue).indexOf("other")).toBe(15);
  });

  test("ends the busiest origin's oldest handshake when too many are running", () => {
    const queue = new HandshakeQueue<string>({ connections: 100, handshakes: 2 });
    const ended = ["a1", "a2", "b1"].map((item) => {
      queue.arrive(item.charAt(0), item);
      queue.helloCame(item);
      return queue.next()?.end;
    });
    expect(ended).toEqual([undefined, undefined, "a1"]);
  });
});

/** Counts the turns until a thousand agents are in, during a constant attack. */
function turnsForAll(attackers: readonly string[], membersAreKnown: boolean): number {
  const queue = new HandshakeQueue<string>({ connections: 2_000, handshakes: 500 });
  if (membersAreKnown) queue.knows("site");
  let made = 0;
  const attack = (origin: string): void => {
    const item = `${origin} ${made++}`;
    const gone = queue.arrive(origin, item);
    if (gone !== undefined) queue.leave(gone);
    queue.helloCame(item);
  };
  for (const origin of attackers) for (let i = 0; i < 3; i++) attack(origin);
  const agents = new Set(Array.from({ length: 1_000 }, (_, i) => `agent ${i}`));
  for (const agent of agents) {
    queue.arrive("site", agent);
    queue.helloCame(agent);
  }
  for (let turns = 1; turns < 100_000; turns++) {
    const next = queue.next();
    if (next?.end !== undefined) {
      expect(agents.has(next.end), "an agent's handshake was ended").toBe(false);
      queue.leave(next.end);
    }
    if (next !== undefined && agents.delete(next.begin)) queue.leave(next.begin);
    else attack(attackers[turns % attackers.length] ?? "");
    if (agents.size === 0) return turns;
  }
  throw new Error(`${agents.size} agents were kept out`);
}

test("a thousand agents behind one address can connect during an attack", () => {
  expect(turnsForAll(["10.0.0.66"], false)).toBeLessThanOrEqual(2_001);
  const many = Array.from({ length: 250 }, (_, i) => `10.0.66.${i}`);
  expect(turnsForAll(many, true)).toBeLessThanOrEqual(1_334);
});

test.each([
  ["10.0.0.1", "10.0.0.1"],
  ["::ffff:10.0.0.1", "10.0.0.1"],
  ["2001:db8:1:2:3::4", "2001:db8:1:2::"],
  ["2001:db8:1:2::5", "2001:db8:1:2::"],
  ["2001:db8:1:3::5", "2001:db8:1:3::"],
])("address %s belongs to origin %s", (host, origin) => {
  expect(originOf(peerAddress(host, 1))).toBe(origin);
});
