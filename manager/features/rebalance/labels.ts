/** The label that lets a service's tasks move by themselves. */
import { type Label, switchOf } from "../../../shared/domain/labels/service-labels.ts";

export const REBALANCE_LABEL: Label<"auto" | "off"> = {
  name: "skep.rebalance",
  ...switchOf("auto", "off"),
  about: "With `auto`, tasks spread [to new nodes](../guides/machines.md#spread-to-new-nodes).",
};
