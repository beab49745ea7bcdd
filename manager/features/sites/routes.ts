/** The API's routes that list the sites, and that switch the edges' access logs. */
import { acting, asking } from "../../api/ask-leader.ts";
import type { Route } from "../../api/route.ts";

export const HTTP_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/http",
    access: "read",
    handler: asking("list-http-routes"),
    page: true,
    about: "Lists the sites' routes, their certificates and the edges (`skep http ls`).",
  },
  {
    method: "POST",
    path: "/skep/v1/http/access-log",
    access: "admin",
    handler: acting("set-access-log"),
    about: "Turns the edges' access logs on or off (`skep settings set http-access-log`).",
  },
  {
    method: "POST",
    path: "/skep/v1/http/claims/drop",
    access: "deploy",
    handler: acting("drop-http-claims"),
    about: "Opens protected hosts and paths that no service has any more (`skep http claim rm`).",
  },
  {
    method: "POST",
    path: "/skep/v1/http/trust",
    access: "admin",
    handler: acting("set-http-trust"),
    about:
      "Replaces the proxies that the edges trust to report a visitor's address (`skep http trust`).",
  },
];
