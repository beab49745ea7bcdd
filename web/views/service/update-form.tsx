/** The form that changes a service's image and variables. It keeps the edits, not a copy of the spec. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { Icon } from "../../parts/icon.tsx";
import { ActionForm, focus } from "./action-form.tsx";
import { NewImageProgress } from "./image-progress.tsx";
import { withoutPasswords } from "./passwords.ts";
import type { ServiceFormProps } from "./seen-service.tsx";
import { replaceSpec } from "./service-client.ts";
import { PasswordSwitch } from "./spec.tsx";
import { editedImage, splitVariable, withTemplate } from "./spec-change.ts";

type Variable = readonly [name: string, value: string];
const MAX_ROWS = 6;

export function Update({ seen, frame, replacement }: ServiceFormProps): JSX.Element {
  const { spec } = seen;
  // A conflict may bring another image, so the text stays with the one over which it was typed.
  const [typed, setTyped] = useState<{ readonly text: string; readonly over: string }>();
  const [edits, setEdits] = useState<ReadonlyMap<string, string | null>>(new Map());
  const [added, setAdded] = useState<readonly Variable[]>([]);
  const stored = new Map((spec.TaskTemplate?.ContainerSpec?.Env ?? []).map(splitVariable));
  const [showsAll, setShowsAll] = useState(false);
  // A conflict may bring a variable that the user has added too.
  useEffect(() => {
    const isStored = ([name]: Variable): boolean => stored.has(name.trim());
    const both = added.filter(isStored).map(([name, value]): Variable => [name.trim(), value]);
    if (both.length === 0) return;
    setEdits(new Map([...edits, ...both]));
    setAdded(added.filter((row) => !isStored(row)));
  }, [spec]);
  const named = added
    .filter((row) => row.join("") !== "")
    .map(([name, value]): Variable => [name.trim(), value]);
  const image = typed && editedImage(typed.text, typed.over);
  const next = withTemplate(spec, { image, variables: new Map([...edits, ...named]) });
  const edit = (name: string, value: string | null): void => {
    const changed = new Map(edits).set(name, value);
    if (value === stored.get(name)) changed.delete(name);
    setEdits(changed);
  };
  const rows = [...new Map([...stored, ...edits])].filter(
    (row): row is [string, string] => row[1] !== null,
  );
  const fault = faultOf(
    [...rows, ...named].map(([name]) => name),
    rows.length,
  );
  const masked = ([Name, value]: Variable): string =>
    value === stored.get(Name)
      ? withoutPasswords({ Group: "Environment", Name, IsPrivate: true }, value)
      : value;
  return (
    <ActionForm
      {...frame}
      title={`Update ${spec.Name}`}
      explanation={fault ?? replacement}
      submit="Update"
      disabled={isSame(next, spec) || fault !== undefined || typed?.text.trim() === ""}
      run={(consent) => replaceSpec(seen, consent, next)}
      progress={image !== undefined && <NewImageProgress image={image} />}
    >
      <label>
        Image
        <input
          type="text"
          class="mono"
          spellcheck={false}
          value={typed?.text ?? imageOf(spec)}
          ref={focus}
          onInput={({ currentTarget: { value: text } }) => {
            const over = typed?.over ?? imageOf(spec);
            setTyped(text === over ? undefined : { text, over });
          }}
        />
      </label>
      <fieldset class="env-rows">
        <legend>Environment</legend>
        {rows.map(([name, value]) => (
          <Row
            key={name}
            name={name}
            value={showsAll ? value : masked([name, value])}
            isMasked={!showsAll && masked([name, value]) !== value}
            set={(text) => edit(name, text)}
          >
            <code>{name}</code>
          </Row>
        ))}
        {added.map(([name, value], at) => (
          <Row
            key={at}
            name={name || "the new variable"}
            value={value}
            set={(text) =>
              setAdded(text === null ? added.toSpliced(at, 1) : added.with(at, [name, text]))
            }
          >
            <input
              type="text"
              aria-label="Name of the new variable"
              placeholder="NAME"
              spellcheck={false}
              value={name}
              ref={focus}
              onInput={({ currentTarget }) =>
                setAdded(added.with(at, [currentTarget.value, value]))
              }
            />
          </Row>
        ))}
        <button type="button" onClick={() => setAdded([...added, ["", ""]])}>
          Add a variable
        </button>
      </fieldset>
      {(showsAll || rows.some((row) => masked(row) !== row[1])) && (
        <div class="small">
          <PasswordSwitch isOn={showsAll} set={setShowsAll} />
        </div>
      )}
    </ActionForm>
  );
}

/** @param from the position of the first name that the user has typed */
function faultOf(names: readonly string[], from: number): string | undefined {
  const bad = names.slice(from).find((name) => !/^[^\s=]+$/.test(name));
  if (bad !== undefined)
    return `"${bad}" is no name for a variable: expected one word without "=".`;
  const twice = names.find((name, at) => names.indexOf(name) < at);
  return twice && `${twice} has a row already.`;
}

interface RowProps {
  readonly name: string;
  readonly value: string;
  /** The value can be edited once the passwords are shown. */
  readonly isMasked?: boolean;
  /** Null removes the variable. */
  readonly set: (value: string | null) => void;
  /** Shows the name. */
  readonly children: JSX.Element;
}

function Row({ name, value, isMasked = false, set, children }: RowProps): JSX.Element {
  return (
    <div class="mono">
      {children}
      <textarea
        aria-label={`Value of ${name}`}
        rows={Math.min(value.split("\n").length, MAX_ROWS)}
        readOnly={isMasked}
        wrap="off"
        spellcheck={false}
        value={value}
        onInput={({ currentTarget }) => set(currentTarget.value)}
        onKeyDown={(event) => {
          // Enter sends the form as in other fields, and adds no line break that nobody would see.
          if (event.key !== "Enter" || event.shiftKey || event.isComposing || value.includes("\n"))
            return;
          event.preventDefault();
          event.currentTarget.form?.querySelector<HTMLElement>("[type=submit]")?.click();
        }}
      />
      <button type="button" class="quiet" aria-label={`Remove ${name}`} onClick={() => set(null)}>
        <Icon name="close" />
      </button>
    </div>
  );
}
