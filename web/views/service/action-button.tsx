/** A button that opens a form in a dialog, so that nothing changes with a single click. */
import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

interface ActionButtonProps {
  readonly label: string;
  /** Tells the buttons of a table's rows apart: "Run now: backup". */
  readonly subject?: string;
  /** Hides the button, and leaves its dialog open. */
  readonly isHidden?: boolean;
  readonly children: (close: () => void) => ComponentChildren;
}

export function ActionButton({
  label,
  subject,
  isHidden,
  children,
}: ActionButtonProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const name = subject && `${label}: ${subject}`;
  return (
    <>
      {!isHidden && (
        <button
          type="button"
          aria-label={name}
          aria-haspopup="dialog"
          onClick={() => setOpen(true)}
        >
          {label}
        </button>
      )}
      {isOpen && (
        <ActionDialog label={name ?? label} closed={() => setOpen(false)}>
          {children}
        </ActionDialog>
      )}
    </>
  );
}

interface DialogProps extends Pick<ActionButtonProps, "label" | "children"> {
  readonly closed: () => void;
}

export function ActionDialog({ label, closed, children }: DialogProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} class="action" aria-label={label} onClose={closed}>
      {/* The browser gives the focus back to the button when it closes the dialog. */}
      {children(() => dialog.current?.close())}
    </dialog>
  );
}
