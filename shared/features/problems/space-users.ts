/** What takes the space of a disk that is nearly full. A part of the disk's report. */
import { choice, integer, list, object, type Shape, string } from "../../util/document.ts";
import { plainLine } from "../../util/plain-text.ts";

/** A "layer" holds what a container has written outside its mounts. "other" is all that is left. */
export const SPACE_KINDS = [
  "logs",
  "layer",
  "volume",
  "old-copy",
  "folder",
  "images",
  "build-cache",
  "skepd",
  "other",
] as const;
export type SpaceKind = (typeof SPACE_KINDS)[number];

export interface SpaceUser {
  readonly kind: SpaceKind;
  readonly bytes: number;
  /** Empty if no service's container has it. */
  readonly serviceId: string;
  /** The volume, or the largest of the containers. Empty for other kinds. */
  readonly name: string;
  /** The folder, or that container's log file. Empty if there is none. */
  readonly path: string;
}

export const MAX_SPACE_USERS = 8;
const MAX_TEXT = 400;

export const SPACE_USERS: Shape<readonly Partial<SpaceUser>[]> = list(
  object({
    kind: choice(...SPACE_KINDS),
    bytes: integer(0, Number.MAX_SAFE_INTEGER),
    serviceId: string,
    name: string,
    path: string,
  }),
);

/** Keeps the largest, in order. A command must never get an altered name or path, so those go. */
export function largestUsers(users: readonly Partial<SpaceUser>[]): readonly SpaceUser[] {
  const whole = (text: string): string => (plainLine(text, MAX_TEXT) === text ? text : "");
  return users
    .map(({ kind = "other", bytes = 0, serviceId = "", name = "", path = "" }) => ({
      kind,
      bytes,
      serviceId: whole(serviceId),
      name: /^\w[\w.-]*$/.test(name) ? whole(name) : "",
      path: path.startsWith("/") ? whole(path) : "",
    }))
    .filter(({ bytes }) => bytes > 0)
    .sort((a, b) => b.bytes - a.bytes)
    .slice(0, MAX_SPACE_USERS);
}
