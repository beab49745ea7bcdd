/** Reads a container's names on the engine's own networks. */
import type { EngineClient } from "../engine/client-driver.ts";
import type { LocalNetwork } from "../network/beside.ts";
import { localNetwork, localNetworksOf, type NamedEndpoint, namesOf } from "./local-names.ts";
import type { ListedContainer } from "./plan-attachments.ts";

interface Inspected {
  readonly Name?: string;
  readonly NetworkSettings?: {
    readonly Networks?: Readonly<Record<string, NamedEndpoint | null>> | null;
  };
}

interface ListedNetwork {
  readonly Name: string;
  readonly Internal?: boolean;
}

export class LocalNames {
  readonly #client: EngineClient;
  readonly #known = new Map<string, { key: string; names: Map<string, readonly string[]> }>();

  constructor(client: EngineClient) {
    this.#client = client;
  }

  async of(
    container: ListedContainer,
    all: readonly ListedContainer[],
    signal: AbortSignal,
  ): Promise<readonly LocalNetwork[]> {
    const wanted = new Set(localNetworksOf(container));
    if (wanted.size === 0) return [];
    const there = all.filter((one) => localNetworksOf(one).some((name) => wanted.has(name)));
    for (const one of there) await this.#ask(one, signal);
    for (const id of this.#known.keys()) {
      if (!all.some(({ Id }) => Id === id)) this.#known.delete(id);
    }
    const networks = await this.#client.call<readonly ListedNetwork[]>(
      "GET",
      "/networks",
      {},
      signal,
    );
    const known = new Map([...this.#known].map(([id, { names }]) => [id, names]));
    return networks
      .filter(({ Name }) => wanted.has(Name))
      .map(({ Name, Internal = false }) =>
        localNetwork({ name: Name, internal: Internal }, there, known),
      );
  }

  async #ask(container: ListedContainer, signal: AbortSignal): Promise<void> {
    const { Id, NetworkSettings: settings } = container;
    // The engine sets names when it connects a container, which changes the endpoint's id.
    const key = JSON.stringify(
      Object.entries(settings?.Networks ?? {}).map(([name, one]) => [name, one?.EndpointID]),
    );
    if (this.#known.get(Id)?.key === key) return;
    const path = `/containers/${Id}/json`;
    const request = { expected: [404] };
    const found = await this.#client.call<Inspected | undefined>("GET", path, request, signal);
    if (found === undefined) return;
    const names = Object.entries(found.NetworkSettings?.Networks ?? {}).map(
      ([network, endpoint]) => [network, namesOf(found.Name ?? "", endpoint ?? {})] as const,
    );
    this.#known.set(Id, { key, names: new Map(names) });
  }
}
