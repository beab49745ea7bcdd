/** The writes that have no example in calls.ts. A write that streams or starts a child needs one. */

const lines = (text: string, root = ""): string[] =>
  text
    .trim()
    .split(/\n|,/)
    .map((route) => route.trim().replace(" ", ` ${root}`));

/** These read a document and answer with one. Their clients leave in the middle of the body. */
export const PLAIN_WRITES: readonly string[] = [
  ...lines(`
    POST /configs/create, DELETE /configs/:id, POST /configs/:id/update, * /configs/*
    POST /networks/create, POST /networks/prune, DELETE /networks/:id
    DELETE /nodes/:id, POST /nodes/:id/update, * /nodes/*
    POST /secrets/create, DELETE /secrets/:id, POST /secrets/:id/update, * /secrets/*
    POST /services/create, DELETE /services/:id, POST /services/:id/update, * /services/*
    POST /swarm/init, POST /swarm/join, POST /swarm/unlock, POST /swarm/update, * /swarm/*
    DELETE /tasks/:id, * /tasks/*, * /skep/*
    POST /volumes/create, PUT /volumes/:id, PUT /volumes/*`),
  ...lines(
    `
    POST /access/confirm, POST /access/logins, DELETE /access/logins/:id
    POST /access/logins/:id/update, POST /access/oidc, DELETE /access/port, POST /access/port
    POST /access/port/certificate, POST /access/stacks/:id/grants, POST /audit
    POST /backup/place, POST /backup/place/test
    DELETE /backup/schedule, POST /backup/schedule, POST /backup/sheet
    POST /configs/:id/update, POST /secrets/:id/update
    POST /http/access-log, DELETE /http/acme, POST /http/acme, POST /http/addresses
    DELETE /http/addresses/:id, POST /http/ca, POST /http/claims/drop, POST /http/trust
    * /live/*, * /page/*, POST /migration/services, POST /migration/stages
    POST /network/encrypt
    POST /plans, DELETE /plans/:id
    DELETE /previews/:id, POST /stacks/:id/previews
    POST /stacks/:id/preview-settings, DELETE /stacks/:id/preview-settings
    DELETE /plans/:id/docker/*, POST /plans/:id/docker/*, PUT /plans/:id/docker/*
    POST /raft/repair, POST /raft/resume, POST /reconnect, POST /recovery/nodes
    POST /receivers, DELETE /receivers/:id, POST /receivers/:id/test
    POST /restart, POST /start, POST /stop, POST /services/:id/:action, POST /task-limit
    POST /runs, POST /runs/:id/start, POST /runs/:id/watch
    POST /stacks/:id/deploy, POST /stacks/:id/hand-over, POST /stacks/:id/removal
    POST /stacks/:id/rollback, POST /stacks/:id/run
    POST /stacks/:id/variables, DELETE /stacks/:id/variables
    POST /ui/tokens, DELETE /ui/tokens/:id, DELETE /uploads/:id, POST /uploads/:id
    POST /volume-moves/:id/cancel, POST /volumes/backup/accept, POST /volumes/forget
    POST /volumes/leave, POST /volumes/policy, POST /volumes/use, POST /volumes/:id/copies/discard
    POST /volumes/:id/discard, POST /volumes/:id/remove`,
    "/skep/v1",
  ),
  // These start restic, but only for a cluster that has lost its state or a node.
  ...lines("POST /recovery/folder, POST /recovery/state, POST /recovery/volume", "/skep/v1"),
];

/** Each with its reason. */
export const UNCALLED: Readonly<Record<string, string>> = {
  "POST /swarm/leave": "it reads no body, and would end the cluster",
  "POST /skep/v1/backup/local/leave": "it reads no body, and would end the cluster",
};
