/** The routes of logins, their port, the web page's tokens, the teams' images and the audit. */
import type {
  CheckedLogin,
  GrantChange,
  JobLogin,
  JobLoginRequest,
  LoginChange,
  LoginReport,
  NewLogin,
  PortOrder,
  PortSettings,
  PortStatus,
  SelfAnswer,
  StackGrantsReport,
  TaskUse,
  WrittenLogin,
} from "../features/access/api.ts";
import type { HandOverReport, HandOverRequest } from "../features/access/hand-over.ts";
import type { UiTokenSpec, UiTokens } from "../features/access/ui-tokens.ts";
import type { StackUploads } from "../features/access/uploads.ts";
import type { AuditReport } from "../features/audit/api.ts";
import type { Created, Done, Warned } from "./common.ts";
import type { Empty } from "./media.ts";

interface PortCertificateRequest {
  /** A certificate signing request for the manager's key, in PEM. */
  readonly CSR: string;
  /** The manager's own names and addresses. */
  readonly Names?: readonly string[];
}

interface TaskUseQuery {
  /** What the caller wants to do with the task. The default is `read`. */
  readonly use?: TaskUse;
  /** With `1`, the path may also have a task's id. */
  readonly "task-ids"?: "0" | "1";
  /** The program of an exec, for the audit. */
  readonly program?: string;
}

interface AuditQuery {
  /** Only the records that concern this stack. */
  readonly stack?: string;
  /** Only the records of the login with this name. */
  readonly who?: string;
  /** The earliest time, in seconds since the epoch or in RFC 3339. */
  readonly since?: string;
  /** The latest time, in seconds since the epoch or in RFC 3339. */
  readonly until?: string;
  /** Only refusals. */
  readonly refused?: boolean;
  /** So many of the newest records, from 1 to 999999. The default is 100. */
  readonly limit?: number;
}

interface AuditSettings {
  /** How long the audit keeps a record, from 1 to 3660 days. */
  readonly KeepSeconds: number;
}

export interface AccessRoutes {
  "GET /skep/v1/access/logins": { answer: readonly LoginReport[] };
  "POST /skep/v1/access/logins": { body: NewLogin; answer: WrittenLogin; status: 201 };
  "GET /skep/v1/access/logins/:id": { answer: CheckedLogin };
  "POST /skep/v1/access/logins/:id/update": { body: LoginChange; answer: WrittenLogin };
  "DELETE /skep/v1/access/logins/:id": { answer: Done };
  "POST /skep/v1/access/stacks/:id/grants": { body: GrantChange; answer: StackGrantsReport };
  "POST /skep/v1/access/confirm": { answer: Warned };
  "GET /skep/v1/access/self": { answer: SelfAnswer };
  "POST /skep/v1/access/oidc": { body: JobLoginRequest; answer: JobLogin };
  "GET /skep/v1/access/tasks/:id": { query: TaskUseQuery; answer: { readonly Name: string } };
  "POST /skep/v1/stacks/:id/hand-over": { body: HandOverRequest; answer: HandOverReport };

  "GET /skep/v1/managers": { answer: PortStatus };
  "GET /skep/v1/access/port": { answer: PortStatus };
  "POST /skep/v1/access/port": { body: PortSettings; answer: Warned };
  "DELETE /skep/v1/access/port": { answer: Warned };
  "POST /skep/v1/access/port/certificate": { body: PortCertificateRequest; answer: PortOrder };

  "GET /skep/v1/ui/tokens": { answer: UiTokens };
  "POST /skep/v1/ui/tokens": {
    body: Omit<UiTokenSpec, "Role"> & {
      /** `read-only` or `operator`, in upper or lower case. */
      readonly Role: string;
    };
    answer: Created;
    status: 201;
  };
  "DELETE /skep/v1/ui/tokens/:id": { answer: Empty; status: 204 };

  "GET /skep/v1/uploads": {
    query: {
      /** Only the stack with this name. */
      readonly stack?: string;
    };
    answer: readonly StackUploads[];
  };
  "DELETE /skep/v1/uploads/:id": {
    query: {
      /** The image's name, like `shop:7`. */
      readonly name: string;
    };
    answer: Done;
  };

  "GET /skep/v1/audit": { query: AuditQuery; answer: AuditReport };
  "POST /skep/v1/audit": { body: AuditSettings; answer: Warned };
}
