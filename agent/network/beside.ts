/** Describes the other networks of a container that `docker run` has put on a cluster network. */
import type { TaskId } from "../../shared/util/ids.ts";

export interface Beside {
  /** A container that was attached to several networks has a task for each. */
  readonly tasks: readonly TaskId[];
  readonly local: readonly LocalNetwork[];
}

/** A network of the engine's own, such as a Compose project's. */
export interface LocalNetwork {
  readonly name: string;
  readonly internal: boolean;
  /** The addresses of each name on the network. */
  readonly addresses: ReadonlyMap<string, readonly string[]>;
}
