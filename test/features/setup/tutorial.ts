/** The tutorial's two pages, for the tests that follow them. */
import { blocksOf, CHECKOUT } from "../../lib/manual.ts";

export const TUTORIAL = "docs/start/tutorial.md";
export const DATABASE = "docs/start/database.md";
export const GUESTBOOK = "guestbook.example.com";

/** Returns a section's blocks for the laptop, whose `skep` is this checkout. */
export function commandsOf(page: string, heading?: string): readonly string[] {
  return blocksOf(page, heading).map((block) => block.replaceAll("$(npm root -g)/skep/", CHECKOUT));
}

/** Returns the commands that set up one server and add two, without those for the example. */
export function clusterCommands(): string {
  const lines = commandsOf(TUTORIAL).join("").split("\n");
  return lines.filter((line) => line.startsWith("skep setup ")).join("\n");
}
