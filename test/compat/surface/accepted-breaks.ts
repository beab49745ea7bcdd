/**
 * Lists what this build breaks of the frozen surface, on purpose. The changelog gives the
 * replacement of each. Empty the list when you freeze a release.
 */
export const ACCEPTED_BREAKS: readonly string[] = [
  "POST /skep/v1/restart: body.Unchecked is gone",
  "POST /skep/v1/services/{}/{}: body.TaskID is gone",
  "POST /skep/v1/services/{}/{}: body.Volumes is gone",
  "POST /skep/v1/start: body.Unchecked is gone",
  "POST /skep/v1/stop: body.Unchecked is gone",
  "service action keep-volumes is gone",
  "skep cluster-name is gone",
  "skep http access-log is gone",
  "skep log-limit is gone",
  "skep network encryption is gone",
  "skep network ingress is gone",
  "skep scale list is gone",
  "skep scale ls is gone",
  "skep scale pin is gone",
  "skep scale unpin is gone",
  "skep task-limit is gone",
  "skep volume policy is gone",
];
