/** Lets a service choose the addresses of its published ports, and the address of its task. */
import { FIXED_ADDRESS_LABEL } from "../../../shared/domain/network/fixed-addresses.ts";
import { BIND_LABEL } from "../../../shared/domain/network/port-bindings.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { checkFixedAddresses } from "./fixed-address-check.ts";
import { attachmentWarnings } from "./network-warnings.ts";
import { boundPortWarnings } from "./port-warnings.ts";

export const ADDRESSES: ManagerFeature = {
  labels: [BIND_LABEL, FIXED_ADDRESS_LABEL],
  check: (tx, spec, stored) =>
    [
      ...checkFixedAddresses(tx, spec, stored),
      ...boundPortWarnings(tx, spec, stored?.spec),
      ...attachmentWarnings(tx, spec),
    ].map((warning) => `${spec.Name}: ${warning}`),
};
