/** Says which secrets and logins the Raft files did not give, and what to do about each. */

import type { ApiFile } from "../../../../shared/domain/api/api-types.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { Remark } from "./obstacles.ts";
import type { HiddenRead } from "./raft/raft-driver.ts";
import type { SwarmService, SwarmSnapshot } from "./snapshot.ts";

/** A secret of a driver has no data in the Swarm. */
export function secretDataOf(hidden: HiddenRead, { ID }: ApiFile): Uint8Array | undefined {
  const data = hidden.secrets.get(ID);
  return data?.length ? data : undefined;
}

export function unreadSecret({ Spec }: ApiFile): Remark {
  const { Name: name, Driver, Templating } = Spec;
  const why = Driver?.Name
    ? `comes from the secret driver ${Driver.Name}`
    : "was not read from the Raft files";
  const command = Templating?.Name
    ? `\`docker secret create --template-driver ${Templating.Name} ${name} FILE\` at skepd's socket`
    : `\`${sh`skep secret set ${name} FILE`}\``;
  return { kind: "secret", name, text: `${why}. Give it to Skep with ${command}` };
}

export function readingWarnings(swarm: SwarmSnapshot, hidden: HiddenRead): readonly Remark[] {
  const unread = swarm.services.filter(({ ID }) => !hidden.logins.has(ID));
  const texts = [
    hidden.problem !== undefined &&
      `has Raft files that can't be read: ${hidden.problem}. ` +
        "To have them read, run this command as root on a manager",
    unread.length > 0 &&
      `may have registry logins that were not read, for ${unread.map(nameOf).join(", ")}. ` +
        "If an image is private, run `docker service update --with-registry-auth NAME` " +
        "at skepd's socket after the import",
  ];
  return texts
    .filter((text) => text !== false)
    .map((text) => ({ kind: "cluster", name: swarm.cluster.ID, text }));
}

function nameOf({ Spec }: SwarmService): string {
  return Spec.Name;
}
