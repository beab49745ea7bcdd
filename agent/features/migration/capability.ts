/** Tells `skep migrate` whose published ports this node's kernel takes from the Swarm. */
import { TAKES_PORTS_LABEL } from "../../../shared/domain/specs/migration-stage.ts";
import type { Capability } from "../../capability/capability.ts";
import type { NetworkChange } from "../../network/model.ts";
import type { MigrationCalls } from "./calls-server.ts";

export function takenOverPorts(calls: MigrationCalls): Capability {
  return {
    name: "migration",
    start({ model }) {
      const unapplied = new Set<string>();
      const idsOf = ({ services }: NetworkChange): readonly string[] =>
        services.flatMap(({ after }) => after?.id ?? []);
      calls.takenOver = () =>
        [...model.services()]
          .filter(({ id, labels }) => TAKES_PORTS_LABEL in labels && !unapplied.has(id))
          .map(({ id }) => id);
      return {
        beforeApply(change) {
          for (const id of idsOf(change)) unapplied.add(id);
        },
        apply(change) {
          for (const id of idsOf(change)) unapplied.delete(id);
        },
      };
    },
  };
}
