/** The routes that deploy stacks, and list and bring back their versions. */

import type { Consent } from "../domain/api/findings.ts";
import type { ServiceDifference } from "../domain/api/settings-report.ts";
import type {
  OwnDeploy,
  StackDeploy,
  StackImages,
  StackResult,
  StackRollback,
  StackSummary,
  StackVersionReport,
  StartReport,
} from "../domain/api/stack.ts";
import type {
  VariablesChange,
  VariablesReport,
  VariablesResult,
} from "../domain/api/stack-variables.ts";
import type { StackVolumes, StackVolumesRequest } from "../domain/api/stack-volumes.ts";
import type { DeployQuery } from "./common.ts";

export interface StackRollbackRequest {
  /** The version to bring back. By default, it is the one before. */
  readonly To?: number | undefined;
  /** The `Basis` of a check. If the stack has changed since, the reason of the refusal is `out-of-sequence`. */
  readonly Basis?: string | undefined;
  /** Stops the steps that run, instead of waiting for their end. */
  readonly EndSteps?: boolean;
  /** Asks for `Specs` in the answer. */
  readonly WithSpecs?: boolean;
  readonly Undoes?: OwnDeploy;
}

export interface StackComparison {
  query: {
    /** The version to compare from. */
    from: number;
    /** The version to compare with. */
    to: number;
  };
  answer: readonly ServiceDifference[];
}

export interface StackRoutes {
  "GET /skep/v1/command-start": { answer: StartReport };
  "GET /skep/v1/stacks": { answer: readonly StackSummary[] };
  "GET /skep/v1/stacks/:id/history": { answer: readonly StackVersionReport[] };
  "GET /skep/v1/stacks/:id/change": {
    query: {
      /** A `Version.Index` that the client has seen. */
      after?: number;
      /** How long to wait for a change, up to 10000 milliseconds. */
      ms?: number;
    };
    answer: { IsChanged: boolean };
  };
  "GET /skep/v1/stacks/:id/images": {
    query: {
      /** By default, it is the version that runs. */
      version?: number;
    };
    answer: StackImages;
  };
  "GET /skep/v1/stacks/:id/difference": StackComparison;
  "GET /skep/v1/stacks/:id/difference/whole": StackComparison;
  "POST /skep/v1/stacks/:id/deploy": {
    query: DeployQuery;
    body: StackDeploy;
    answer: StackResult;
  };
  "GET /skep/v1/stacks/:id/rollback": {
    query: Consent & {
      /** The version to bring back. By default, it is the one before. */
      to?: number;
    };
    answer: StackRollback;
  };
  "POST /skep/v1/stacks/:id/rollback": {
    query: Consent;
    body: StackRollbackRequest;
    answer: StackRollback;
  };
  "GET /skep/v1/stacks/:id/variables": { answer: VariablesReport };
  "GET /skep/v1/stacks/:id/variables/values": { answer: VariablesReport };
  "POST /skep/v1/stacks/:id/variables": {
    query: Consent;
    body: VariablesChange;
    answer: VariablesResult;
  };
  "DELETE /skep/v1/stacks/:id/variables": { answer: { Removed: readonly string[] } };
  "POST /skep/v1/stacks/:id/removal": { answer: StackResult };
  "POST /skep/v1/stacks/:id/volumes": { body: StackVolumesRequest; answer: StackVolumes };
}
