/** Reads the lines of the services' activity in the live history. */

/** 0.2.0 recorded only the usage, and counted no replicas. */
export function withReplicas<Line extends object>(stored: Line): Line {
  return "replicas" in stored ? stored : { ...stored, replicas: {} };
}
