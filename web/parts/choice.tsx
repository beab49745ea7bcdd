/** Shows advice as a choice: each command whole, with its own button, and marked if it loses data. */
import type { JSX } from "preact";
import { type Advice, type Alternative, introOf } from "../../shared/domain/advice.ts";
import { Badge } from "./badge.tsx";
import { Command, Sentences } from "./command.tsx";

interface ChoiceProps {
  readonly advice: Advice;
  /** Stands before the first sentence. */
  readonly label?: string;
}

export function Choice({ advice, label }: ChoiceProps): JSX.Element {
  const { alternatives } = advice;
  const intro = introOf(advice);
  const head = label !== undefined && <strong>{label} </strong>;
  const [first, second] = alternatives;
  return (
    <div class="choice">
      {intro !== "" && (
        <p>
          {head}
          <Sentences text={intro} />
        </p>
      )}
      {second === undefined ? (
        first && <Offer alternative={first} head={intro === "" && head} />
      ) : (
        <ol>
          {alternatives.map((one) => (
            <li key={one.command}>
              <Offer alternative={one} head={false} />
            </li>
          ))}
        </ol>
      )}
    </div>
  );
}

function Offer(props: { readonly alternative: Alternative; readonly head: JSX.Element | false }) {
  const { command, text, loses } = props.alternative;
  return (
    <div class="alternative">
      <p>
        {props.head}
        <Sentences text={text} />
      </p>
      {loses !== undefined && (
        <p class="loss">
          <Badge tone="warning">Loses data</Badge> It loses {loses}.
        </p>
      )}
      <Command text={command} />
    </div>
  );
}
