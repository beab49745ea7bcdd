/** Reads what a reboot depends on, rehearses a node's drain, and changes nodes. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { atStep, type Reboot } from "../../../../shared/domain/nodes/node-reboot.ts";
import type { NodeSpec } from "../../../../shared/domain/spec.ts";
import { INDISPENSABLE_PATH } from "../../../../shared/features/plan/loss.ts";
import { updateNode } from "../../../api/node-calls.ts";
import { asCliError, EXIT } from "../../../base/exit.ts";
import { inPlan } from "../rehearsal-driver.ts";
import { get, Managers } from "../upgrade/cluster-driver.ts";
import { type Facts, type Forecast, forecastOf } from "./plan.ts";

export class RebootManagers extends Managers {
  async facts(): Promise<Facts> {
    const { signal } = this.context;
    const rest = await this.ask(async (api) => ({
      volumes: await get(api, "/skep/v1/volumes", signal),
      addresses: (await get(api, "/skep/v1/http/addresses", signal)).Addresses,
      backsUp: await get(api, "/skep/v1/backup/schedule", signal).then(
        ({ IsRunning }) => IsRunning,
        (error: unknown) => asCliError(error)?.exitCode !== EXIT.notFound && Promise.reject(error),
      ),
    }));
    return { ...(await this.read()), ...rest };
  }

  /** The managers' own code says which tasks find another place. */
  async forecast(facts: Facts, node: ApiNode, reboot: Reboot): Promise<Forecast> {
    const drained = (spec: NodeSpec): NodeSpec => atStep(spec, { ...reboot, step: "leaving" });
    const { services } = await this.ask((api) =>
      inPlan(api, this.context.signal, (at) =>
        updateNode({ api: () => api, cancel: this.context.signal }, node.ID, drained, at),
      ),
    );
    const { soleImages } = await this.ask((api) =>
      get(api, INDISPENSABLE_PATH, this.context.signal),
    );
    return forecastOf(facts, node, services, soleImages);
  }

  update({ ID }: ApiNode, change: (spec: NodeSpec) => NodeSpec): Promise<void> {
    return this.ask((api) => updateNode({ api: () => api }, ID, change));
  }
}
