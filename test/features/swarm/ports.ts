/** Every way to a published port. */
import { describe } from "vitest";
import { matrix } from "./ports/matrix.ts";
import { ranges } from "./ports/ranges.ts";
import { takenPorts } from "./ports/taken.ts";
import { updates } from "./ports/updates.ts";
import type { Site } from "./site.ts";

export function ports(site: Site): void {
  describe("the ways", () => matrix(site));
  describe("a taken port", () => takenPorts(site));
  describe("a range", () => ranges(site));
  describe("start-first", () => updates(site));
}
