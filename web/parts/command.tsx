/** Shows a shell command: by itself with a button that copies it, or within sentences. */

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Icon } from "./icon.tsx";

const COPIED_MS = 1500;

export function Command({ text }: { readonly text: string }): JSX.Element {
  const code = useRef<HTMLElement>(null);
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    if (!isCopied) return;
    const timer = setTimeout(() => setCopied(false), COPIED_MS);
    return () => clearTimeout(timer);
  }, [isCopied]);
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text);
      setCopied(true);
    } catch {
      // The browser denies the clipboard. The user can copy the selected command by hand.
      if (code.current !== null) getSelection()?.selectAllChildren(code.current);
    }
  };
  const label = isCopied ? "Copied" : "Copy the command";
  return (
    <span class="command">
      <code ref={code}>
        <Words text={text} />
      </code>
      <button
        type="button"
        class="quiet"
        aria-label={label}
        title={label}
        onClick={() => void copy()}
      >
        <Icon name={isCopied ? "check" : "copy"} />
      </button>
    </span>
  );
}

/** Shows a text of the managers, which may have commands and names in backticks. */
export function Sentences({ text }: { readonly text: string }): JSX.Element {
  return (
    <>
      {text.split(/`([^`\n]+)`/).map((part, at) =>
        at % 2 === 0 ? (
          part
        ) : (
          <code key={at}>
            <Words text={part} />
          </code>
        ),
      )}
    </>
  );
}

/** A browser would also break a line after each hyphen of a flag. */
function Words({ text }: { readonly text: string }): JSX.Element {
  return (
    <>
      {text.split(/( +)/).map((part, at) =>
        at % 2 === 0 ? (
          <span key={at} class="nowrap">
            {part}
          </span>
        ) : (
          part
        ),
      )}
    </>
  );
}
