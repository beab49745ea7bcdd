/** The parts of two hosters' APIs that move an address, after their OpenAPI specifications. */

export const ADDRESS = "192.0.2.7";
export const [OWN, OTHER] = [100_000_001, 100_000_002];

export class Hoster {
  holder: number | null = OTHER;
  /** This many requests find another action under way. */
  locks = 0;
  ending: "done" | "failed" | "overtaken" = "done";
  needsUnassign = false;
  readonly assigned: (number | null)[] = [];

  /** An action takes effect only when the client asks for its state. */
  finish(): boolean {
    if (this.ending === "done") this.holder = this.assigned.at(-1);
    return this.ending !== "failed";
  }
}

/** Each returns the status and the body for a request like `GET /servers`. */
export const APIS = {
  hetzner(hoster: Hoster, request: string, query: URLSearchParams, body) {
    const refusal = (status, code) => [status, { error: { code, message: code } }];
    const start = (server) => {
      hoster.assigned.push(server);
      return [201, { action: { id: 9, status: "running" } }];
    };
    switch (request) {
      case "GET /servers":
        return [200, { servers: query.get("name") === "edge" ? [{ id: OWN }] : [] }];
      case "GET /floating_ips": {
        const isFirst = query.get("page") === "1";
        const ips = isFirst ? [`${ADDRESS}0`] : [ADDRESS, "2001:db8:1:2::/64"];
        const floating_ips = ips.map((ip) => ({ id: isFirst ? 4 : 5, ip }));
        return [200, { floating_ips, meta: { pagination: { next_page: isFirst ? 2 : null } } }];
      }
      case "GET /floating_ips/5":
        return [200, { floating_ip: { id: 5, server: hoster.holder } }];
      case "POST /floating_ips/5/actions/assign":
        if (hoster.locks-- > 0) return refusal(423, "locked");
        return hoster.needsUnassign && hoster.holder
          ? refusal(422, "floating_ip_assigned")
          : start(body.server);
      case "POST /floating_ips/5/actions/unassign":
        return start(null);
      case "GET /actions/9":
        return [200, { action: { id: 9, status: hoster.finish() ? "success" : "error" } }];
      default:
        return refusal(404, "not_found");
    }
  },

  digitalocean(hoster: Hoster, request: string, query: URLSearchParams, body) {
    switch (request) {
      case "GET /droplets":
        return [200, { droplets: query.get("name") === "edge" ? [{ id: OWN }] : [] }];
      case `GET /reserved_ips/${ADDRESS}`: {
        const droplet = hoster.holder && { id: hoster.holder };
        return [200, { reserved_ip: { droplet, locked: hoster.locks-- > 0 } }];
      }
      case `POST /reserved_ips/${ADDRESS}/actions`:
        if (hoster.locks >= 0 || body.type !== "assign") return [422, { message: "unprocessable" }];
        hoster.assigned.push(body.droplet_id);
        return [201, { action: { id: 9, status: "in-progress" } }];
      case `GET /reserved_ips/${ADDRESS}/actions/9`:
        return [200, { action: { id: 9, status: hoster.finish() ? "completed" : "errored" } }];
      default:
        return [404, { message: "not found" }];
    }
  },
};
