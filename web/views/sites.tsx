/** `/sites` lists the sites' routes with their certificates, and the edges. */

import type { JSX } from "preact";
import type {
  EdgeStatus,
  HttpReport,
  RouteReport,
} from "../../shared/features/sites/http-report.ts";
import { formatDuration } from "../../shared/util/duration.ts";
import { query } from "../address-client.ts";
import { now } from "../cluster.ts";
import { formatCount, formatMoment } from "../format.ts";
import { Badge } from "../parts/badge.tsx";
import { Card } from "../parts/card.tsx";
import { Sentences } from "../parts/command.tsx";
import { Empty } from "../parts/empty.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { Table } from "../parts/table.tsx";
import { Search } from "../search.tsx";
import type { Tone } from "../service-state.ts";
import { useAnswer } from "./answer-client.ts";
import { NodeLink, None, ProblemsNow, ServiceLink, Unanswered, useFirst } from "./lists.tsx";
import { capitalized } from "./service/change-words.ts";
import { SiteLink } from "./sites/site-link.tsx";
import {
  certificateText,
  edgesText,
  issuerText,
  ruleTexts,
  type SiteRow,
  siteRows,
} from "./sites/site-rows.ts";
import { troubleText } from "./trouble-first.ts";

/** The live state has neither the edges' reports nor the certificates, so the view asks again. */
const REFRESH_MS = 5_000;

export function SitesView(): JSX.Element {
  const { value, problem } = useAnswer("/skep/v1/http", undefined, REFRESH_MS);
  const all = siteRows(value?.Routes ?? [], "");
  const summary = `${formatCount(all.length, "route")}${troubleText(all.map(({ state }) => state))}`;
  return (
    <div class="view">
      <PageHeader title="Sites" summary={all.length > 0 && summary}>
        {all.length > 0 && <Search label="Find sites" placeholder="Host, path or service" />}
      </PageHeader>
      <ProblemsNow kinds={["certificate", "edge"]} />
      {value === undefined ? (
        <Unanswered what="The sites" problem={problem} />
      ) : all.length === 0 ? (
        <Empty
          icon="route"
          title="No sites yet"
          command="docker service create --name web --label skep.http=web.localhost:80 nginx"
        >
          A service with the label skep.http is served over HTTPS, with a certificate.
        </Empty>
      ) : (
        <Report report={value} />
      )}
    </div>
  );
}

function Report({ report }: { readonly report: HttpReport }): JSX.Element {
  const rows = siteRows(report.Routes, query.value);
  const [shown, more] = useFirst(rows, "route");
  const [edges, moreEdges] = useFirst(report.Edges, "edge");
  return (
    <>
      {report.Warnings.map((warning) => (
        <p key={warning} class="note" data-tone="warning">
          {capitalized(warning)}
        </p>
      ))}
      <Card flush>
        {rows.length === 0 ? (
          <Empty title="No site matches" />
        ) : (
          <Table
            caption="Sites"
            class="listing routes"
            columns={[
              "Address",
              "State",
              ["Service", "wide-only"],
              ["Ready tasks", "wide-only"],
              ["Certificate", "wide-only"],
            ]}
          >
            {shown.map((row) => (
              <Route key={`${row.place} ${row.route.ServiceID}`} row={row} />
            ))}
          </Table>
        )}
        {more}
      </Card>
      <Card title="Edges" aside={edgesText(report.Trust)} flush>
        <Table
          caption="Edges"
          class="listing"
          columns={["Node", "State", "Address", ["HAProxy", "wide-only"]]}
        >
          {edges.map((edge) => (
            <Edge key={edge.NodeID} edge={edge} />
          ))}
        </Table>
        {moreEdges}
      </Card>
    </>
  );
}

function Route({ row }: { readonly row: SiteRow }): JSX.Element {
  const { route, place, state, problems: reasons } = row;
  const { Service, Port, Protocol, RedirectTo, ReadyTasks, WantedTasks, CanaryPercent } = route;
  return (
    <tr>
      <th scope="row">
        {Protocol === "h2c" ? <span>{place}</span> : <SiteLink place={place} />}
        <div class="detail narrow-only">
          <ServiceLink name={Service} />
        </div>
        {RedirectTo !== undefined && <div class="detail">Redirects to {RedirectTo}</div>}
        {ruleTexts(route).map((text) => (
          <div key={text} class="detail">
            {text}
          </div>
        ))}
      </th>
      <td>
        <Badge tone={state.tone} plain>
          {state.word}
        </Badge>
        {reasons.map((reason) => (
          <div key={reason} class="detail reason">
            <Sentences text={reason} />
          </div>
        ))}
        {route.Certificate !== undefined && (
          <div class="detail narrow-only">
            Certificate: <Certificate route={route} />
          </div>
        )}
      </td>
      <td class="wide-only">
        <ServiceLink name={Service} />
        {Port !== undefined && (
          <div class="detail">
            Port {Port}
            {Protocol === "h2c" && ", HTTP/2"}
          </div>
        )}
      </td>
      <td class="wide-only nowrap">
        {RedirectTo === undefined ? `${ReadyTasks} of ${WantedTasks}` : <None />}
        {CanaryPercent !== undefined && <div class="detail">{CanaryPercent}% to the canary</div>}
      </td>
      <td class="wide-only">
        <Certificate route={route} />
      </td>
    </tr>
  );
}

function Certificate({ route }: { readonly route: RouteReport }): JSX.Element {
  const status = route.Certificate;
  if (status === undefined) return <None />;
  const { NotAfter, NextTry, Problem } = status;
  const retry =
    Problem && NextTry && `next try in ${formatDuration(Date.parse(NextTry) - now.value)}`;
  return (
    <>
      <span title={NotAfter && formatMoment(Date.parse(NotAfter))}>
        {certificateText(status, now.value)}
      </span>
      <div class="detail">
        {capitalized([issuerText(status), retry].filter(Boolean).join(", "))}
      </div>
    </>
  );
}

const EDGE_STATES: Readonly<Record<EdgeStatus["State"], readonly [word: string, tone: Tone]>> = {
  running: ["Serving", "good"],
  starting: ["Starting", "busy"],
  unknown: ["No report", "warning"],
  missing: ["No HAProxy", "critical"],
  "port-taken": ["Port taken", "critical"],
  failed: ["Failed", "critical"],
};

/** The warnings above the routes have each edge's problem. */
function Edge({ edge: { Node, Addr, State, Version } }: { readonly edge: EdgeStatus }) {
  const [word, tone] = EDGE_STATES[State];
  return (
    <tr>
      <th scope="row">
        <NodeLink name={Node} />
      </th>
      <td>
        <Badge tone={tone} plain>
          {word}
        </Badge>
      </td>
      <td>{Addr}</td>
      <td class="wide-only">{Version || <None />}</td>
    </tr>
  );
}
