/**
 * The page's policy refuses style elements. build.mjs has xterm.js create this element instead,
 * which gives the same rules to the document through the CSSOM.
 */
export class AdoptedStyle extends HTMLElement {
  readonly #sheet = new CSSStyleSheet();

  override set textContent(rules: string) {
    this.#sheet.replaceSync(rules);
  }

  override get textContent(): string {
    return "";
  }

  connectedCallback(): void {
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, this.#sheet];
  }

  disconnectedCallback(): void {
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((one) => one !== this.#sheet);
  }
}
customElements.define("adopted-style", AdoptedStyle);
