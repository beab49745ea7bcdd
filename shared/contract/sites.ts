/** The routes of sites, their certificates and floating addresses, and of notifications. */
import type {
  AddedReceiver,
  ReceiverReport,
  ReceiverSettings,
  TestReport,
} from "../features/notify/receiver-report.ts";
import type {
  AcmeSettings,
  AcmeStatus,
  LocalCaReport,
} from "../features/sites/certificate-report.ts";
import type { AddressesReport } from "../features/sites/floating/address-report.ts";
import type { HttpReport } from "../features/sites/http-report.ts";
import type { Done, Warned } from "./common.ts";

interface ProxyTrustSettings {
  /** The proxies' addresses or networks. Without any, the edges trust nobody. */
  readonly Networks: readonly string[];
  /** The header with the visitor's address. The default is `X-Forwarded-For`. */
  readonly Header?: string | undefined;
  /** The proxies begin each connection with a PROXY header. */
  readonly ProxyProtocol?: boolean | undefined;
}

interface NewAddress {
  /** An IP address, with or without its prefix length. */
  readonly Address: string;
  /** Without it, an edge takes the interface whose network contains the address. */
  readonly Interface?: string | undefined;
  /** The operator's script moves the address. */
  readonly Script?: boolean | undefined;
  /** With `Script`: an edge takes the address only after the leader has answered it. */
  readonly AskLeader?: boolean | undefined;
}

export interface SiteRoutes {
  "GET /skep/v1/http": { answer: HttpReport };
  "POST /skep/v1/http/access-log": { body: { readonly Enabled: boolean }; answer: Warned };
  "POST /skep/v1/http/claims/drop": {
    body: { readonly Places: readonly string[] };
    answer: Warned;
  };
  "POST /skep/v1/http/trust": { body: ProxyTrustSettings; answer: Warned };

  "GET /skep/v1/http/acme": { answer: AcmeStatus };
  "POST /skep/v1/http/acme": { body: AcmeSettings; answer: Warned };
  "DELETE /skep/v1/http/acme": { answer: Warned };
  "POST /skep/v1/http/ca": { answer: LocalCaReport };

  "GET /skep/v1/http/addresses": { answer: AddressesReport };
  "POST /skep/v1/http/addresses": { body: NewAddress; answer: Warned };
  "DELETE /skep/v1/http/addresses/:id": { answer: Done };

  "GET /skep/v1/receivers": { answer: readonly ReceiverReport[] };
  "POST /skep/v1/receivers": { body: ReceiverSettings; answer: AddedReceiver };
  "DELETE /skep/v1/receivers/:id": { answer: Pick<AddedReceiver, "Name"> };
  "POST /skep/v1/receivers/:id/test": { answer: TestReport };
}
