/** Names Skep itself as the caller, for tests that are not about callers. */
import { AS_SKEPD, CALLER_HEADER } from "../../../shared/domain/api/api-caller.ts";

const caller = AS_SKEPD[CALLER_HEADER];

/** For a `Control`. */
export function asSkepByDefault(control) {
  for (const target of [control, control.writes]) {
    for (const name of ["create", "update", "remove", "actOnService", "actOnCluster"]) {
      const write = target[name].bind(target);
      target[name] = (request, signal) =>
        write(request.caller === undefined ? { ...request, caller } : request, signal);
    }
  }
  return control;
}

/** For a listener of HTTP requests. */
export function asSkepdByDefault(listener) {
  return (request, response) => {
    request.headers[CALLER_HEADER] ??= caller;
    listener(request, response);
  };
}
