/** Gives each routed host a certificate: from an ACME CA, from the local CA, or from a secret. */

import type { Clock } from "../../../../shared/util/clock.ts";
import type { ManagerFeature } from "../../../api/feature.ts";
import { seldom } from "../../../checks/finding.ts";
import { forgetAccount, nameAccount } from "./acme/account.ts";
import type { AcmePorts } from "./acme/acme-ports.ts";
import { AcmeAuthority } from "./adapters/acme-authority.ts";
import { selfCheck } from "./adapters/self-check.ts";
import { startCertificates } from "./certificates-loop.ts";
import { checkSecret, checkService, EXPIRED_CERTIFICATE } from "./checks.ts";
import { certificateEvent, certificateMetrics } from "./observe.ts";
import { siteCertificateFindings } from "./problems.ts";
import { adoptLocalCa, CERTIFICATE_ROUTES } from "./routes.ts";

function network(clock: Clock): AcmePorts {
  return {
    connect: (account, signal) => new AcmeAuthority(account, clock, signal),
    selfCheck: (host, thumbprint, signal, onDoubt) =>
      selfCheck(host, thumbprint, { clock, signal, onDoubt }),
  };
}

export const CERTIFICATES: ManagerFeature = {
  problemChecks: [seldom(siteCertificateFindings)],
  rules: [EXPIRED_CERTIFICATE],
  check: checkService,
  checkSecret,
  actingDuty: (ports, signal) => startCertificates(ports, network(ports.clock), signal),
  routes: CERTIFICATE_ROUTES,
  clusterActions: {
    "name-acme-account": nameAccount,
    "forget-acme-account": forgetAccount,
    "ensure-local-ca": adoptLocalCa,
  },
  event: certificateEvent,
  metrics: certificateMetrics,
};
