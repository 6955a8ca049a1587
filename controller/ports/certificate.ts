/** A certificate with its key and chain (PEM, all in one). `watch` calls with the new text whenever it has changed. */
export interface Certificate {
  readonly pem: string;
  readonly watch: (changed: (pem: string) => void) => void;
}
