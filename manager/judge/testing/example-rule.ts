/** The rule against a service that newly gets every capability. */
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { type ChangeRule, eachService, WRITTEN_SPECS } from "../../judge/change.ts";

function hasAll(spec: ServiceSpec | undefined): boolean {
  return spec?.TaskTemplate?.ContainerSpec?.CapabilityAdd?.includes("ALL") === true;
}

export const ALL_CAPABILITIES: ChangeRule = {
  id: "all-capabilities",
  verdict: "asks",
  protects: "the node",
  finds: "give a service every capability",
  instead: "add only those that it needs",
  check: eachService(WRITTEN_SPECS, ({ name, asked, stored }) =>
    hasAll(asked) && !hasAll(stored?.spec)
      ? [{ text: `${name} would get every capability`, ahead: "Add only those that it needs" }]
      : [],
  ),
};
