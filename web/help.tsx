/** The help dialog lists the keyboard shortcuts and lets the user log out. */
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { logout, session } from "./api-client.ts";
import { helpOpen, VIEW_KEYS } from "./keyboard-client.ts";
import { Icon } from "./parts/icon.tsx";
import { seesPart, visitor } from "./visitor-client.ts";

export function Help(): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const open = helpOpen.value;
  useEffect(() => {
    if (open) dialog.current?.showModal();
    else dialog.current?.close();
  }, [open]);
  const show = (wanted: boolean) => () => {
    helpOpen.value = wanted;
  };
  return (
    <>
      <button
        type="button"
        class="quiet"
        aria-label="Keyboard shortcuts and logout"
        title="Keyboard shortcuts and logout (?)"
        onClick={show(true)}
      >
        <Icon name="help" />
      </button>
      <dialog ref={dialog} onClose={show(false)} aria-labelledby="keys">
        <h2 id="keys">Keyboard shortcuts</h2>
        <dl class="pairs">
          <Row keys="/">search this view, or the services</Row>
          {Object.entries(VIEW_KEYS).map(([key, [, name]]) => (
            <Row key={key} keys={`g ${key}`}>
              {name}
            </Row>
          ))}
          <Row keys="[ ]">go to the previous or next event</Row>
          <Row keys="Esc">end the search, or go back to now</Row>
          <Row keys="?">this list</Row>
        </dl>
        <p class="muted">
          {session.value?.role === "operator"
            ? "This login may change services."
            : "This login is read-only."}
          {seesPart.value && ` It sees only these stacks: ${visitor.value?.Stacks.join(", ")}.`}
        </p>
        <div class="row">
          <button type="button" onClick={show(false)}>
            Close
          </button>
          <button type="button" onClick={() => logout()}>
            Log out
          </button>
        </div>
      </dialog>
    </>
  );
}

function Row({ keys, children }: { readonly keys: string; readonly children: string }) {
  return (
    <div>
      <dt>
        {keys.split(" ").map((key) => (
          <kbd key={key}>{key}</kbd>
        ))}
      </dt>
      <dd>{children}</dd>
    </div>
  );
}
