/** The parts of Docker's routes that Skep's clients use. Docker's specification has the rest. */
import type { ApiNode } from "../domain/api/api-types.ts";

export interface DockerRoutes {
  "GET /nodes": { query: { filters?: string }; answer: readonly ApiNode[] };
  "GET /nodes/:id": { answer: ApiNode };
}
