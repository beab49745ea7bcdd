/** Lists the names that Docker's resolver knows an attached container by. */
import { isEngineNetworkOf } from "../../shared/domain/network/engine-names.ts";
import { parseDnsName } from "../../shared/domain/network/values.ts";

export interface InspectedContainer {
  readonly Id: string;
  readonly Name?: string;
  readonly Config?: { readonly Hostname?: string };
  readonly State?: { readonly Status?: string };
  readonly NetworkSettings?: {
    readonly Networks?: Readonly<
      Record<string, { readonly Aliases?: readonly string[] | null } | null>
    > | null;
  };
}

const SHORT_ID = 12;
const ENDED: ReadonlySet<string> = new Set(["exited", "dead", "stopped"]);

/** The container's own name comes first. A container that has ended has no names. */
export function containerNames(
  container: InspectedContainer,
  networkId: string,
): readonly string[] {
  const { Id, Name = "", Config, State, NetworkSettings: settings } = container;
  if (ENDED.has(State?.Status ?? "")) return [];
  const aliases = Object.entries(settings?.Networks ?? {}).flatMap(([network, endpoint]) =>
    isEngineNetworkOf(network, networkId) ? (endpoint?.Aliases ?? []) : [],
  );
  const host = Config?.Hostname === "localhost" ? "" : (Config?.Hostname ?? "");
  const names = [Name.replace(/^\//, ""), ...aliases, Id.slice(0, SHORT_ID), host];
  return [...new Set(names.flatMap((name) => parseDnsName(name) ?? []))];
}
