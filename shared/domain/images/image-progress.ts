/** How far a manager is with a new image, while the client that named the image waits. */

import { megabytesOf } from "../../util/size.ts";

export const IMAGE_PROGRESS_PATH = "/skep/v1/images/progress";

export interface ImageProgress {
  /** As `taggedImage` writes it. */
  readonly Name: string;
  /** The node's engine packs the image, the node receives a copy, or it pulls the image to read it. */
  readonly Step: "packing" | "copying" | "pulling";
  /** A host's name. */
  readonly Node: string;
  /** Both are 0 while they are unknown. */
  readonly Bytes: number;
  readonly Size: number;
}

export function describeProgress({ Name, Step, Node, Bytes, Size }: ImageProgress): string {
  const what = {
    packing: `Packing ${Name} on ${Node}`,
    copying: `Copying ${Name} to ${Node}`,
    pulling: `Pulling ${Name} on ${Node}`,
  }[Step];
  return Size > 0 ? `${what}: ${megabytesOf(Bytes, Size)}` : what;
}
