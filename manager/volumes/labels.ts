/** The label that says how a service's tasks stay with their local volumes. See policy.ts. */
import { type Label, oneOf } from "../../shared/domain/labels/service-labels.ts";

export const VOLUME_LABEL: Label<"home" | "anywhere" | "shared" | "follow"> = {
  name: "skep.volume",
  level: 3,
  ...oneOf("home", "anywhere", "shared", "follow"),
  about:
    "Says whether tasks wait for [the node that has their volumes](../guides/volumes.md), " +
    "whether several may write them at once, and whether the volumes move automatically.",
};
