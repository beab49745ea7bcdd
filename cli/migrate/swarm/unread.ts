/** Says which secrets and logins the Raft files did not give, and what to do about each. */
import type { Remark } from "./obstacles.ts";
import type { HiddenRead } from "./raft/raft-driver.ts";
import type { SwarmSecret, SwarmSnapshot } from "./snapshot.ts";

const NOT_FOUND = "the Raft files do not have it in its present version";

/** A secret of a driver has no data in the Swarm. */
export function secretDataOf(hidden: HiddenRead, { ID }: SwarmSecret): Uint8Array | undefined {
  const data = hidden.secrets.get(ID);
  return data?.length ? data : undefined;
}

export function unreadSecret(hidden: HiddenRead, { Spec }: SwarmSecret): Remark {
  const { Name: name, Driver, Templating } = Spec;
  const why = Driver?.Name
    ? `comes from the secret driver ${Driver.Name}`
    : `can't be read (${hidden.problem ?? NOT_FOUND})`;
  const command = Templating?.Name
    ? `docker secret create --template-driver ${Templating.Name} ${name} FILE\` at skepd's socket`
    : `skep secret set ${name} FILE\``;
  return { kind: "secret", name, text: `${why}. Give it to Skep with \`${command}` };
}

export function unreadLogins(swarm: SwarmSnapshot, hidden: HiddenRead): readonly Remark[] {
  const unread = swarm.services.filter(({ ID }) => !hidden.logins.has(ID));
  if (unread.length === 0) return [];
  const names = unread.map(({ Spec }) => Spec.Name).join(", ");
  const text =
    `may have registry logins that can't be read (${hidden.problem ?? "not in the Raft files"}), ` +
    `for ${names}. If an image is private, run ` +
    "`docker service update --with-registry-auth NAME` at skepd's socket after the import";
  return [{ kind: "cluster", name: swarm.cluster.ID, text }];
}
