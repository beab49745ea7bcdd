/** The labels that say how a service's tasks stay with their local volumes. See policy.ts. */
import {
  DURATION,
  type Label,
  OFF,
  oneOf,
  SWITCH,
} from "../../shared/domain/labels/service-labels.ts";

const VALUES = oneOf("home", "anywhere", "shared", "follow", "shared,follow");

export const VOLUME_LABEL: Label<"home" | "anywhere" | "shared" | "follow" | "shared,follow"> = {
  name: "skep.volume",
  ...VALUES,
  respell: (text) => {
    const words = text.toLowerCase().split(/\s*,\s*/);
    return VALUES.parse(words.sort().reverse().join(",")) ?? text;
  },
  about:
    "Says whether tasks wait for [the node that has their volumes](../guides/volumes.md), " +
    "whether several may write them at once, and whether the volumes move automatically.",
};

export const REPLICATED_LABEL: Label<"on" | "off"> = {
  name: "skep.volume.replicated",
  ...SWITCH,
  about:
    "Says that a replica with an empty volume [gets the data from the others](../guides/volumes.md#replicas-that-copy-their-data).",
};

/** The value is the greatest age of a backup that the leader restores automatically, in milliseconds. */
export const RESTORE_LABEL: Label<number> = {
  name: "skep.backup.restore",
  otherWords: ["backupautorestore", "autorestore", "restore"],
  ...DURATION,
  expected: `${DURATION.expected}, or ${OFF}`,
  examples: ["15m"],
  takesOff: true,
  about:
    "When their node is lost, the volumes are [restored automatically](../guides/restore-on-loss.md), " +
    "from a backup that was at most that old.",
};
