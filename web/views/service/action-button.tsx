/** A button that opens a form in a dialog, so that nothing changes with a single click. */
import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

interface ActionButtonProps {
  readonly label: string;
  /** Tells the buttons of a table's rows apart: "Run now: backup". */
  readonly subject?: string;
  readonly isPrimary?: boolean;
  readonly children: (close: () => void) => ComponentChildren;
}

export function ActionButton({
  label,
  subject,
  isPrimary,
  children,
}: ActionButtonProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), [isOpen]);
  const name = subject && `${label}: ${subject}`;
  return (
    <>
      <button
        type="button"
        class={isPrimary ? "primary" : undefined}
        aria-label={name}
        aria-haspopup="dialog"
        onClick={() => setOpen(true)}
      >
        {label}
      </button>
      {isOpen && (
        <dialog
          ref={dialog}
          class="action"
          aria-label={name ?? label}
          onClose={() => setOpen(false)}
        >
          {/* The browser gives the focus back to the button when it closes the dialog. */}
          {children(() => dialog.current?.close())}
        </dialog>
      )}
    </>
  );
}
