// `npm run generate` writes this file from manager/features.ts. Do not edit it.

/** The labels of services, for the programs that cannot import a manager's features. */
export const LABELS = {
  address: { name: "skep.address" },
  after: { name: "skep.after", otherWords: ["dependson"] },
  afterUpdates: { name: "skep.after.updates" },
  api: { name: "skep.api" },
  cron: { name: "skep.cron", otherWords: ["schedule","crontab"] },
  cronOverlap: { name: "skep.cron.overlap" },
  cronTimezone: { name: "skep.cron.timezone", otherWords: ["crontz"] },
  cronWindow: { name: "skep.cron.window" },
  device: { name: "skep.device" },
  engineOptions: { name: "skep.engine-options" },
  failover: { name: "skep.failover" },
  gpus: { name: "skep.gpus" },
  ingressClientIp: { name: "skep.ingress.client-ip" },
  lbSticky: { name: "skep.lb.sticky" },
  privileged: { name: "skep.privileged" },
  publishAddress: { name: "skep.publish.address" },
  publishBind: { name: "skep.publish.bind" },
  rebalance: { name: "skep.rebalance" },
  shmSize: { name: "skep.shm-size", otherWords: ["shm"] },
  startTimeout: { name: "skep.start.timeout", otherWords: ["startperiod","starttime","healthtimeout"] },
  updateCanary: { name: "skep.update.canary" },
  updateCanaryWait: { name: "skep.update.canary.wait" },
  updateTimeout: { name: "skep.update.timeout" },
  volume: { name: "skep.volume" },
} as const;
