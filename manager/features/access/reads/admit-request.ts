/** Checks a request against its route's role, and gives a limited caller's handler narrower ports. */
import { ClusterError } from "../../../../shared/util/errors.ts";
import type { ManagerFeature } from "../../../api/feature.ts";
import { read } from "../../../api/route.ts";
import type { ReadTx } from "../../../store/types.ts";
import { type Rights, requireRole, rightsOf } from "../rights.ts";
import { afterBarrier, limitedPorts } from "./limited-ports-driver.ts";

/**
 * The first look is at this manager's own state, because some routes must answer without a quorum.
 * That state may be behind, so a refusal waits for the read barrier, and every barrier that the
 * handler passes is followed by another look.
 */
export const admitRequest: NonNullable<ManagerFeature["aroundRequest"]> = (
  route,
  { caller, signal },
  ports,
  next,
) => {
  const { kind } = caller;
  const isFree = kind === "nobody" ? route.isPublic : kind === "admin" || kind === "skep";
  if (isFree) return next(ports);
  const admit = (tx: ReadTx): Rights | undefined => {
    const rights = rightsOf(tx, caller, ports.now());
    if (rights !== undefined) requireRole(rights, route.access, `${route.method} ${route.path}`);
    return rights;
  };
  const changed = (): never => {
    throw new ClusterError("UNAVAILABLE", `the role of ${caller.name} has changed: try again`);
  };
  const answer = (rights: Rights | undefined): ReturnType<typeof next> => {
    if (rights !== undefined) {
      return next(limitedPorts(ports, { route, rightsIn: (tx) => admit(tx) ?? changed() }));
    }
    const check = (): void => void (ports.store.view(admit) && changed());
    return next({ ...ports, consensus: afterBarrier(ports.consensus, check) });
  };
  let rights: Rights | undefined;
  try {
    rights = ports.store.view(admit);
  } catch {
    return read(ports, signal, admit).then(answer);
  }
  return answer(rights);
};
