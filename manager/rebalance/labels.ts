/** The label that lets a service's tasks move by themselves. */
import { type Label, oneOf } from "../../shared/domain/service-labels.ts";

export const REBALANCE_LABEL: Label<"auto" | "off"> = {
  name: "skep.rebalance",
  ...oneOf("auto", "off"),
  about: "With `auto`, tasks spread [to new nodes](../order-and-balance.md#spread-to-new-nodes).",
};
