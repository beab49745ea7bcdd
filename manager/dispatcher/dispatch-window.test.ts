import { expect, test } from "vitest";
import { DispatchWindow, WINDOW } from "./dispatch-window.ts";

const range = (count: number): number[] => Array.from({ length: count }, (_, at) => at);

function afterLargeChange() {
  const woken: number[] = [];
  const window = new DispatchWindow<number>((session) => woken.push(session));
  window.add([new Set(range(3 * WINDOW))]);
  expect(woken.splice(0)).toEqual(range(WINDOW));
  return { window, woken };
}

test("an answer releases the next node, and a repeated answer does not", () => {
  const { window, woken } = afterLargeChange();
  window.answered(3);
  window.answered(3);
  expect(woken).toEqual([WINDOW]);
  expect([window.takeTurn(WINDOW), window.takeTurn(WINDOW + 1)]).toEqual([true, false]);
});

test("a small service overtakes a large one, also of the same entry", () => {
  const { window, woken } = afterLargeChange();
  window.add([new Set(range(3 * WINDOW)), new Set([2 * WINDOW])]);
  expect(woken).toEqual([2 * WINDOW]);
  expect(window.takeTurn(2 * WINDOW)).toBe(true);
});

test("a node keeps its turn until it uses it, although a large change follows", () => {
  const { window } = afterLargeChange();
  const large = new Set(range(3 * WINDOW));
  window.add([new Set([2 * WINDOW])]);
  window.add([large]);
  expect([window.takeTurn(0), window.takeTurn(2 * WINDOW)]).toEqual([true, true]);
  window.add([large]);
  expect([window.takeTurn(0), window.takeTurn(2 * WINDOW)]).toEqual([false, false]);
});

test("every node gets its turn although none answers and more changes come", () => {
  const { window, woken } = afterLargeChange();
  window.add([new Set(range(3 * WINDOW))]);
  window.expire();
  window.expire();
  expect(woken).toEqual(range(3 * WINDOW).slice(WINDOW));
});

test("new sessions get their assignments a window at a time", () => {
  const window = new DispatchWindow<number>(() => {});
  for (const session of range(WINDOW + 1)) window.opened(session);
  expect(range(WINDOW + 1).filter((session) => !window.takeTurn(session))).toEqual([WINDOW]);
  window.answered(0);
  expect(window.takeTurn(WINDOW)).toBe(true);
});

test("a closed session gives up its place", () => {
  const { window, woken } = afterLargeChange();
  window.closed(WINDOW);
  window.closed(0);
  expect(woken).toEqual([WINDOW + 1]);
});
