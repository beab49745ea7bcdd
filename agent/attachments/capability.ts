/** Connects the containers of `docker run --network` to the cluster's networks. */
import type { Capability, RunningCapability } from "../capability/capability.ts";
import { EngineClient } from "../engine/client-driver.ts";
import { Attachments } from "./attachments-loop.ts";

export interface RunningAttachments extends RunningCapability {
  /** The engine's proxy calls this before the engine creates or connects a container. */
  readonly attachments: Attachments;
}

export const containerAttachments: Capability<RunningAttachments> = {
  name: "attachments",
  start({ kernel, config, membership, network, model, clock, logger, signal }) {
    if (kernel === undefined) return undefined;
    const client = new EngineClient(config.engine);
    const options = { membership, client, network, model, clock, logger, signal };
    const attachments = new Attachments(options);
    return { attachments, run: () => attachments.run(), stop: () => client.close() };
  },
};
