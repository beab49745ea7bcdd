/** Collects what the routes of the API take and return. */
import type { AccessRoutes } from "./access.ts";
import type { ClusterRoutes } from "./cluster.ts";
import type { DockerRoutes } from "./docker.ts";
import type { ServiceRoutes } from "./services.ts";
import type { VolumeRoutes } from "./volumes.ts";

/** Skep's own routes, by method and path. `npm run generate` writes the OpenAPI document from them. */
export interface SkepRoutes extends AccessRoutes, ClusterRoutes, ServiceRoutes, VolumeRoutes {}

export interface Routes extends SkepRoutes, DockerRoutes {}
