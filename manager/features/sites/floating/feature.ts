/** Tells the edges which addresses to keep on one of them: see agent/features/sites/floating. */

import { acting, asking } from "../../../api/ask-leader.ts";
import type { ManagerFeature } from "../../../api/feature.ts";
import { seldom } from "../../../checks/finding.ts";
import { addAddress, listAddresses, removeAddress } from "./actions.ts";
import { startAddresses } from "./addresses-loop.ts";
import { floatingAddressFindings } from "./problems.ts";

export const FLOATING_ADDRESSES: ManagerFeature = {
  problemChecks: [seldom(floatingAddressFindings)],
  actingDuty: startAddresses,
  routes: [
    {
      method: "GET",
      path: "/skep/v1/http/addresses",
      access: "read",
      handler: asking("list-floating-addresses"),
      page: true,
      about: "Lists the floating addresses and the edges that hold them (`skep http address ls`).",
    },
    {
      method: "POST",
      path: "/skep/v1/http/addresses",
      access: "admin",
      handler: acting("add-floating-address"),
      about: "Adds a floating address, or replaces its settings (`skep http address add`).",
    },
    {
      method: "DELETE",
      path: "/skep/v1/http/addresses/:id",
      access: "admin",
      handler: asking("remove-floating-address"),
      about: "Removes a floating address (`skep http address rm`).",
    },
  ],
  clusterActions: {
    "list-floating-addresses": listAddresses,
    "add-floating-address": addAddress,
    "remove-floating-address": removeAddress,
  },
};
