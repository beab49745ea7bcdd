/** The routes that list and change a stack's variables. */

import type {
  VariableReport,
  VariablesReport,
} from "../../../../shared/domain/api/stack-variables.ts";
import type { Variable } from "../../../../shared/domain/objects.ts";
import { asking } from "../../../api/ask-leader.ts";
import { type Handler, idOf, type JsonAnswer, json, type Route, read } from "../../../api/route.ts";
import { previewsIn } from "../../../store/previews.ts";
import type { ReadTx } from "../../../store/types.ts";
import { nameOf } from "../members.ts";
import { actingOnStack } from "../routes.ts";
import { historyOfStack } from "../versions.ts";
import { earlierValuesIn } from "./earlier-values.ts";
import { outdatedInPreview } from "./inherited.ts";
import { differingNames } from "./record.ts";
import { reaching } from "./uses.ts";

export function reportVariables(tx: ReadTx, stack: string, hasValues: boolean): VariablesReport {
  const record = tx.get("stackVariables", stack);
  if (record === undefined) return { Revision: 0, Variables: [], ForPreviews: [] };
  const rowOf = ({ name, value, login }: Variable): VariableReport => ({
    Name: name,
    ...(hasValues && { Value: value }),
    ...(login !== undefined && { Login: login }),
  });
  const history = historyOfStack(tx, stack);
  const { variables, services = [] } = history.versions.at(-1) ?? {};
  const users = services.flatMap((one) =>
    variables ? { name: nameOf(one), reaches: reaching(variables.uses, one.spec) } : [],
  );
  const differing = [
    ...differingNames(variables?.values ?? [], record.values),
    ...services.flatMap(({ spec }) => earlierValuesIn(tx, history, spec)).map(({ name }) => name),
    ...outdatedInPreview(tx, stack),
  ];
  const ofPreviews = previewsIn(tx).flatMap(({ id, preview }) =>
    preview.parent === stack ? outdatedInPreview(tx, id) : [],
  );
  const withUses = (variable: Variable): VariableReport => {
    const UsedBy = users.flatMap(({ name, reaches }) => (reaches(variable.name) ? name : []));
    const Waits =
      variables === undefined || (UsedBy.length > 0 && differing.includes(variable.name));
    return { ...rowOf(variable), UsedBy, Waits };
  };
  return {
    Revision: record.revision,
    Variables: record.values.map(hasValues ? withUses : rowOf),
    ForPreviews: record.forPreviews.map((one) => ({
      ...rowOf(one),
      ...(hasValues && ofPreviews.includes(one.name) && { Waits: true }),
    })),
  };
}

function listing(hasValues: boolean): Handler<JsonAnswer<VariablesReport>, never> {
  return (request, ports) =>
    read(ports, request.signal, (tx) => json(reportVariables(tx, idOf(request), hasValues)));
}

export const VARIABLE_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/stacks/:id/variables",
    access: "read",
    handler: listing(false),
    page: true,
    plan: true,
    about: "Lists the names of a stack's variables.",
  },
  {
    method: "GET",
    path: "/skep/v1/stacks/:id/variables/values",
    access: "deploy",
    handler: listing(true),
    page: true,
    plan: true,
    about: "Lists a stack's variables with their values and users (`skep env ls`, `export`).",
  },
  {
    method: "POST",
    path: "/skep/v1/stacks/:id/variables",
    access: "deploy",
    handler: actingOnStack("change-variables"),
    page: true,
    plan: true,
    about: "Sets and removes variables, and updates the services that use them (`skep env set`).",
  },
  {
    method: "DELETE",
    path: "/skep/v1/stacks/:id/variables",
    access: "deploy",
    handler: asking("forget-variables"),
    plan: true,
    about: "Removes all variables of a stack, and changes no service (`skep env rm --all`).",
  },
];
