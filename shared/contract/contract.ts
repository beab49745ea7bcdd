/** Collects what the routes of the API take and return. */
import type { AccessRoutes } from "./access.ts";
import type { ClusterRoutes } from "./cluster.ts";
import type { ClusterStateRoutes } from "./cluster-state.ts";
import type { DockerRoutes } from "./docker.ts";
import type { LiveRoutes } from "./live.ts";
import type { NodeRoutes } from "./node.ts";
import type { PlanRoutes } from "./plans.ts";
import type { PreviewRoutes } from "./previews.ts";
import type { ServiceRoutes } from "./services.ts";
import type { SiteRoutes } from "./sites.ts";
import type { StackRoutes } from "./stacks.ts";
import type { VolumeRoutes } from "./volumes.ts";
import type { WorkloadRoutes } from "./workloads.ts";

/** Skep's own routes, by method and path. `npm run generate` writes the OpenAPI document from them. */
export interface SkepRoutes
  extends AccessRoutes,
    LiveRoutes,
    NodeRoutes,
    PlanRoutes,
    PreviewRoutes,
    SiteRoutes,
    WorkloadRoutes,
    ClusterRoutes,
    ServiceRoutes,
    ClusterStateRoutes,
    StackRoutes,
    VolumeRoutes {}

export interface Routes extends SkepRoutes, DockerRoutes {}
