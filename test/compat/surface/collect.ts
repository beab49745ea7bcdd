/** Collects this build's surface from its declarations. */
import { environmentName } from "../../../agent/config/config.ts";
import { OPTIONS } from "../../../agent/config/config-schema.ts";
import { EXIT } from "../../../cli/base/exit.ts";
import { SETTINGS } from "../../../cli/commands/settings/settings.ts";
import { programFor } from "../../../cli/program/program.ts";
import { SERVICE_ACTIONS } from "../../../manager/control/service-actions.ts";
import { FEATURES, SERVICE_LABELS } from "../../../manager/process/features.ts";
import { ROUTE_TABLE } from "../../../shared/domain/gen/routes.ts";
import { BUILDER_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { EDGE_LABEL } from "../../../shared/domain/nodes/edge-nodes.ts";
import { REBOOT_LABEL } from "../../../shared/domain/nodes/node-reboot.ts";
import { ACCESS_ROLES } from "../../../shared/domain/objects.ts";
import { committedDocument } from "../../generate/openapi/committed-document.ts";
import { CONTEXT } from "../../generate/skep-reference.ts";
import { exposition } from "../../lib/exposition.ts";
import { commandsOf } from "./commands.ts";
import { servedMetrics, spelledMetrics } from "./metrics.ts";
import { routeName, routesOf } from "./routes.ts";
import { literal, type Surface, typesIn, typeText } from "./surface.ts";

/** The OpenAPI document has the fields. The table adds Docker's routes, and who may call each. */
function routes(): Surface {
  const surface = routesOf(committedDocument());
  for (const { method, path, access } of ROUTE_TABLE) {
    const name = routeName(method, path);
    const role = typeText(ACCESS_ROLES.slice(ACCESS_ROLES.indexOf(access)).map(literal), true);
    surface[name] = { ...surface[name], takes: { role, ...surface[name]?.takes } };
  }
  const tables = [SERVICE_ACTIONS, ...FEATURES.map(({ serviceActions = {} }) => serviceActions)];
  for (const action of tables.flatMap(Object.keys)) surface[`service action ${action}`] = {};
  return surface;
}

function skepd(): Surface {
  const items = Object.values(OPTIONS).flatMap((option) => {
    const { name, short, key, kind, choices } = option;
    const names = [`--${name}`, short && `-${short}`, `key ${key}`, environmentName(option)];
    const text = typeText(choices?.map(literal) ?? [kind], false);
    return names.flatMap((one) => (one ? [[one, text]] : []));
  });
  return { skepd: { takes: Object.fromEntries(items) } };
}

function settings(): Surface {
  return Object.fromEntries(
    Object.entries(SETTINGS).map(([name, { values }]) => {
      const types = typeof values === "string" ? ["string"] : values.map(literal);
      return [`setting ${name}`, { takes: { value: typeText(types, true) } }];
    }),
  );
}

/** No list has all values of a label. So its examples count, and those of `earlier` that it reads. */
function labels(earlier: Surface): Surface {
  const ofServices = SERVICE_LABELS.map(({ name, examples, parse }) => {
    const former = typesIn(earlier[`label ${name}`]?.takes?.value ?? "");
    const values = [...examples, ...former.map((text) => JSON.parse(text))];
    const read = values.filter((value) => parse(value) !== undefined);
    return [`label ${name}`, { takes: { value: typeText(read.map(literal), true) } }];
  });
  const ofNodes = [BUILDER_LABEL, EDGE_LABEL, REBOOT_LABEL].map((name) => [
    `node label ${name}`,
    {},
  ]);
  return Object.fromEntries([...ofServices, ...ofNodes]);
}

export async function collectSurface(earlier: Surface): Promise<Surface> {
  const codes = Object.entries(EXIT).map(([name, code]) => [name, literal(code)]);
  return {
    ...commandsOf(programFor(CONTEXT)),
    "exit codes": { gives: Object.fromEntries(codes) },
    ...skepd(),
    ...settings(),
    ...labels(earlier),
    ...spelledMetrics(),
    ...servedMetrics(await exposition()),
    ...routes(),
  };
}
