/** Answers `/_ping`, `/version` and `/info` for a limited caller, with nothing of the engine. */
import {
  formatApiVersion,
  MAX_API_VERSION,
  MIN_API_VERSION,
} from "../../../shared/domain/api/docker-api.ts";
import type { SelfReport } from "../../../shared/features/access/api.ts";
import { announce, type Exchange, type ProxyParts } from "../../engine-proxy/adapters/exchange.ts";
import { goArchitecture, ping } from "../../engine-proxy/adapters/node-calls.ts";
import { sendJson } from "../../http/messages-driver.ts";

type Answer = (parts: ProxyParts, exchange: Exchange, login: SelfReport) => Promise<void>;

const version: Answer = async (parts, { response }) => {
  const { version: Version, host } = parts;
  const ApiVersion = formatApiVersion(MAX_API_VERSION);
  announce(response, parts, undefined);
  sendJson(response, {
    Platform: { Name: "Skep" },
    Components: [{ Name: "Skep", Version, Details: { ApiVersion } }],
    Version,
    ApiVersion,
    MinAPIVersion: formatApiVersion(MIN_API_VERSION),
    Os: "linux",
    Arch: goArchitecture(host.architecture),
  });
};

const info: Answer = async (parts, { response }, { Name, Role, Stacks, Grants, ExpiresAt }) => {
  const { nodeId, nodeAddr, state, controlAvailable } = parts.life.status();
  announce(response, parts, undefined);
  sendJson(response, {
    ID: nodeId,
    Name: parts.host.hostname,
    ServerVersion: parts.version,
    OSType: "linux",
    Architecture: parts.host.architecture,
    Swarm: {
      NodeID: nodeId,
      NodeAddr: nodeAddr,
      LocalNodeState: state,
      ControlAvailable: controlAvailable,
    },
    SkepLogin: { Name, Role, Stacks, Grants, ExpiresAt },
  });
};

/** By path. */
export const DAEMON_ANSWERS: ReadonlyMap<string, Answer> = new Map([
  ["/_ping", (parts, exchange) => ping({ ...parts, engineUpstream: undefined }, exchange)],
  ["/version", version],
  ["/info", info],
]);
