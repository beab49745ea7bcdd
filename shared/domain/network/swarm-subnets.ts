/**
 * On a network that `skep migrate` has made: the subnets that its user chose in the Swarm, and that
 * it could not keep, separated by commas. A file may go on naming them.
 */
export const SWARM_SUBNETS_LABEL = "skep.migrate.subnets";
