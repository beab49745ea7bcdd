import { expect, test } from "vitest";
import type { EndpointSpec } from "../../shared/domain/spec.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { service } from "../../test/lib/objects.ts";
import { renderService } from "./render-service.ts";

function rendered(spec: EndpointSpec | undefined, addr = "10.0.1.2/24"): unknown {
  const virtualIps = addr === "" ? [] : [{ networkId: "net" as NetworkId, addr }];
  const endpoint = { spec: spec ?? {}, ports: [], virtualIps };
  const given = service("web", spec === undefined ? {} : { EndpointSpec: spec });
  return renderService({ ...given, endpoint }, { insertDefaults: false });
}

test("shows an endpoint's defaults as Docker does", () => {
  const port = { TargetPort: 80, PublishedPort: 8080 };
  const shown = { Mode: "vip", Ports: [{ ...port, Protocol: "tcp", PublishMode: "ingress" }] };
  expect(rendered({ Ports: [port] })).toMatchObject({
    Spec: { EndpointSpec: shown },
    Endpoint: { Spec: shown },
  });
  expect(rendered({})).toMatchObject({ Endpoint: { Spec: { Mode: "vip" } } });
  expect(rendered({}, "")).toMatchObject({ Endpoint: { Spec: {} } });
  expect(rendered({}, "")).not.toHaveProperty("Endpoint.Spec.Mode");
  expect(rendered(undefined)).not.toHaveProperty("Endpoint.Spec.Mode");
});
