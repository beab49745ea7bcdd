/** The routes that list and forget the homes of local volumes, and get and set their policy. */
import { acting } from "../../api/ask-leader.ts";
import { type HandlerOf, json, type Route, read } from "../../api/route.ts";
import { clusterWaits } from "../../volumes/policy.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { reportVolumes } from "./report.ts";

const listVolumes: HandlerOf<"GET /skep/v1/volumes"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const view = VolumeView.of(tx);
    const service = request.query.get("service");
    const rows = reportVolumes(view, [...view.names(), ...view.backups.keys()]);
    return json(rows.filter(({ Services }) => service === null || Services.includes(service)));
  });

const getPolicy: HandlerOf<"GET /skep/v1/volumes/policy"> = (request, ports) =>
  read(ports, request.signal, (tx) => json({ Policy: clusterWaits(tx) ? "home" : "anywhere" }));

export const VOLUME_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/volumes",
    access: "read",
    handler: listVolumes,
    page: true,
    about:
      "Lists the local volumes with their homes and backups (`skep volume ls`); with `service`, only its own.",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/forget",
    access: "deploy",
    handler: acting("forget-volumes"),
    about: "Forgets where volumes have their homes (`skep volume forget`).",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/leave",
    access: "deploy",
    handler: acting("leave-volumes"),
    about: "Lets the next change of their services leave volumes behind (`skep volume leave`).",
  },
  {
    method: "GET",
    path: "/skep/v1/volumes/policy",
    access: "admin",
    handler: getPolicy,
    about: "Shows whether tasks wait for their volume's home (`skep settings get volume-policy`).",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/policy",
    access: "admin",
    handler: acting("set-volume-policy"),
    about: "Sets whether tasks wait for their volume's home (`skep settings set volume-policy`).",
  },
];
