/** Finds the images that are lost with a node that is down. That node can't list them any more. */

import { isHostImage } from "../../../../shared/domain/images/host-image.ts";
import { CliError } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import { engineOfNode } from "../../migration/nodes-driver.ts";
import { isReady } from "../nodes.ts";
import { type ClusterFacts, servicesOn } from "../retire/facts.ts";
import type { LeftData } from "../retire/left-data.ts";

/** An image of the node's services is lost unless the managers, a registry or another node has it. */
export async function readLostImages(
  { api, signal }: CliContext,
  facts: ClusterFacts,
): Promise<readonly LeftData[]> {
  const users = Map.groupBy(
    servicesOn(facts),
    ({ Spec }) => Spec.TaskTemplate?.ContainerSpec?.Image ?? "",
  );
  const isKept = async (image: string): Promise<boolean> => {
    const path = `${encodeURI(image)}/json`;
    for (const { ID } of facts.others.filter(isReady)) {
      if (await isFound(engineOfNode(api(), ID).call(`/images/${path}`, { signal }))) return true;
    }
    return isFound(api().call(`/distribution/${path}`, { signal }));
  };
  const lost: LeftData[] = [];
  for (const [image, services] of users) {
    if (image === "" || isHostImage(image) || (await isKept(image))) continue;
    const names = services.map(({ Spec }) => Spec.Name).join(", ");
    // A registry refuses a private image as it does an unknown one.
    const text = `The image ${image} of ${names}, unless a registry has it. No other node does, so build or load it again.`;
    lost.push({ key: `image ${image}`, text, isOnlyCopy: false });
  }
  signal.throwIfAborted();
  return lost;
}

/** A slow registry or a hung engine must not hold up the replacement. */
async function isFound(answer: Promise<unknown>): Promise<boolean> {
  try {
    await answer;
    return true;
  } catch (error) {
    if (error instanceof CliError) return false;
    throw error;
  }
}
